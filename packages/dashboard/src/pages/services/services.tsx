/**
 * The roll call: all services of an env, with a square for each instance.
 *
 * @module
 */

import { originalName, type ServiceRoll } from '@rollcall/protocol'
import type { ReactNode } from 'react'
import { roll } from '../../live/roll.ts'
import { matcher } from '../../model/filter.ts'
import {
  FAILING,
  listed,
  rankOfService,
  reasonsOf,
  STATE_NAMES,
  textsOfService,
  total,
  warningsOf,
  type ShownState,
} from '../../model/health.ts'
import { byRank } from '../../model/order.ts'
import { Card, Choice, Filter, Page } from '../../parts/page.tsx'
import { to, type Params } from '../../parts/route.ts'
import { Legend, Squares } from '../../parts/squares.tsx'
import { Table, type Column } from '../../parts/table.tsx'
import { Ago, Command, count, number } from '../../parts/text.tsx'
import { GoneLately, Protection } from './losses.tsx'
import { RegisterPersistent } from './persistent.tsx'

const NOTICES_MAX = 3

const COLUMNS: readonly Column<ServiceRoll>[] = [
  {
    title: 'Service',
    width: 'clamp(10rem, 18vw, 24rem)',
    cell: ({ env, service, groups }) => (
      <a href={to('service', { env, service })}>
        <bdi>{originalName(service)}</bdi> <span className="soft">{number(listed(groups))}</span>
      </a>
    ),
  },
  {
    title: 'Instances',
    cell: (service) => (
      <>
        <Squares roll={service} />
        {reasonsOf(service).map((reason) => (
          <small key={reason} className="reason">
            <bdi>{reason}</bdi>
          </small>
        ))}
        {warningsOf(service).map((warning) => (
          <small key={warning}>
            <bdi>{warning}</bdi>
          </small>
        ))}
      </>
    ),
  },
  {
    title: 'Versions',
    width: '8.5rem',
    look: 'end wide',
    cell: ({ versions }) => <bdi>{versions.join(' · ')}</bdi>,
  },
  {
    title: 'Last change',
    width: '6.5rem',
    look: 'end wide',
    cell: ({ changedAt }) => changedAt > 0 && <Ago at={changedAt} />,
  },
]

export function ServicesPage({ env = '', zone = '', q = '', state }: Params): ReactNode {
  const known = roll.use()
  if (!known) return <Page title="Services" />
  const all = [...known.values()]
  const ofEnv = all.filter((service) => service.env === env)
  const services = zone === '' ? ofEnv : ofEnv.flatMap((service) => inZone(service, zone))
  const groups = services.flatMap((service) => service.groups)
  const rows = services
    .filter(matcher(q, textsOfService))
    .filter((service) => !state || hasState(service, state))
    .sort((left, right) => (originalName(left.service) < originalName(right.service) ? -1 : 1))
  const href = (of: string): string => to('services', { env, zone, state: of })
  return (
    <Page
      title="Services"
      lead={<Lead services={services} goneHref={href('gone')} />}
      actions={
        <>
          <Filter label="Filter services" />
          <Choice label="Env" param="env" value={env} options={all.map((service) => service.env)} />
          <Choice
            label="Zone"
            param="zone"
            value={zone}
            all="all zones"
            options={ofEnv.flatMap((service) => service.groups.map((group) => group.zone))}
          />
          <RegisterPersistent env={env} />
        </>
      }
      aside={
        <>
          <GoneLately services={services} />
          <Card title="Add your own">
            <Command verb="register orders --port 8080" env={env} />
          </Card>
        </>
      }
    >
      {services
        .filter((service) => service.protected)
        .slice(0, NOTICES_MAX)
        .map((service) => (
          <Protection key={service.service} roll={service} />
        ))}
      <Legend groups={groups} hasWarnings={services.some(({ warnings }) => warnings)} href={href} />
      {state && (
        <p>
          Only services with the state “{STATE_NAMES[state as ShownState] ?? state}”.{' '}
          <a href={href('')}>Show all</a>
        </p>
      )}
      <Table
        label="Services"
        rows={{ value: byRank(rows, rankOfService) }}
        columns={COLUMNS}
        keyOf={({ service }) => service}
        empty="No service matches."
      />
    </Page>
  )
}

function Lead({
  services,
  goneHref,
}: {
  readonly services: readonly ServiceRoll[]
  readonly goneHref: string
}): ReactNode {
  const groups = services.flatMap((service) => service.groups)
  const gone = total(groups, 'gone')
  const failing = services.filter((service) => total(service.groups, ...FAILING) > 0).length
  const warning = services.filter(({ warnings }) => warnings).length
  return (
    <>
      <b>{number(total(groups, 'up', 'older'))}</b> of {count(listed(groups), 'instance')} in{' '}
      {count(services.length, 'service')} are up.{' '}
      {failing > 0 && (
        <b>
          {count(failing, 'service')} {failing === 1 ? 'has' : 'have'} failures.{' '}
        </b>
      )}
      {warning > 0 && `${count(warning, 'service')} ${warning === 1 ? 'has' : 'have'} warnings. `}
      {gone > 0 && <a href={goneHref}>{number(gone)} left in the last 15 minutes.</a>}
    </>
  )
}

function hasState({ groups, warnings }: ServiceRoll, state: string): boolean {
  return state === 'warning' ? warnings !== undefined : groups.some((one) => one.state === state)
}

function inZone({ warnings: all = [], ...service }: ServiceRoll, zone: string): ServiceRoll[] {
  const isThere = (item: { readonly zone: string }): boolean => item.zone === zone
  const groups = service.groups.filter(isThere)
  const [gone, warnings] = [service.gone.filter(isThere), all.filter(isThere)]
  if (groups.length === 0) return []
  return [{ ...service, groups, gone, ...(warnings.length > 0 && { warnings }) }]
}
