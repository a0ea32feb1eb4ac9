/**
 * The roll call: all services of an env, with a square for each instance.
 *
 * @module
 */

import { originalName, type ServiceRoll, type ServiceSummary } from '@rollcall/protocol'
import type { ReactNode } from 'react'
import { api } from '../../live/connection.ts'
import { roll } from '../../live/roll.ts'
import { useEvery, useRead } from '../../live/use-read.ts'
import { matcher } from '../../model/filter.ts'
import {
  DOUBTS,
  isFailing,
  listed,
  rankOfService,
  reasonsOf,
  STATE_NAMES,
  textsOfService,
  total,
  upCountOf,
  warningsOf,
  type ShownState,
} from '../../model/health.ts'
import { parseQuery, typedOf, wordsFor, type InstanceQuery } from '../../model/instance-query.ts'
import { byRank } from '../../model/order.ts'
import { overdueText } from '../../parts/instance.tsx'
import { Choice, CommandCard, Page } from '../../parts/page.tsx'
import { to, type Params } from '../../parts/route.ts'
import { Legend, Squares } from '../../parts/squares.tsx'
import { Table, type Column } from '../../parts/table.tsx'
import { Ago, Command, count, number } from '../../parts/text.tsx'
import { InstanceFilter, QueryHint } from './instance-filter.tsx'
import { GoneLately, Protection } from './losses.tsx'
import { RegisterPersistent } from './persistent.tsx'

const NOTICES_MAX = 3
/** The value of the parameter `state` that selects services with no instance up. */
const NONE_UP = 'none up'
const MATCH_EVERY_MS = 2_000

interface Row extends ServiceRoll {
  /** The prefixed words of the filter, which the link passes on to the service's page. */
  readonly exact: string
  /** Counts the instances that the filters select. */
  readonly match: ServiceSummary | undefined
}

