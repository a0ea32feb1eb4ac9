/**
 * The page of one service: its instances, and why the most recently removed instance left.
 *
 * @module
 */

import type { ReactNode } from 'react'
import {
  originalName,
  isReserved,
  sharesOf,
  zoneAndIdOf,
  type ServiceRoll,
  type ServiceView,
} from '@rollcall/protocol'
import { api, SERVER } from '../../live/connection.ts'
import { useRollOf } from '../../live/roll.ts'
import { useRead, type Read } from '../../live/use-read.ts'
import { matcher } from '../../model/filter.ts'
import {
  listed,
  rankOfInstance,
  textsOfInstance,
  upCountOf,
  withOverdue,
  type ShownInstance,
} from '../../model/health.ts'
import { parseQuery, typedOf, wordsFor } from '../../model/instance-query.ts'
import { byRank } from '../../model/order.ts'
import { AuditLink } from '../../parts/audit-link.tsx'
import { Badges, overdueText, Status } from '../../parts/instance.tsx'
import { Card, CommandCard, Filter, Page } from '../../parts/page.tsx'
import { RecentChanges } from '../../parts/recent-changes.tsx'
import { to, toInstance, type Params } from '../../parts/route.ts'
import { useSelection } from '../../parts/selection.tsx'
import { Squares } from '../../parts/squares.tsx'
import { Table, type Column } from '../../parts/table.tsx'
import { Ago, Command, count, number, Sentence } from '../../parts/text.tsx'
import { AboutConsumers, BrokenDependencies, Consumers, useUsage } from '../consumers/consumers.tsx'
import { DrainButton, DrainSelected, useMayDrain } from './drain.tsx'
import { InstanceHistory } from './instance.tsx'
import { InstanceFilter, QueryHint } from './instance-filter.tsx'
import { GoneLately, Protection } from './losses.tsx'
import { RegisterPersistent } from './persistent.tsx'
import { IgnoredWeights, WeightCell } from './weight.tsx'

const COLUMNS: readonly Column<ShownInstance & { readonly share: number | undefined }>[] = [
  {
    title: 'Instance',
    cell: (instance) => (
      <>
        <a href={toInstance(instance)}>{originalName(instance.id)}</a>
        <small>
          <bdi>{instance.addresses[0]}</bdi>
        </small>
        <Badges instance={instance} />
      </>
    ),
  },
  {
    title: 'Status',
    width: 'clamp(10rem, 13vw, 24rem)',
    cell: (instance) => (
      <>
        <Status instance={instance} />
        <DrainButton instance={instance} />
        <div className="narrow">
          weight <WeightCell instance={instance} share={instance.share} />
        </div>
      </>
    ),
  },
  {
    title: 'Weight',
    width: '19%',
    look: 'wide',
    cell: (instance) => <WeightCell instance={instance} share={instance.share} />,
  },
  { title: 'Version', width: '11%', look: 'wide', cell: ({ version }) => <bdi>{version}</bdi> },
  { title: 'Zone', width: '10%', look: 'wide', cell: ({ zone }) => zone },
  {
    title: 'Registered',
    width: '6rem',
    look: 'end wide',
    cell: ({ registeredAt }) => <Ago at={registeredAt} />,
  },
]

export function ServicePage(params: Params): ReactNode {
  const { env = '', service = '', q = '', tab } = params
  const showsConsumers = tab === 'consumers'
  const roll = useRollOf({ env, service })
  const usage = useUsage({ env, service }, showsConsumers)
  const view = useRead(
    async () => (showsConsumers ? undefined : await api().service(service, { env })),
    [roll?.revision],
  )
  const callers = usage.value?.consumers.total
  return (
    <Page
      title={originalName(service)}
      above={
        <>
          <a href={to('services', { env })}>Services</a> / env {originalName(env)}
        </>
      }
      lead={roll && <Lead roll={roll} />}
      actions={
        <>
          {showsConsumers ? (
            <Filter label="Filter callers" />
          ) : (
            <InstanceFilter
              label="Filter instances"
              known={wordsFor(view.value?.instances ?? [])}
            />
          )}
          {!isReserved(service) && <RegisterPersistent env={env} service={service} />}
          <AuditLink area="services" name={service} env={env} />
        </>
      }
      aside={
        showsConsumers ? (
          <AboutConsumers {...{ env, service, usage }} />
        ) : (
          <AboutInstances {...{ env, service, roll }} />
        )
      }
    >
      {roll && <Protection roll={roll} />}
      <div className="tabs">
        <a href={to('service', { env, service })} aria-current={!showsConsumers}>
          Instances <b>{number(listed(roll?.groups ?? []))}</b>
        </a>
        <a href={to('service', { env, service, tab: 'consumers' })} aria-current={showsConsumers}>
          Consumers {callers !== undefined && <b>{number(callers)}</b>}
        </a>
      </div>
      {showsConsumers ? (
        <Consumers {...{ usage, roll, q }} />
      ) : (
        <>
          <BrokenDependencies usage={usage} />
          <RecentChanges of={{ env, service }} />
          {view.value && <IgnoredWeights view={view.value} />}
          {roll && <Squares roll={roll} />}
          <Instances {...{ env, service, roll, view }} typed={typedOf(params)} />
        </>
      )}
    </Page>
  )
}

