/**
 * One service with its instances, and why the last one has left.
 *
 * @module
 */

import { originalName, RESERVED_PREFIX, type Instance } from '@rollcall/protocol'
import type { ReactNode } from 'react'
import { useRollOf } from '../../live/roll.ts'
import { api, SERVER } from '../../live/connection.ts'
import { useRead } from '../../live/use-read.ts'
import { matcher } from '../../model/filter.ts'
import { listed, rankOfInstance, textsOfInstance, total } from '../../model/health.ts'
import { withOriginalNames } from '../../model/names.ts'
import { byRank } from '../../model/order.ts'
import { Badges, Status } from '../../parts/instance.tsx'
import { Card, Filter, Page } from '../../parts/page.tsx'
import { to, toInstance, type Params } from '../../parts/route.ts'
import { Squares } from '../../parts/squares.tsx'
import { Table, type Column } from '../../parts/table.tsx'
import { Ago, Command, count, number } from '../../parts/text.tsx'
import { History } from './instance.tsx'
import { GoneLately, Protection } from './losses.tsx'
import { RegisterPersistent } from './persistent.tsx'

const COLUMNS: readonly Column<Instance>[] = [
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
    width: 'clamp(11rem, 15vw, 24rem)',
    cell: (instance) => <Status instance={instance} />,
  },
  { title: 'Version', width: '14%', look: 'wide', cell: ({ version }) => <bdi>{version}</bdi> },
  { title: 'Zone', width: '11%', look: 'wide', cell: ({ zone }) => zone },
  {
    title: 'Registered',
    width: '6rem',
    look: 'end wide',
    cell: ({ registeredAt }) => <Ago at={registeredAt} />,
  },
]

export function ServicePage({ env = '', service = '', q = '' }: Params): ReactNode {
  const roll = useRollOf({ env, service })
  const { value, error } = useRead(() => api().service(service, { env }), [roll?.revision])
  const last = roll?.gone[0]
  const { value: why } = useRead(
    async () => last && { id: last.id, ...(await api().explain({ env, service, ...last })) },
    [last?.at, last?.id],
  )
  const rows = value && byRank(value.instances.filter(matcher(q, textsOfInstance)), rankOfInstance)
  const zones = new Set(value?.instances.map(({ zone }) => zone))
  return (
    <Page
      title={originalName(service)}
      above={
        <>
          <a href={to('services', { env })}>Services</a> / {originalName(env)}
        </>
      }
      lead={
        roll &&
        value && (
          <>
            <b>{number(total(roll.groups, 'up', 'older'))}</b> up of{' '}
            {count(listed(roll.groups), 'instance')} in {count(zones.size, 'zone')}. The last change
            was <Ago at={roll.changedAt} />.
          </>
        )
      }
      actions={
        <>
          <Filter label="Filter instances" />
          {!service.startsWith(RESERVED_PREFIX) && (
            <RegisterPersistent env={env} service={service} />
          )}
        </>
      }
      aside={
        <>
          {why && (
            <Card title={`Why is ${originalName(why.id)} not here?`}>
              <p>{withOriginalNames(why.sentence)}</p>
              <History events={why.history.slice(-5)} />
            </Card>
          )}
          <UseIt env={env} service={service} isKnown={roll !== undefined} />
          {roll && last && <GoneLately services={[roll]} limit={100} />}
        </>
      }
    >
      {roll && (
        <>
          <Protection roll={roll} />
          <Squares roll={roll} />
        </>
      )}
      <Table
        label="Instances"
        rows={{ value: rows, error }}
        columns={COLUMNS}
        keyOf={({ zone, id }) => `${zone} ${id}`}
        empty={q ? 'No instance matches.' : 'No instance is listed.'}
      />
    </Page>
  )
}

function UseIt({
  env,
  service,
  isKnown,
}: {
  readonly env: string
  readonly service: string
  readonly isKnown: boolean
}): ReactNode {
  return (
    <Card title="Use it">
      <Command verb="instances" args={[service]} env={env} />
      {isKnown && (
        <code className="command">
          curl '{SERVER}/registry/v1/services/{encodeURIComponent(service)}?env={env}'
        </code>
      )}
    </Card>
  )
}
