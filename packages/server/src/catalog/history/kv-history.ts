import { invalidArgument } from '@rollcall/protocol/errors'
import type { CatalogCore, Written } from '../catalog-core.ts'
import { compareKeys } from '../engine/key-order.ts'
import { KV_PREFIX, kvKey, userKey } from '../key-schema.ts'
import { HISTORY_LIMITS, KV_LIMITS } from '../limits.ts'
import { checkKey, checkText } from '../refusals.ts'
import type { History } from './history.ts'
import type { Version } from './versions.ts'

export interface KeyHistory {
  /** How many earlier versions are kept; 0: the key has no history. */
  readonly keeps: number
  /** Of the key; 0: it does not exist. */
  readonly modRevision: number
  /** The newest first. */
  readonly versions: readonly Version[]
}

export interface Retention {
  readonly rules: readonly { readonly prefix: string; readonly versions: number }[]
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
    return {
      keeps: history.keptOf(stored),
      modRevision: kv.get(stored)?.modRevision ?? 0,
      versions: this.#history.versionsOf(stored),
    }
  }

  retention(): Retention {
    const { rules, bytes } = this.#core.tables.history
    const ofKeys = [...rules]
      .filter(([prefix]) => prefix.startsWith(KV_PREFIX))
      .sort(([left], [right]) => compareKeys(left, right))
      .map(([prefix, versions]) => ({ prefix: userKey(prefix), versions }))
    return { rules: ofKeys, bytes, maxBytes: HISTORY_LIMITS.bytes }
  }

  /** Keeps so many earlier versions of each key below a prefix. 0 excludes it from a shorter one. */
  async keep(prefix: string, versions: number): Promise<Written> {
    checkText('prefix', prefix, KV_LIMITS.keyBytes)
    if (!Number.isInteger(versions) || versions < 0 || versions > HISTORY_LIMITS.versions) {
      const message = `The number of versions must be from 0 to ${HISTORY_LIMITS.versions}.`
      throw invalidArgument(message, { field: 'versions' })
    }
    return await this.#history.setRule(kvKey(prefix), versions)
  }

  /** Removes the rule of a prefix. `deleted` is false if it had none. */
  async forget(prefix: string): Promise<Written & { readonly deleted: boolean }> {
    checkText('prefix', prefix, KV_LIMITS.keyBytes)
    await this.#core.readable({ consistency: 'linearizable' })
    const deleted = this.#core.tables.history.rules.has(kvKey(prefix))
    return { ...(await this.#history.setRule(kvKey(prefix), undefined)), deleted }
  }
}
