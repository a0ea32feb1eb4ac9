import { RegistryError } from '@rollcall/protocol/errors'
import { appendTo, batchesOf, inSlices, SharedRun, type Clock } from '@rollcall/runtime'
import type { CatalogCore } from '../catalog-core.ts'
import { KV_PREFIX, parseHistoryKey, userKey } from '../key-schema.ts'
import { HISTORY_LIMITS } from '../limits.ts'
import type { HistoryTable } from './history-table.ts'
import { changesOf, type StoredVersion } from './versions.ts'

/** A full history is trimmed to this share of its limit, so that few writes have to sort it. */
const TRIMMED_SHARE = 0.9
/**
 * The limits of one commit of deletes, which a node writes and applies without yielding to the
 * event loop.
 */
const BATCH_LIMITS = { itemsMax: 500, maxBytes: 256 * 1_024 }

/** Deletes the versions that exceed a limit, after the writes of this node. */
export class Trimmer {
  readonly #core: CatalogCore
  #subjects = new Set<string>()
  #revision = 0
  readonly #passes = new SharedRun(() => this.#pass())

  constructor(core: CatalogCore) {
    this.#core = core
  }

  /**
   * Trims the subjects once the view has reached `revision`. Concurrent calls share one pass. If a
   * pass fails, the next pass retries its subjects.
   */
  trim(subjects: Iterable<string>, revision: number): Promise<void> {
    for (const subject of subjects) this.#subjects.add(subject)
    this.#revision = Math.max(this.#revision, revision)
    return this.#passes.request()
  }

  settled(): Promise<void> {
    return this.#passes.idle()
  }

  async #pass(): Promise<void> {
    const subjects = this.#subjects
    this.#subjects = new Set()
    try {
      await this.#core.waitForView(this.#revision)
      const { tables, options } = this.#core
      const { excess, evicted } = await surplusOf(tables.history, subjects, options.clock)
      const surplus = [...excess, ...evicted].map(({ key }) => key)
      for (const keys of batchesOf(surplus, BATCH_LIMITS, (key) => Buffer.byteLength(key)))
        await this.#core.write(keys.map((key) => ({ kind: 'delete', key })))
      this.#logEvicted(evicted)
    } catch (error) {
      if (!(error instanceof RegistryError)) throw error
      for (const subject of subjects) this.#subjects.add(subject)
    }
  }

  /** Names the first version, which belongs to the user with the most bytes. */
  #logEvicted(evicted: readonly StoredVersion[]): void {
    const [first] = evicted
    if (!first) return
    const subject = parseHistoryKey(first.key)?.subject
    const key = subject?.startsWith(KV_PREFIX) ? userKey(subject) : undefined
    this.#core.failureLog.warn(
      { count: evicted.length, key, principal: first.principal, maxBytes: HISTORY_LIMITS.bytes },
      'the history of keys is full; deleted old versions. Keep fewer with "rollcall kv retention set"',
    )
  }
}

/** The versions to delete. */
interface Surplus {
  /** The versions of the given subjects that their retention rules no longer keep. */
  readonly excess: Iterable<StoredVersion>
  /** The versions that must go because the history is full. */
  readonly evicted: readonly StoredVersion[]
}

async function surplusOf(
  table: HistoryTable,
  subjects: Iterable<string>,
  clock: Clock,
): Promise<Surplus> {
  const surplus = new Set<StoredVersion>()
  for (const subject of subjects) {
    const records = table.of(subject)
    const earlier = table.keptOf(subject)
    const kept = new Set(earlier === 0 ? [] : changesOf(records).slice(0, earlier + 1))
    for (const record of records) if (!kept.has(record)) surplus.add(record)
  }
  let { bytes } = table
  for (const { cost } of surplus) bytes -= cost
  if (bytes <= HISTORY_LIMITS.bytes) return { excess: surplus, evicted: [] }
  const payers = new Payers()
  await inSlices(clock, table.subjects(), (subject) => {
    payers.add(
      subject,
      table.of(subject).filter((record) => !surplus.has(record)),
    )
  })
  return { excess: surplus, evicted: payers.beyond(HISTORY_LIMITS.bytes * TRIMMED_SHARE) }
}

/**
 * Chooses the versions to delete when the history is full. It repeatedly picks the oldest version
 * of the user (the payer) with the most bytes, so a user loses versions only while no other user
 * has more bytes.
 */
class Payers {
  readonly #versions = new Map<string, StoredVersion[]>()

  /**
   * Charges each version to its principal. A version without a principal is charged to the last
   * principal that wrote its subject. If there is none, it is charged to the first segment of the
   * key, or for Sentinel rules to the application.
   */
  add(subject: string, versions: readonly StoredVersion[]): void {
    const oldestFirst = versions.toSorted(byAge)
    const writer = oldestFirst.findLast(({ principal }) => principal !== undefined)?.principal
    const segment = subject.slice(0, Math.max(1, subject.indexOf('/', 2)))
    for (const version of oldestFirst) {
      const principal = version.principal ?? writer
      const payer = principal === undefined ? segment : `@${principal}`
      appendTo(this.#versions, payer, version)
    }
  }

  /** Returns the versions to delete, so that at most `keptBytes` remain. */
  beyond(keptBytes: number): StoredVersion[] {
    const ranked: { readonly version: StoredVersion; readonly payerBytes: number }[] = []
    let bytes = 0
    for (const own of this.#versions.values()) {
      // The payer's total bytes at the point when this version is the payer's oldest.
      let payerBytes = 0
      for (const version of own.sort(byAge).reverse()) {
        payerBytes += version.cost
        ranked.push({ version, payerBytes })
      }
      bytes += payerBytes
    }
    const deleted: StoredVersion[] = []
    for (const { version } of ranked.sort((left, right) => right.payerBytes - left.payerBytes)) {
      if (bytes <= keptBytes) break
      bytes -= version.cost
      deleted.push(version)
    }
    return deleted
  }
}

/** Orders versions by age. A restore writes all records at once, so `revision` breaks ties. */
function byAge(left: StoredVersion, right: StoredVersion): number {
  return left.written - right.written || left.revision - right.revision
}
