import { checkLimit } from '@rollcall/protocol/errors'
import { Type } from 'typebox'
import { Check } from 'typebox/value'
import type { CatalogCore } from '../catalog-core.ts'
import { encodeJson } from '../engine/json-value.ts'
import { putRecord } from '../json-record.ts'
import { machineDrainKey, type MachineDrainPlace } from './drain-keys.ts'
import { unavailable } from '../refusals.ts'
import { MachineDrainTable, type DrainRecord, type StoredDrain } from './drain-table.ts'

/** The most drains of one principal. */
export const DRAINED_MACHINES_MAX = 20_000
const ATTEMPTS = 5

const Place = Type.Object({
  machine: Type.String(),
  owner: Type.String(),
  slot: Type.Optional(Type.String()),
})

export type DrainRecords = Omit<MachineDrainTable, 'put' | 'delete'>

/** Stores who has drained which machine, and the holds. */
export class DrainedMachines {
  readonly #core: CatalogCore
  readonly #assumed = new MachineDrainTable()

  constructor(core: CatalogCore) {
    this.#core = core
  }

  get records(): DrainRecords {
    return this.#core.loadedTables?.machineDrains ?? this.#assumed
  }

  /** Makes copies of earlier `records` count until the node has a view. Returns the valid ones. */
  assume(copies: readonly unknown[]): Iterable<StoredDrain> {
    for (const copy of copies) {
      if (!Check(Place, copy)) continue
      this.#assumed.put({ key: machineDrainKey(copy), value: encodeJson(copy), modRevision: 0 })
    }
    return this.#assumed.all()
  }

  /**
   * Replaces a record with the result of `change`, where undefined means no record. Calls `change`
   * again if another write came first. Rejects with `limit_exceeded`, or as a commit does.
   */
  async update(
    place: MachineDrainPlace,
    change: (before: StoredDrain | undefined) => DrainRecord | undefined,
  ): Promise<void> {
    const core = this.#core
    const key = machineDrainKey(place)
    for (let attempt = 0; attempt < ATTEMPTS; attempt += 1) {
      const before = this.records.get(key)
      const record = change(before)
      if (record === before) return
      if (!before) this.#checkRoom(place.owner)
      const { succeeded, revision } = await core.commit({
        compares: [{ kind: 'revision', key, of: 'mod', is: '=', revision: before?.revision ?? 0 }],
        then: [record ? putRecord(key, record) : { kind: 'delete', key }],
      })
      await core.written(revision)
      if (succeeded) return
    }
    throw unavailable('Other requests keep changing the drain of this machine; try again.')
  }

  #checkRoom(owner: string): void {
    let count = 1
    for (const one of this.records.all()) if (one.owner === owner) count += 1
    checkLimit('drained machines of a principal', DRAINED_MACHINES_MAX, count)
  }
}
