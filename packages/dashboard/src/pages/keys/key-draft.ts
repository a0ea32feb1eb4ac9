/**
 * A value that is about to be written, and what becomes of it when another client changes the key first.
 *
 * @module
 */

import { unlessCode } from '@rollcall/protocol'
import { api } from '../../live/connection.ts'
import type { Attempt } from '../../model/attempts.ts'
import { editableText } from '../../model/key-text.ts'
import { merge } from '../../model/merge.ts'
import type { KeyRead } from './read-key.ts'

export interface KeyDraft {
  readonly key: string
  readonly value: Uint8Array
  /** The state of the key that the write replaces. Undefined for a new key. */
  readonly read: KeyRead | undefined
  /** The flags to write if the Nacos type changes. By default, the key keeps its flags. */
  readonly newFlags?: string | undefined
  /** Set if another client has changed the key. Says how that change relates to this draft. */
  readonly concurrent?: Concurrent | undefined
  /** The value at which the edit began. Set once another client has changed that value. */
  readonly original?: Uint8Array | undefined
}

/**
 * - `merged`: `value` contains the other change.
 * - `overlapping`: both have changed the same place. `value` has my version of it, and `withTheirs` the other.
 * - `created`, `deleted`, `replaced`: the other change cannot be merged, so `value` would undo it.
 */
export type Concurrent =
  | { readonly kind: 'merged' | 'created' | 'deleted' | 'replaced' }
  | { readonly kind: 'overlapping'; readonly withTheirs: Uint8Array }

/**
 * Returns the draft rebased on the latest state of its key. A rollback is not merged, because it
 * restores a whole version.
 */
export function rebased(draft: KeyDraft, latest: KeyRead, work: 'edit' | 'rollback'): KeyDraft {
  const before = draft.read?.entry
  const now = latest.entry
  if (before?.modRevision === now?.modRevision) return draft
  const next = { ...draft, read: latest }
  if (!before || !now) return { ...next, concurrent: { kind: now ? 'created' : 'deleted' } }
  const [base, mine, theirs] = [before.value, draft.value, now.value].map(editableText)
  const isText = base !== undefined && mine !== undefined && theirs !== undefined
  const merged = isText && work === 'edit' ? merge(base, mine, theirs) : undefined
  const original = draft.original ?? before.value
  if (!merged) return { ...next, original, concurrent: { kind: 'replaced' } }
  const encoder = new TextEncoder()
  const concurrent: Concurrent =
    merged.withMine === merged.withTheirs
      ? { kind: 'merged' }
      : { kind: 'overlapping', withTheirs: encoder.encode(merged.withTheirs) }
  return { ...next, original, value: encoder.encode(merged.withMine), concurrent }
}

/** Writes the draft. Returns false if the key has changed since it was read. */
export async function write(
  { key, value, read, newFlags }: KeyDraft,
  lease: number | undefined,
  attempt: Attempt,
): Promise<boolean> {
  const modRevision = read?.entry?.modRevision ?? 0
  const leased = lease ? { lease } : {}
  // Only a transaction can set flags.
  if (newFlags !== undefined) {
    const put = { key, value, flags: newFlags, ...leased }
    return (await api().txn({ compares: [{ key, modRevision }], then: [{ put }] }, attempt))
      .succeeded
  }
  const send = (): Promise<unknown> =>
    api().kv.put(key, value, { ifRevision: modRevision, ...leased, ...attempt })
  return (await unlessCode('revision_conflict', send)) !== undefined
}
