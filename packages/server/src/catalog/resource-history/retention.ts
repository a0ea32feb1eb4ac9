/**
 * Keeps the history of resources within its age and its size.
 *
 * @module
 */

import { hasCode, unlessBug } from '@rollcall/protocol/errors'
import { RESOURCE_HISTORY_DEFAULTS } from '@rollcall/protocol/limits'
import { chunksOf, repeating, SharedRun, stepwise, type Actor } from '@rollcall/runtime'
import type { CatalogCore } from '../catalog-core.ts'
import type { Operation } from '../engine.ts'
import { putRecord } from '../json-record.ts'
import { CUT_PREFIX, drawChangeId, HEAD, recordKey, timeOf, type Cut } from './record-format.ts'
import {
  bytesOf,
  type ConfirmedRecord,
  type RecordTable,
  type StoredRecord,
} from './record-table.ts'
import { cutsOf, oldestOf, surplusOf } from './surplus.ts'

export interface HistoryLimits {
  readonly maxAgeMs: number
  /** 0 turns the history off. */
  readonly maxBytes: number
}

/** The summaries take less memory than their records count, so they stay below this share. */
const MEMORY_SHARE = 0.03
/** The history leaves the rest of the engine's free space to other data. */
const FREE_SPACE_SHARE = 1 / 16
const PASS_EVERY_MS = 600_000
/** A full history is trimmed to this share of its limit, so that few writes start a pass. */
const TRIMMED_SHARE = 0.9
/** After this time, no commit will confirm the parts of a record. */
const UNCONFIRMED_MS = 600_000
/** Below the 128 operations that an etcd with default options accepts. */
const DELETES_PER_COMMIT = 100
/** A cut has up to 8 KiB. */
const CUTS_PER_COMMIT = 50

/** Deletes the records that exceed a limit. Every node does so, which needs no coordination. */
export class Retention implements Actor {
  readonly #configured: HistoryLimits
  readonly #core: CatalogCore
  readonly #passes = new SharedRun(() => this.#pass())

  constructor(core: CatalogCore) {
    this.#core = core
    const { resourceHistory = RESOURCE_HISTORY_DEFAULTS, memoryLimitBytes = Infinity } =
      core.options
    const maxBytes = Math.min(resourceHistory.maxBytes, memoryLimitBytes * MEMORY_SHARE)
    this.#configured = { ...resourceHistory, maxBytes }
  }

  get isOff(): boolean {
    return this.#configured.maxBytes === 0
  }

  /** The present limits. The size shrinks when the engine nears its quota. */
  get limits(): HistoryLimits {
    const { maxAgeMs, maxBytes } = this.#configured
    const { freeBytes = Infinity } = this.#core.options.engine.status()
    return { maxAgeMs, maxBytes: Math.min(maxBytes, freeBytes * FREE_SPACE_SHARE) }
  }

  async run(signal: AbortSignal): Promise<void> {
    const { options, view } = this.#core
    const request = (): Promise<void> => this.#passes.request()
    const stopFollowing = view.replacements.add(() => void request())
    await repeating(options.clock, PASS_EVERY_MS, request).run(signal)
    stopFollowing()
    await this.#passes.idle()
  }

  /** Starts a pass if the history is too large. */
  enforce({ maxBytes }: HistoryLimits): void {
    if (this.#core.tables.resourceHistory.bytes > maxBytes) void this.#passes.request()
  }

  /** If a commit fails, the next pass repeats it. */
  async #pass(): Promise<void> {
    const table = this.#core.loadedTables?.resourceHistory
    if (!table) return
    const { limits } = this
    if (limits.maxBytes < Math.min(table.bytes, this.#configured.maxBytes)) {
      const facts = { maxBytes: Math.floor(limits.maxBytes) }
      this.#core.failureLog.warn(
        facts,
        'etcd is near its quota; shortening the history of resources',
      )
    }
    await this.#trim(table, limits).catch(unlessBug)
  }

  async #trim(table: RecordTable, { maxAgeMs, maxBytes }: HistoryLimits): Promise<void> {
    const { clock } = this.#core.options
    const nowMs = clock.wallMs()
    const isExpired = ({ id, head }: StoredRecord): boolean =>
      nowMs - timeOf(id) > (head ? maxAgeMs : UNCONFIRMED_MS)
    const expired = [...table.records()].filter(isExpired)
    // Parts without a head may belong to a write that fails, so they displace no record.
    const fresh = table.ordered.filter((record) => !isExpired(record))
    const bytes = fresh.reduce((sum, record) => sum + bytesOf(record), 0)
    const excess = bytes > maxBytes ? bytes - maxBytes * TRIMMED_SHARE : 0
    let surplus = excess > 0 ? await stepwise(clock, surplusOf(fresh, excess)) : []
    let outdated: readonly string[] = []
    try {
      outdated = await this.#storeCuts(table.cuts, fresh, surplus)
    } catch (error) {
      if (!hasCode(error, 'engine_full')) throw error
      // Deleting the oldest records leaves no gap, so no `Cut` is stored.
      surplus = oldestOf(fresh, excess)
    }
    const keys = [...expired, ...surplus].flatMap((record) => [
      ...partKeysOf(record),
      recordKey(record.id, HEAD),
    ])
    await deleteKeys(this.#core, [...keys, ...outdated])
  }

  /**
   * Stores what the principals are about to lose, and returns the keys of the cuts that are no longer
   * needed. Each cut has a new key, so nodes that trim at once cannot overwrite each other's.
   */
  async #storeCuts(
    stored: ReadonlyMap<string, Cut>,
    records: readonly ConfirmedRecord[],
    surplus: readonly ConfirmedRecord[],
  ): Promise<string[]> {
    const { clock, random } = this.#core.options
    const gone = new Set(surplus)
    const oldest = records.find((record) => !gone.has(record))
    const isNeeded = ({ until }: Cut): boolean => oldest !== undefined && until >= timeOf(oldest.id)
    const earlier = [...stored]
    if (surplus.length === 0) return earlier.flatMap(([key, cut]) => (isNeeded(cut) ? [] : [key]))
    const needed = earlier.map(([, cut]) => cut).filter(isNeeded)
    const cuts = (await stepwise(clock, cutsOf(surplus, needed))).filter(isNeeded)
    const puts = cuts.map((cut) => putRecord(CUT_PREFIX + drawChangeId(random), cut))
    for (const some of chunksOf(puts, CUTS_PER_COMMIT)) await this.#core.write(some)
    return earlier.map(([key]) => key)
  }
}

export function partKeysOf({ id, parts }: StoredRecord): string[] {
  return parts.flatMap((part, index) => (part ? [recordKey(id, index)] : []))
}

export async function deleteKeys(core: CatalogCore, keys: readonly string[]): Promise<void> {
  for (const some of chunksOf(keys, DELETES_PER_COMMIT))
    await core.write(some.map((key): Operation => ({ kind: 'delete', key })))
}
