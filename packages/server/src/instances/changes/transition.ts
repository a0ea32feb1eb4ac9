import type { InstanceStatus } from '@rollcall/protocol'
import type { ChangeNote } from '../change-note.ts'
import type { InstanceRecord } from '../record/record.ts'
import { shownStatus, type Entry } from '../table/entry.ts'
import { copyOfVersions, type Versions } from '../table/versions.ts'

/** The arguments of a status change. `before` is undefined if the instance has just appeared. */
export type StatusEvent = [
  entry: Entry,
  before: InstanceStatus | undefined,
  note: ChangeNote | undefined,
]

export interface InstanceState {
  readonly record: InstanceRecord
  /** Undefined while clients do not see the instance. */
  readonly status: InstanceStatus | undefined
  /** Since when the instance is listed although its heartbeats are missing; otherwise 0. */
  readonly heldMs: number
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
  /** The versions of those instances, unless there are too many. */
  readonly versions: Versions | undefined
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
    after: { record, status: shownStatus(entry), heldMs: entry.heldSinceMs },
    note,
    total: service.shownCount,
    up: service.statusUpCount,
    versions: copyOfVersions(service.versions),
  }
}
