import type { CatalogCore } from '../catalog-core.ts'
import type { Operation } from '../engine.ts'
import { unchanged } from '../engine/commit-parts.ts'
import { sentinelKey, type SentinelPlace } from '../key-schema.ts'
import { encodeSentinelRecord, type SentinelRecord, type StoredMachine } from './sentinel-table.ts'

type Apps = ReadonlyMap<string, ReadonlyMap<string, StoredMachine>>

const NONE: Apps = new Map()

/** The machines that run Sentinel clients, also those that are unhealthy. */
export class SentinelMachines {
  readonly #core: CatalogCore

  constructor(core: CatalogCore) {
    this.#core = core
  }

  /** By application and `IP:PORT`. Empty before the first view exists. */
  get apps(): Apps {
    return this.#core.loadedTables?.sentinel.apps ?? NONE
  }

  /**
   * Writes the record of a machine; undefined deletes it. Has no effect if the record was changed
   * since `ifRevision`, which is 0 for a new machine.
   */
  async put(
    place: SentinelPlace,
    record: SentinelRecord | undefined,
    ifRevision?: number,
  ): Promise<void> {
    const key = sentinelKey(place)
    const write: Operation = record
      ? { kind: 'put', key, value: encodeSentinelRecord(record) }
      : { kind: 'delete', key }
    const compares = ifRevision === undefined ? [] : [unchanged(key, ifRevision)]
    await this.#core.write([write], compares)
  }
}
