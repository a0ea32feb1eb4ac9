import { RegistryError } from '@rollcall/protocol/errors'
import { batchesOf, inSlices, type Clock } from '@rollcall/runtime'
import type { CatalogCore } from '../catalog-core.ts'
import { HISTORY_LIMITS } from '../limits.ts'
import type { HistoryTable } from './history-table.ts'
import { Payers } from './payers.ts'
import { changesOf, type StoredVersion } from './versions.ts'

/** A full history is trimmed to this share of its limit, so that few writes have to sort it. */
const TRIMMED_SHARE = 0.9
/** A node writes and applies a commit without a pause. */
const BATCH_LIMITS = { itemsMax: 500, maxBytes: 256 * 1_024 }

/** Deletes the versions that exceed a limit, after the writes of this node. */
export class Trimmer {
  readonly #core: CatalogCore
  #subjects = new Set<string>()
  #revision = 0
  #next: Promise<void> | undefined
  #last: Promise<void> = Promise.resolve()

  constructor(core: CatalogCore) {
    this.#core = core
  }

  /** Trims when the view has `revision`. Calls share a pass. After a failure, the next one repeats it. */
  trim(subjects: Iterable<string>, revision: number): Promise<void> {
    for (const subject of subjects) this.#subjects.add(subject)
    this.#revision = Math.max(this.#revision, revision)
    this.#next ??= this.#last.then(() => this.#pass())
    this.#last = this.#next
    return this.#next
  }

  settled(): Promise<void> {
    return this.#last
  }

  async #pass(): Promise<void> {
    const subjects = this.#subjects
    this.#subjects = new Set()
    this.#next = undefined
    try {
      await this.#core.waitForView(this.#revision)
      const surplus = await surplusOf(this.#core.tables.history, subjects, this.#core.options.clock)
      for (const keys of batchesOf(surplus, BATCH_LIMITS, (key) => Buffer.byteLength(key)))
        await this.#core.write(keys.map((key) => ({ kind: 'delete', key })))
    } catch (error) {
      if (!(error instanceof RegistryError)) throw error
      for (const subject of subjects) this.#subjects.add(subject)
    }
  }
}

/** Returns the keys of the surplus records of some subjects, and those that a full history loses. */
async function surplusOf(
  table: HistoryTable,
  subjects: Iterable<string>,
  clock: Clock,
): Promise<string[]> {
  const surplus = new Set<StoredVersion>()
  for (const subject of subjects) {
    const records = table.of(subject)
    const earlier = table.keptOf(subject)
    const kept = new Set(earlier === 0 ? [] : changesOf(records).slice(0, earlier + 1))
    for (const record of records) if (!kept.has(record)) surplus.add(record)
  }
  let { bytes } = table
  for (const { cost } of surplus) bytes -= cost
  if (bytes > HISTORY_LIMITS.bytes) {
    const payers = new Payers()
    await inSlices(clock, table.subjects(), (subject) => {
      payers.add(
        subject,
        table.of(subject).filter((record) => !surplus.has(record)),
      )
    })
    for (const record of payers.beyond(HISTORY_LIMITS.bytes * TRIMMED_SHARE)) surplus.add(record)
  }
  return Array.from(surplus, ({ key }) => key)
}
