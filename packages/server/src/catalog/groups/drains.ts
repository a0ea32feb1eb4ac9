/**
 * Remembers which members were drained or disabled, so that they keep that state when they rejoin.
 *
 * These keys are a separate family, because 0.2.0 nodes treat every unknown key of a group as a
 * member or a checkpoint.
 *
 * @module
 */

import { getOrAdd, removeFrom } from '@rollcall/runtime'
import { Type, type Static } from 'typebox'
import type { KeyValue, Operation } from '../engine.ts'
import { decodeJson } from '../engine/json-value.ts'
import { putRecord } from '../json-record.ts'
import { drainKey, parseDrainKey } from '../key-schema.ts'
import { GROUP_LIMITS } from '../limits.ts'
import type { Reducer } from '../view/reducer.ts'
import type { WorkerState } from './group-records.ts'
import type { At } from './group-table.ts'

export const DrainRecord = Type.Object({ state: Type.Enum(['draining', 'disabled']) })
type DrainRecord = Static<typeof DrainRecord>

export type Drains = ReadonlyMap<string, At<DrainRecord>>

const NONE: Drains = new Map()

export class DrainTable implements Reducer {
  readonly #groups = new Map<string, Map<string, At<DrainRecord>>>()

  put({ key, value, modRevision: revision }: KeyValue): void {
    const at = parseDrainKey(key)
    if (!at) return
    const drains = getOrAdd(this.#groups, at.group, () => new Map())
    drains.set(at.member, { ...(decodeJson(value) as DrainRecord), revision })
  }

  delete(key: string): void {
    const at = parseDrainKey(key)
    if (at) removeFrom(this.#groups, at.group, at.member)
  }

  /** Returns the drained members of a group, by name. */
  of(group: string): Drains {
    return this.#groups.get(group) ?? NONE
  }
}

export interface DrainChange {
  readonly group: string
  readonly member: string
  readonly state: WorkerState
  readonly drains: Drains
  readonly present: ReadonlyMap<string, unknown>
}

/**
 * Returns the operations that store a member's state. At the limit, the oldest entries of absent
 * members are deleted to make room.
 */
export function remember({ group, member, state, drains, present }: DrainChange): Operation[] {
  const key = drainKey(group, member)
  if (state === 'active') return [{ kind: 'delete', key }]
  const excess = drains.size + (drains.has(member) ? 0 : 1) - GROUP_LIMITS.drained
  const forgotten = [...drains]
    .filter(([name]) => !present.has(name))
    .sort(([, left], [, right]) => left.revision - right.revision)
    .slice(0, Math.max(0, excess))
  return [
    putRecord(key, { state } satisfies DrainRecord),
    ...forgotten.map(([name]) => ({ kind: 'delete', key: drainKey(group, name) }) as const),
  ]
}
