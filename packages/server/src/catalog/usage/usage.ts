/**
 * Reports who uses how much of the catalog's shared limits, and how much a write would add. All
 * figures are 0 until the first view is built.
 *
 * @module
 */

import type { CatalogCore } from '../catalog-core.ts'
import { encodeJson } from '../engine/json-value.ts'
import type { CheckpointRequest } from '../groups/checkpoints.ts'
import { fixedCount, type GroupSpec } from '../groups/group-records.ts'
import { sentinelRulesKey } from '../key-schema.ts'
import { RECORD_BYTES } from '../limits.ts'
import type { RulesPlace } from '../sentinel/sentinel-rules.ts'
import { Ledger } from './ledger.ts'
import type { LedgerName } from './usage-table.ts'

type Growth = Partial<Record<LedgerName, number>>

/** The totals of a view. Sizes are those of the data, without the cost of keeping it in memory. */
export interface CatalogContents {
  readonly keys: number
  readonly keyBytes: number
  /** The part of `keyBytes` that is outside the heap. */
  readonly largeValueBytes: number
  readonly historyBytes: number
  readonly resourceBytes: number
  readonly sentinelBytes: number
  /** Leases and sessions. */
  readonly holders: number
  /** Candidates, owners of locks, workers, shards and checkpoints. */
  readonly coordinationBytes: number
}

/** A shard has no record of its own, only an entry in the plan of its group. */
const SHARD_BYTES = 128
const EMPTY = new Ledger()

export class Usage {
  readonly #core: CatalogCore

  constructor(core: CatalogCore) {
    this.#core = core
  }

  /** Each view has its own ledgers; see `KeySizes.onReplace`. */
  ledger(name: LedgerName): Ledger {
    return this.#core.loadedTables?.usage.ledgers[name] ?? EMPTY
  }

  /**
   * Returns the total that counts against the node's limit. Sessions are counted directly, since a
   * session may count for no principal or for several.
   */
  total(name: LedgerName): number {
    return name === 'sessions'
      ? (this.#core.loadedTables?.sessions.size ?? 0)
      : this.ledger(name).total
  }

  /** Whether the node is loading a second view, whose memory is not included in the totals. */
  get isReloading(): boolean {
    return this.#core.view.isReloading
  }

  /** Whether the view lacks a write that the engine has confirmed. */
  get isBehind(): boolean {
    return this.#core.view.revision < this.#core.newestRevision
  }

  contents(): CatalogContents {
    const tables = this.#core.loadedTables
    return {
      keys: tables?.kv.size ?? 0,
      keyBytes: tables?.kv.bytes ?? 0,
      largeValueBytes: tables?.kv.largeValueBytes ?? 0,
      historyBytes: tables?.history.bytes ?? 0,
      resourceBytes: this.total('resourceBytes'),
      sentinelBytes: this.total('sentinelBytes'),
      holders: (tables?.leases.size ?? 0) + this.total('sessions'),
      coordinationBytes: this.total('coordinationBytes') + SHARD_BYTES * this.total('shards'),
    }
  }

  /** Returns the leases and sessions of a principal. On a node without principals, all of them count. */
  holdersOf(principal: string): number {
    if (!this.#core.options.hasPrincipals) return this.contents().holders
    return this.ledger('leases').of(principal) + this.ledger('sessions').of(principal)
  }

  ofGroup(name: string, { source }: GroupSpec): Growth {
    const group = this.#core.loadedTables?.groups.get(name)
    const shards = fixedCount(source) ?? group?.size ?? 1
    return { groups: group ? 0 : 1, shards: shards - (group?.size ?? 0) }
  }

  ofCheckpoint({ group, shard, data }: CheckpointRequest): Growth {
    const last = this.#core.loadedTables?.groups.get(group)?.checkpoints.get(shard)
    const base64Bytes = 4 * Math.ceil(data.length / 3)
    return { coordinationBytes: base64Bytes - (last?.dataBase64.length ?? -RECORD_BYTES) }
  }

  /**
   * Returns how much usage would grow if these rules were stored. Throws if the rules are invalid.
   */
  ofRules({ app, kind }: RulesPlace, given: readonly unknown[]): Growth {
    const table = this.#core.loadedTables?.sentinelRules
    const { length } = encodeJson(this.#core.options.readSentinelRules?.(kind, given) ?? given)
    return {
      sentinelApps: table?.apps.has(app) ? 0 : 1,
      sentinelBytes: length - (table?.bytesOf(sentinelRulesKey(app, kind)) ?? 0),
    }
  }
}
