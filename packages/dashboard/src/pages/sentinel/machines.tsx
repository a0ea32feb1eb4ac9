/**
 * The machines of an application, whether they have its rules, and the removal of dead machines.
 *
 * @module
 */

import type { DeliveryState, RollState, SentinelApp, SentinelMachine } from '@rollcall/protocol'
import { useMemo, type ReactNode } from 'react'
import { writing } from '../../live/identity.ts'
import { removeMachine, removeUnhealthy } from '../../live/sentinel.ts'
import { matcher } from '../../model/filter.ts'
import { Action } from '../../parts/action.tsx'
import { State } from '../../parts/squares.tsx'
import { Table, type Column } from '../../parts/table.tsx'
import { Ago, count } from '../../parts/text.tsx'

/** The label and style of each delivery state, in the order in which machines are listed. */
const STATES: Readonly<Record<DeliveryState, readonly [text: string, look: RollState]>> = {
  failed: ['failed', 'down'],
  not_called: ['not called', 'out_of_service'],
  pending: ['on their way', 'starting'],
  unhealthy: ['unhealthy', 'gone'],
  current: ['current', 'up'],
}
const ORDER = Object.keys(STATES)
const RETURNS = 'The stored rules stay, and a machine that sends a heartbeat again returns.'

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
  const columns = useMemo(() => [...COLUMNS, removeColumn(app.app)], [app.app])
  return (
    <>
      <RemoveUnhealthy {...app} />
      <div className="stacked">
        <Table
          label="Machines"
          rows={{ value: machines }}
          columns={columns}
          keyOf={({ id }) => id}
          empty={q ? 'No machine matches.' : 'No machine has reported.'}
        />
      </div>
    </>
  )
}

/** A healthy machine has no button, since its next heartbeat would add it again. */
function removeColumn(app: string): Column<SentinelMachine> {
  return {
    title: 'Change',
    look: 'end',
    cell: ({ id, healthy }) =>
      !healthy && (
        <Action
          needs={writing('sentinel', app)}
          label="Remove"
          effect={`This removes ${id} from the list. ${RETURNS}`}
          run={() => removeMachine(app, id)}
          done={`Removed ${id}.`}
        />
      ),
  }
}

function RemoveUnhealthy({ app, machines }: SentinelApp): ReactNode {
  const unhealthy = machines.filter(({ healthy }) => !healthy).length
  if (unhealthy === 0) return undefined
  const run = async (): Promise<string> =>
    `Removed ${count((await removeUnhealthy(app)).removed.length, 'unhealthy machine')}.`
  return (
    <div className="actions">
      <Action
        needs={writing('sentinel', app)}
        label="Remove unhealthy machines"
        effect={`This removes ${count(unhealthy, 'machine')} without heartbeats from the list, whatever the filter shows. ${RETURNS}`}
        run={run}
      />
    </div>
  )
}
