/**
 * One service with its instances, and why the last one has left.
 *
 * @module
 */

import type { Instance } from '@rollcall/protocol'
import type { ReactNode } from 'react'
import { useRollOf } from '../live/roll.ts'
import { api, SERVER } from '../live/session.ts'
import { useRead } from '../live/use-read.ts'
import { Card, Filter, Page } from '../parts/page.tsx'
import { to, toInstance, type Params } from '../parts/route.ts'
import { listed, Squares, total } from '../parts/squares.tsx'
import { Table, type Column } from '../parts/table.tsx'
import { Ago, Command, count, number } from '../parts/text.tsx'
import { History, InstanceState } from './instance.tsx'
import { GoneLately, Protection } from './losses.tsx'

const COLUMNS: readonly Column<Instance>[] = [
  { title: 'Instance', cell: (instance) => <a href={toInstance(instance)}>{instance.id}</a> },
  {
    title: 'Address',
    width: '26%',
    look: 'wide',
    cell: ({ addresses }) => <code>{addresses[0]}</code>,
  },
  { title: 'Version', cell: ({ version }) => <bdi>{version}</bdi> },
  { title: 'Zone', look: 'wide', cell: ({ zone }) => zone },
  {
    title: 'Status',
    width: '10rem',
    cell: (instance) => (
      <>
        <InstanceState instance={instance} />
        {instance.statusReason && (
          <small>
            <bdi>{instance.statusReason}</bdi>
          </small>
        )}
      </>
    ),
  },
  { title: 'Registered', look: 'end wide', cell: ({ registeredAt }) => <Ago at={registeredAt} /> },
]

export function ServicePage({ env = '', service = '', q = '' }: Params): ReactNode {
  const roll = useRollOf({ env, service })
  const { value, error } = useRead(() => api().service(service, { env }), [roll?.revision])
  const last = roll?.gone[0]
  const { value: why } = useRead(
    async () => last && { id: last.id, ...(await api().explain({ env, service, ...last })) },
    [last?.at, last?.id],
  )
  const rows = value?.instances.filter(({ id, zone, version, status, addresses }) =>
    [id, zone, version, status, ...addresses].some((text) => text.includes(q)),
  )
  const zones = new Set(value?.instances.map(({ zone }) => zone))
  return (
    <Page
      title={service}
      above={
        <>
          <a href={to('services', { env })}>Services</a> / {env}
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
      actions={<Filter label="Filter instances" />}
      aside={
        <>
          {why && (
            <Card title={`Why is ${why.id} not here?`}>
              <p>{why.sentence}</p>
              <History events={why.history.slice(-5)} />
            </Card>
          )}
          <Card title="Use it">
            <Command verb="instances" args={[service]} env={env} />
            {roll && (
              <code className="command">
                curl '{SERVER}/registry/v1/services/{encodeURIComponent(roll.service)}?env=
                {roll.env}'
              </code>
            )}
          </Card>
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
        empty="No instance is listed."
      />
    </Page>
  )
}