const COLUMNS: readonly Column<Row>[] = [
  {
    title: 'Service',
    width: 'clamp(10rem, 18vw, 24rem)',
    cell: ({ env, service, groups, exact }) => (
      <a href={to('service', { env, service, q: exact })}>
        <bdi>{originalName(service)}</bdi> <span className="soft">{number(listed(groups))}</span>
      </a>
    ),
  },
  {
    title: 'Instances',
    cell: (service) => (
      <>
        <Squares roll={service} />
        {service.match && (
          <small>
            {number(service.match.instanceCount)} matching, {number(service.match.upCount)} of them
            up
          </small>
        )}
        {service.overdue && <small>{overdueText(service.overdue.count)}</small>}
        {service.lostAt !== undefined && (
          <small className="reason">
            lost its last instance <Ago at={service.lostAt} />
          </small>
        )}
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

export function ServicesPage(params: Params): ReactNode {
  const { env = '', zone = '', state } = params
  const query = parseQuery(typedOf(params))
  const known = roll.use()
  if (!known) return <Page title="Services" />
  const all = [...known.values()]
  const ofEnv = all.filter((service) => service.env === env)
  const services = zone === '' ? ofEnv : ofEnv.flatMap((service) => inZone(service, zone))
  const groups = services.flatMap((service) => service.groups)
  const rows = services
    .filter(matcher(query.text, textsOfService))
    .filter((service) => !state || hasState(service, state))
    .sort((left, right) => (originalName(left.service) < originalName(right.service) ? -1 : 1))
  const versions = [...new Set(services.flatMap((service) => service.versions))]
  const href = (of: string): string => to('services', { env, zone, q: query.exact, state: of })
  return (
    <Page
      title="Services"
      lead={<Lead services={services} href={href} />}
      actions={
        <>
          <InstanceFilter
            label="Filter services"
            known={wordsFor(versions.map((version) => ({ version })))}
          />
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
          <CommandCard title="Add your own">
            <Command verb="register orders --port 8080" env={env} />
          </CommandCard>
        </>
      }
    >
      {services
        .filter((service) => service.protected)
        .slice(0, NOTICES_MAX)
        .map((service) => (
          <Protection key={service.service} roll={service} />
        ))}
      <QueryHint {...query} />
      <Legend
        groups={groups}
        doubts={DOUBTS.filter((doubt) => services.some((one) => hasState(one, doubt)))}
        href={href}
      />
      {state && (
        <p>
          Only services with the state “{STATE_NAMES[state as ShownState] ?? state}”.{' '}
          <a href={href('')}>Show all</a>
        </p>
      )}
      <Rows {...{ env, zone, query }} services={rows} />
    </Page>
  )
}

/** The stream has neither tags nor metadata, so the node is asked which services match. */
function Rows({
  env,
  zone,
  query: { filters, exact },
  services,
}: Required<Pick<Params, 'env' | 'zone'>> & {
  readonly query: InstanceQuery
  readonly services: readonly ServiceRoll[]
}): ReactNode {
  const tick = useEvery(filters ? MATCH_EVERY_MS : Infinity)
  const { value: matches, error } = useRead(async () => {
    if (!filters) return undefined
    const found = new Map<string, ServiceSummary>()
    const query = { ...filters, env, ...(zone && { zone }) }
    for await (const one of api().everyService(query)) found.set(one.service, one)
    return found
  }, [env, zone, JSON.stringify(filters), tick])
  const rows = services
    .map((one) => ({ ...one, exact, match: filters && matches?.get(one.service) }))
    .filter(({ match }) => !filters || match)
  return (
    <Table
      label="Services"
      rows={filters && !matches ? { error } : { value: byRank(rows, rankOfService) }}
      columns={COLUMNS}
      keyOf={({ service }) => service}
      empty="No service matches."
    />
  )
}

function Lead({
  services,
  href,
}: {
  readonly services: readonly ServiceRoll[]
  readonly href: (state: string) => string
}): ReactNode {
  const groups = services.flatMap((service) => service.groups)
  const up = total(groups, 'up', 'older')
  const gone = total(groups, 'gone')
  const failing = services.filter(isFailing).length
  const empty = services.filter((service) => hasState(service, NONE_UP)).length
  const warning = services.filter(({ warnings }) => warnings).length
  const overdue = services.reduce((sum, service) => sum + (service.overdue?.count ?? 0), 0)
  const have = (sum: number): string => `${count(sum, 'service')} ${sum === 1 ? 'has' : 'have'}`
  return (
    <>
      <b>{number(up)}</b> of {count(listed(groups), 'instance')} in{' '}
      {count(services.length, 'service')} {up === 1 ? 'is' : 'are'} up.{' '}
      {failing > 0 && <b>{have(failing)} failures. </b>}
      {empty > 0 && <a href={href(NONE_UP)}>{have(empty)} no instance up.</a>}{' '}
      {overdue > 0 && <a href={href('overdue')}>{overdueText(overdue)}.</a>}{' '}
      {warning > 0 && `${have(warning)} warnings. `}
      {gone > 0 && <a href={href('gone')}>{count(gone, 'instance')} left lately.</a>}
    </>
  )
}

function hasState({ groups, warnings, overdue }: ServiceRoll, state: string): boolean {
  if (state === 'overdue') return overdue !== undefined
  if (state === NONE_UP) return upCountOf({ groups }) === 0
  return state === 'warning' ? warnings !== undefined : groups.some((one) => one.state === state)
}

function inZone(
  { warnings: all = [], overdue, ...service }: ServiceRoll,
  zone: string,
): ServiceRoll[] {
  const isThere = (item: { readonly zone: string }): boolean => item.zone === zone
  const groups = service.groups.filter(isThere)
  const gone = service.gone.filter(isThere)
  const warnings = all.filter(isThere)
  if (groups.length === 0) return []
  const late = overdue?.instances.filter(isThere) ?? []
  const unlisted = overdue ? overdue.count - overdue.instances.length : 0
  const doubts = {
    ...(warnings.length > 0 && { warnings }),
    ...(late.length > 0 && { overdue: { count: late.length + unlisted, instances: late } }),
  }
  return [{ ...service, groups, gone, ...doubts }]
}
