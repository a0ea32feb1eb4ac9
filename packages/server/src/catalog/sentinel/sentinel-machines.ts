import type { CatalogCore } from '../catalog-core.ts'
import type { Operation } from '../engine.ts'
import { unchanged } from '../engine/commit-parts.ts'
import { putRecord } from '../json-record.ts'
import { sentinelKey, type SentinelPlace } from '../key-schema.ts'
import type { SentinelRecord, StoredMachine } from './sentinel-table.ts'

type Apps = ReadonlyMap<string, ReadonlyMap<string, StoredMachine>>

const NONE: Apps = new Map()

/** The machines that run Sentinel clients, including unhealthy machines. */
export class SentinelMachines {
  readonly #core: CatalogCore

  constructor(core: CatalogCore) {
    this.#core = core
  }

  /** The machines, by application and `IP:PORT`. Empty until the first view is built. */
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
    const { hostname, appType, version, seenAtMs } = record ?? {}
    const write: Operation = record
      ? putRecord(key, { hostname, appType, version, seenAtMs })
      : { kind: 'delete', key }
    const compares = ifRevision === undefined ? [] : [unchanged(key, ifRevision)]
    await this.#core.write([write], compares)
  }
}
