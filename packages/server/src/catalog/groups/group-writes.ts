/**
 * The dependencies and helpers that all writes to worker groups share.
 *
 * @module
 */

import { RegistryError } from '@rollcall/protocol/errors'
import type { CatalogCore, WriteOutcome } from '../catalog-core.ts'
import type { Operation } from '../engine.ts'
import type { Idempotency, IdempotentWrites } from '../idempotency/idempotency.ts'
import { untilWon, type Lost } from '../concurrency/lost-races.ts'
import type { ShardSource } from './group-records.ts'
import type { GroupEntry } from './group-table.ts'

export interface GroupWriteParts {
  readonly core: CatalogCore
  readonly idempotent: IdempotentWrites
}

export interface SourceCheck {
  /**
   * Called with the group's current shard source. Throws if the write is not allowed for that
   * source.
   */
  readonly checkSource?: ((source: ShardSource) => void) | undefined
}

export interface GroupWrite<Answer> {
  readonly group: string
  readonly idempotency?: Idempotency | undefined
  /** Reads the view and commits. `receipt` must be part of the commit. */
  readonly attempt: (receipt: readonly Operation[]) => Promise<Answer | Lost>
}

/** Performs a write that depends on the view, and retries it if the view was stale. */
export function writeGroup<Answer extends { readonly revision: number }>(
  { core, idempotent }: GroupWriteParts,
  { group, idempotency, attempt }: GroupWrite<Answer>,
): Promise<Answer & WriteOutcome> {
  return idempotent.once(idempotency, async (receipt) => {
    const answer = await untilWon(core, group, () => attempt(receipt))
    return { ...answer, isBehind: !(await core.waitForView(answer.revision)) }
  })
}

/** Returns a group of the view. Throws `group_not_found`. */
export function groupOf(core: CatalogCore, name: string): GroupEntry {
  const group = core.tables.groups.get(name)
  if (group) return group
  const message = `The worker group "${name}" does not exist; create it, for example with "rollcall group put".`
  throw new RegistryError('group_not_found', message, { details: { name } })
}

export function put(key: string, value: Uint8Array, lease?: number): Operation {
  return lease === undefined ? { kind: 'put', key, value } : { kind: 'put', key, value, lease }
}
