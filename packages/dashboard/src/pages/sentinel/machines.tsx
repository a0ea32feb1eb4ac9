/**
 * The machines of an application, and whether they have its rules.
 *
 * @module
 */

import type { DeliveryState, RollState, SentinelApp, SentinelMachine } from '@rollcall/protocol'
import type { ReactNode } from 'react'
import { matcher } from '../../model/filter.ts'
import { State } from '../../parts/squares.tsx'
import { Table, type Column } from '../../parts/table.tsx'
import { Ago } from '../../parts/text.tsx'

/** In the order of the list. */
const STATES: Readonly<Record<DeliveryState, readonly [text: string, look: RollState]>> = {
  failed: ['failed', 'down'],
  not_called: ['not called', 'out_of_service'],
  pending: ['on their way', 'starting'],
  unhealthy: ['unhealthy', 'gone'],
  current: ['current', 'up'],
}
const ORDER = Object.keys(STATES)

const COLUMNS: readonly Column<SentinelMachine>[] = [
  { title: 'Machine', cell: ({ id }) => <b>{id}</b>, note: ({ hostname }) => hostname },
  {
    title: 'Rules',
    width: '40%',
    cell: ({ delivery }) => <State state={STATES[delivery][1]}>{STATES[delivery][0]}</State>,
    note: ({ reason }) => reason,
  },
  { title: 'Sentinel', look: 'wide', cell: ({ version }) => version },
  { title: 'Node that calls it', look: 'wide', cell: ({ node }) => node },
  { title: 'Heartbeat', look: 'end wide', cell: (one) => <Ago at={one.lastHeartbeatAt} /> },
]

export function Machines({ app, q }: { readonly app: SentinelApp; readonly q: string }): ReactNode {
  const matches = matcher<SentinelMachine>(q, (one) => [
    one.id,
    one.hostname,
    one.version,
    one.node,
    one.reason,
    STATES[one.delivery][0],
  ])
  const machines = app.machines
    .filter(matches)
    .sort((left, right) => ORDER.indexOf(left.delivery) - ORDER.indexOf(right.delivery))
  return (
    <Table
      label="Machines"
      rows={{ value: machines }}
      columns={COLUMNS}
      keyOf={({ id }) => id}
      empty={q ? 'No machine matches.' : 'No machine has reported.'}
    />
  )
}