function AboutInstances({
  env,
  service,
  roll,
}: Pick<InstancesProps, 'env' | 'service' | 'roll'>): ReactNode {
  return (
    <>
      {roll && <LastLoss roll={roll} />}
      <CommandCard>
        <Command verb="instances" args={[service]} env={env} />
        {roll && (
          <code className="command">
            curl '{SERVER}/registry/v1/services/{encodeURIComponent(service)}?env={env}'
          </code>
        )}
      </CommandCard>
      {roll?.gone[0] && <GoneLately services={[roll]} limit={100} />}
    </>
  )
}

function Lead({ roll }: { readonly roll: ServiceRoll }): ReactNode {
  const zones = new Set(roll.groups.flatMap(({ state, zone }) => (state === 'gone' ? [] : zone)))
  return (
    <>
      <b>{number(upCountOf(roll))}</b> up of {count(listed(roll.groups), 'instance')} in{' '}
      {count(zones.size, 'zone')}. {roll.overdue && <b>{overdueText(roll.overdue.count)}. </b>}The
      last change was <Ago at={roll.changedAt} />.
    </>
  )
}

interface InstancesProps extends Required<Pick<Params, 'env' | 'service'>> {
  /** The text of the filter. */
  readonly typed: string
  readonly roll: ServiceRoll | undefined
  readonly view: Read<ServiceView | undefined>
}

function Instances({
  env,
  service,
  typed,
  roll,
  view: { value, error },
}: InstancesProps): ReactNode {
  const { text, filters, unfinished } = parseQuery(typed)
  // The traffic shares are computed from all instances, so the matching instances need a separate
  // read.
  const matches = useRead(
    async () =>
      filters &&
      new Set((await api().service(service, { ...filters, env }))?.instances.map(zoneAndIdOf)),
    [roll?.revision, JSON.stringify(filters)],
  )
  const shares = sharesOf(value?.instances ?? [], value?.sites)
  const instances = value?.instances.map((one, at) => ({
    ...withOverdue(one, roll),
    share: shares[at],
  }))
  const selected = filters
    ? matches.value && instances?.filter((one) => matches.value?.has(zoneAndIdOf(one)))
    : instances
  const rows = selected && byRank(selected.filter(matcher(text, textsOfInstance)), rankOfInstance)
  const selection = useSelection(rows, zoneAndIdOf, ({ id }) => originalName(id))
  const mayDrain = useMayDrain(instances?.[0])
  return (
    <>
      <QueryHint unfinished={unfinished} />
      <DrainSelected selection={selection} />
      <Table
        label="Instances"
        rows={{ value: rows, error: error ?? matches.error }}
        columns={COLUMNS}
        keyOf={zoneAndIdOf}
        selection={mayDrain ? selection : undefined}
        empty={text || filters ? 'No instance matches.' : 'No instance is listed.'}
      />
    </>
  )
}

function LastLoss({ roll: { env, service, gone } }: { readonly roll: ServiceRoll }): ReactNode {
  const last = gone[0]
  const { value: why } = useRead(
    async () => last && { id: last.id, ...(await api().explain({ env, service, ...last })) },
    [last?.at, last?.id],
  )
  return (
    why && (
      <Card title={`Why is ${originalName(why.id)} not here?`}>
        <p>
          <Sentence text={why.sentence} />
        </p>
        <InstanceHistory history={why.history.slice(-5)} />
      </Card>
    )
  )
}
