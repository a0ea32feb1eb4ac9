/**
 * The state of a machine in a table: its status, failing services, a silent agent, and drains.
 *
 * @module
 */

import type { Resource, RollState } from '@rollcall/protocol'
import type { ReactNode } from 'react'
import { STATUS, UNKNOWN } from '../../model/inventory/columns.ts'
import type { MachineNotes } from '../../model/inventory/machine-rows.ts'
import { propertyOf } from '../../model/inventory/rows.ts'
import { nameOf } from '../../model/names.ts'
import { State } from '../../parts/squares.tsx'
import { some } from '../../parts/text.tsx'
import { MachineDrains, type InstanceCounts } from './instance-counts.tsx'

const STATES = new Map<string | undefined, RollState>([
  ['online', 'up'],
  ['dead', 'gone'],
])

/** `isSilent`: the machine sends no heartbeats, so the status `online` is in doubt. */
export function MachineState(props: {
  readonly status: string | undefined
  readonly isSilent: boolean
}): ReactNode {
  const { status, isSilent } = props
  if (!status) return <span className="soft">{UNKNOWN}</span>
  const state = STATES.get(status) ?? 'out_of_service'
  return <State state={state === 'up' && isSilent ? 'overdue' : state}>{status}</State>
}

export function StateCell(props: {
  readonly row: Resource
  readonly notes: MachineNotes | undefined
  readonly counts: InstanceCounts | undefined
}): ReactNode {
  const { row, notes, counts } = props
  const failing = notes?.failingOn(row) ?? []
  const note = notes?.agentNoteOf(row)
  return (
    <>
      <MachineState status={propertyOf(row, STATUS)} isSilent={note !== undefined} />
      {note && <small className="reason">{note}</small>}
      {failing.length > 0 && <small className="reason">failing: {some(failing)}</small>}
      <MachineDrains counts={counts} hostname={nameOf(row)} />
    </>
  )
}
