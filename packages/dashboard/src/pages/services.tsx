/**
 * The roll call: all services of an env, with a square for each instance.
 *
 * @module
 */

import type { ServiceRoll } from '@rollcall/protocol'
import type { ReactNode } from 'react'
import { roll } from '../live/roll.ts'
import { Card, Choice, Filter, Page } from '../parts/page.tsx'
import { to, type Params } from '../parts/route.ts'
import { Legend, listed, Squares, total } from '../parts/squares.tsx'
import { Table, type Column } from '../parts/table.tsx'
import { Ago, Command, count, number, words } from '../parts/text.tsx'
import { GoneLately, Protection } from './losses.tsx'

const NOTICES_MAX = 3

const COLUMNS: readonly Column<ServiceRoll>[] = [
  {
    title: 'Service',
    width: 'clamp(10rem, 18vw, 24rem)',
    cell: ({ env, service, groups }) => (
      <a href={to('service', { env, service })}>
        {service} <span className="soft">{number(listed(groups))}</span>
      </a>
    ),
  },
  { title: 'Instances', cell: (service) => <Squares roll={service} /> },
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
    .filter(({ service }) => service.toLowerCase().includes(q.toLowerCase()))
    .filter((service) => !state || service.groups.some((group) => group.state === state))
    .sort((left, right) => rank(left) - rank(right) || (left.service < right.service ? -1 : 1))
  const gone = total(groups, 'gone')
  const href = (of: string): string => to('services', { env, zone, state: of })
  return (
    <Page
      title="Services"
      lead={
        <>
          <b>{number(total(groups, 'up', 'older'))}</b> of {count(listed(groups), 'instance')} in{' '}
          {count(services.length, 'service')} are up.{' '}
          {gone > 0 && <a href={href('gone')}>{number(gone)} left in the last 15 minutes.</a>}
        </>
      }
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
      <Legend groups={groups} href={href} />
      {state && (
        <p>
          Only services with the state “{words(state)}”. <a href={href('')}>Show all</a>
        </p>
      )}
      <Table
        label="Services"
        rows={{ value: rows }}
        columns={COLUMNS}
        keyOf={({ service }) => service}
        empty="No service matches."
      />
    </Page>
  )
}

/** Protected services come first, and those of the registry itself last. */
function rank(service: ServiceRoll): number {
  return service.protected ? -1 : Number(service.service.startsWith('infra.'))
}

function inZone(service: ServiceRoll, zone: string): ServiceRoll[] {
  const isThere = (item: { readonly zone: string }): boolean => item.zone === zone
  const groups = service.groups.filter(isThere)
  return groups.length > 0 ? [{ ...service, groups, gone: service.gone.filter(isThere) }] : []
}
