/**
 * The state of a machine in a table: its status, failing services, a missing agent, and drains.
 *
 * @module
 */

import type { Resource, RollState } from '@rollcall/protocol'
import type { ReactNode } from 'react'
import { STATUS, UNKNOWN } from '../../model/inventory/columns.ts'
import { NO_AGENT, type MachineNotes } from '../../model/inventory/machine-rows.ts'
import { propertyOf } from '../../model/inventory/rows.ts'
import { nameOf } from '../../model/names.ts'
import { State } from '../../parts/squares.tsx'
import { some } from '../../parts/text.tsx'
import { MachineDrains, type InstanceCounts } from './instance-counts.tsx'

const STATES = new Map<string | undefined, RollState>([
  ['online', 'up'],
  ['dead', 'gone'],
])

export function MachineState({ status }: { readonly status: string | undefined }): ReactNode {
  if (!status) return <span className="soft">{UNKNOWN}</span>
  return <State state={STATES.get(status) ?? 'out_of_service'}>{status}</State>
}

export function StateCell(props: {
  readonly row: Resource
  readonly notes: MachineNotes | undefined
  readonly counts: InstanceCounts | undefined
}): ReactNode {
  const { row, notes, counts } = props
  const failing = notes?.failingOn(row) ?? []
  return (
    <>
      <MachineState status={propertyOf(row, STATUS)} />
      {notes?.lacksAgent(row) && <small className="reason">{NO_AGENT}</small>}
      {failing.length > 0 && <small className="reason">failing: {some(failing)}</small>}
      <MachineDrains counts={counts} hostname={nameOf(row)} />
    </>
  )
}
