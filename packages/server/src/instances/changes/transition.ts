import type { InstanceStatus } from '@rollcall/protocol'
import type { ChangeNote } from '../change-note.ts'
import type { InstanceRecord } from '../record/record.ts'
import { shownStatus, type Entry } from '../table/entry.ts'

export interface InstanceState {
  readonly record: InstanceRecord
  /** Undefined while clients do not see the instance. */
  readonly status: InstanceStatus | undefined
  /** Whether the instance is listed although its heartbeats are missing. */
  readonly isHeld: boolean
}

/** A change of an instance that clients can see. It stays valid when the instance changes again. */
export interface Transition {
  readonly env: string
  readonly service: string
  readonly id: string
  readonly before: InstanceState
  readonly after: InstanceState
  readonly note: ChangeNote | undefined
  /** The visible instances of the service after the change, and those of them that are up. */
  readonly total: number
  readonly up: number
}

export function transitionOf(
  entry: Entry,
  before: InstanceState,
  note: ChangeNote | undefined,
): Transition {
  const { service, id, record } = entry
  return {
    env: service.env,
    service: service.name,
    id,
    before,
    after: { record, status: shownStatus(entry), isHeld: entry.heldSinceMs > 0 },
    note,
    total: service.shownCount,
    up: service.statusUpCount,
  }
}
