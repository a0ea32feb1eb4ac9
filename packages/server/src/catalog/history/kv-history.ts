import { invalidArgument } from '@rollcall/protocol/errors'
import type { CatalogCore, WriteOutcome } from '../catalog-core.ts'
import { compareKeys } from '../engine/key-order.ts'
import { KV_PREFIX, kvKey, userKey } from '../key-schema.ts'
import { HISTORY_LIMITS, KV_LIMITS } from '../limits.ts'
import { checkKey, checkText } from '../refusals.ts'
import type { VersionAuthor } from './history-record.ts'
import type { History } from './history.ts'
import { keptBy, type RetentionRule } from './history-table.ts'
import type { Version } from './versions.ts'

export interface LastChange extends VersionAuthor {
  /** When the key last changed, in epoch milliseconds. */
  readonly atMs: number
  /**
   * Where `atMs` comes from. `node`: it is when this node received the write. `unknown`: the write
   * happened some time before `atMs`.
   */
  readonly source: 'history' | 'node' | 'unknown'
}

export interface KeyHistory {
  /** How many earlier versions are kept; 0: the key has no history. */
  readonly keeps: number
  /** The current revision of the key; 0 if it does not exist. */
  readonly modRevision: number
  /** The key's last change. Undefined if the key does not exist and no delete was recorded. */
  readonly changed: LastChange | undefined
  /** The key's versions, newest first. */
  readonly versions: readonly Version[]
}

export interface Retention {
  readonly rules: readonly RetentionRule[]
  /** The default rules whose prefixes no stored rule covers. */
  readonly defaults: readonly RetentionRule[]
  readonly bytes: number
  readonly maxBytes: number
}

/** The history of the users' keys, and the prefixes that have one. */
export class KvHistory {
  readonly #core: CatalogCore
  readonly #history: History

  constructor(core: CatalogCore, history: History) {
    this.#core = core
    this.#history = history
  }

  of(key: string): KeyHistory {
    checkKey(key)
    const { history, kv } = this.#core.tables
    const stored = kvKey(key)
    const modRevision = kv.get(stored)?.modRevision ?? 0
    const versions = this.#history.versionsOf(stored)
    const changed = this.#lastChange(modRevision, versions[0])
    return { keeps: history.keptOf(stored), modRevision, changed, versions }
  }

  retention(): Retention {
    const { rules, defaults, bytes } = this.#core.tables.history
    const uncovered = [...defaults].filter(([prefix]) => keptBy(rules, prefix) === undefined)
    return {
      rules: ofKeys(rules),
      defaults: ofKeys(uncovered),
      bytes,
      maxBytes: HISTORY_LIMITS.bytes,
    }
  }

  /** Sets how many earlier versions the keys below a prefix keep. 0 overrides the rule of a shorter prefix. */
  async keep(prefix: string, versions: number): Promise<WriteOutcome> {
    checkText('prefix', prefix, KV_LIMITS.keyBytes)
    if (!Number.isInteger(versions) || versions < 0 || versions > HISTORY_LIMITS.versions) {
      const message = `The number of versions must be from 0 to ${HISTORY_LIMITS.versions}.`
      throw invalidArgument(message, { field: 'versions' })
    }
    return await this.#history.setRule(kvKey(prefix), versions)
  }

  /** Removes the rule of a prefix. `deleted` is false if it had none. */
  async forget(prefix: string): Promise<WriteOutcome & { readonly deleted: boolean }> {
    checkText('prefix', prefix, KV_LIMITS.keyBytes)
    await this.#core.readable({ consistency: 'linearizable' })
    const deleted = this.#core.tables.history.rules.has(kvKey(prefix))
    return { ...(await this.#history.setRule(kvKey(prefix), undefined)), deleted }
  }

  #lastChange(modRevision: number, newest: Version | undefined): LastChange | undefined {
    const exists = modRevision > 0
    // The newest version of a missing key has a value if its delete was not recorded.
    if (newest?.atMs !== undefined && (exists || newest.bytes === undefined)) {
      const { atMs, principal, bearer } = newest
      return { atMs, source: 'history', principal, bearer }
    }
    if (!exists) return undefined
    const { atMs, isKnown } = this.#core.view.times.of(modRevision)
    return { atMs, source: isKnown ? 'node' : 'unknown' }
  }
}

/** Returns the rules for the users' keys, in the order of their prefixes. */
function ofKeys(rules: Iterable<readonly [string, number]>): RetentionRule[] {
  return [...rules]
    .filter(([prefix]) => prefix.startsWith(KV_PREFIX))
    .sort(([left], [right]) => compareKeys(left, right))
    .map(([prefix, versions]) => ({ prefix: userKey(prefix), versions }))
}
