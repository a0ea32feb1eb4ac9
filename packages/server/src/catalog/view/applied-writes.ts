/**
 * Tells listeners what each revision has done to keys, Sentinel rules and the drains of machines.
 * The notes have no values.
 *
 * @module
 */

import type { Batch } from '../engine.ts'
import type { VersionAuthor } from '../history/history-record.ts'
import { KV_PREFIX, parseSentinelRulesKey, SENTINEL_RULES_PREFIX, userKey } from '../key-schema.ts'
import { MACHINE_DRAINS_PREFIX } from '../machines/drain-keys.ts'
import type { StoredDrain } from '../machines/drain-table.ts'
import { isSameValue } from './packed-value.ts'
import type { ViewTables } from './tables.ts'

interface AppliedValue extends VersionAuthor {
  /** `lease` is a key that has a lease, or that a session holds. */
  readonly kind: 'key' | 'lease' | 'sentinel'
  readonly action: 'created' | 'changed' | 'deleted'
  /** The key, or the Sentinel application. */
  readonly name: string
  /** The kind of Sentinel rules. */
  readonly detail?: string
  readonly revision: number
}

export interface AppliedDrain {
  readonly kind: 'drain'
  readonly before: StoredDrain | undefined
  readonly after: StoredDrain | undefined
  /** How many drains the machine has afterwards. */
  readonly total: number
}

export type AppliedWrite = AppliedValue | AppliedDrain

type Finish = () => AppliedWrite | undefined

/**
 * Call it before the tables apply a batch, and call its result afterwards. A write that keeps the
 * value is omitted.
 */
export function observeWrites(
  { revision, changes }: Batch,
  tables: ViewTables,
): () => AppliedWrite[] {
  const begun: Finish[] = []
  for (const change of changes) {
    const key = change.kind === 'put' ? change.entry.key : change.key
    if (key.startsWith(KV_PREFIX)) begun.push(observeKey(key, revision, tables))
    else if (key.startsWith(SENTINEL_RULES_PREFIX)) begun.push(observeRules(key, revision, tables))
    else if (key.startsWith(MACHINE_DRAINS_PREFIX)) begun.push(observeDrain(key, tables))
  }
  return () => begun.map((finish) => finish()).filter((write) => write !== undefined)
}

function observeKey(stored: string, revision: number, tables: ViewTables): Finish {
  const { kv, marks } = tables
  const name = userKey(stored)
  const before = kv.get(stored)
  const wasLocked = marks.holderOf(name, before) !== undefined
  return () => {
    const after = kv.get(stored)
    if (before && after ? isSameValue(before.value, after.value) : before === after)
      return undefined
    const isLocked = wasLocked || marks.holderOf(name, after) !== undefined
    const kind = isLocked || (after ?? before)?.lease !== 0 ? 'lease' : 'key'
    const action = after ? (before ? 'changed' : 'created') : 'deleted'
    return { kind, action, name, revision, ...authorOf(stored, revision, tables) }
  }
}

function observeRules(stored: string, revision: number, tables: ViewTables): Finish {
  return () => {
    const place = parseSentinelRulesKey(stored)
    if (!place) return undefined
    const action = tables.sentinelRules.held.get(stored) ? 'changed' : 'deleted'
    const author = authorOf(stored, revision, tables)
    return { kind: 'sentinel', action, name: place.app, detail: place.kind, revision, ...author }
  }
}

function observeDrain(stored: string, { machineDrains }: ViewTables): Finish {
  const before = machineDrains.get(stored)
  return () => {
    const after = machineDrains.get(stored)
    const drain = after ?? before
    return (
      drain && { kind: 'drain', before, after, total: [...machineDrains.of(drain.machine)].length }
    )
  }
}

/** Returns the author of a write, which is known only if the key has a history. */
function authorOf(stored: string, revision: number, { history }: ViewTables): VersionAuthor {
  const version = history.of(stored).find((one) => one.revision === revision)
  return { principal: version?.principal, bearer: version?.bearer }
}
