/**
 * Reads a journal: the changes between a snapshot and the exit of the process.
 *
 * A process may die in the middle of a line, and the next process continues the file. So an invalid
 * or damaged line is skipped, and all other lines are used.
 *
 * @module
 */

import { tryJson, unlessMissing } from '@rollcall/runtime'
import { hashKey } from '../record/hashing.ts'
import { instanceKeyText, type InstanceKey } from '../record/instance-key.ts'
import type { KeptMemory } from '../loading/memory.ts'
import { merge } from '../record/merge.ts'
import { isLive, type StoredInstance } from '../record/record.ts'
import { recordBytes } from '../retention/sizes.ts'
import { encodeJournalHeader, InstanceDecoder, memoryIn, type FileHeader } from './codec.ts'
import { chunksOf, withFile, LineSplitter, type DiskFile, type LineFilter } from './disk.ts'
import { journalFile, type WarmStartFiles } from './files.ts'
import { LineVerifier } from './line-checksums.ts'
import { isInstanceLine } from './partitions.ts'
import { unverifiedChange } from './unverified-change.ts'

export interface JournalSource {
  readonly files: WarmStartFiles
  /** The instances to read; by default all. */
  readonly partition?: LineFilter
}

interface JournalReading extends JournalSource {
  /** Returns the memory that the changes may take, given the size of the file. Default: unlimited. */
  readonly roomFor?: (fileBytes: number) => number
}

/** The last state of each changed instance. */
export class JournaledChanges {
  readonly #decoder = new InstanceDecoder()
  /** By `#slotOf` their key. */
  readonly #last = new Map<number | string, StoredInstance>()
  /**
   * The changes that `update` has applied. They stay in `#last`, because an instance that was
   * registered again while a snapshot was being written may be in both files of that snapshot.
   */
  readonly #used = new Set<StoredInstance>()
  readonly #verifier: LineVerifier
  /** The greatest stamp number of the node in the journal. */
  clock = 0
  /** The size of the file. */
  bytes = 0
  /** The memory that is left for further changes. */
  roomBytes = Infinity
  /** The last `KeptMemory` in the journal. */
  memory: KeptMemory | undefined

  /** Accepts only changes that follow the header of this snapshot. */
  constructor(snapshot: FileHeader) {
    this.#verifier = new LineVerifier(encodeJournalHeader(snapshot))
  }

  get size(): number {
    return this.#last.size
  }

  /** Whether the changes did not fit, so that only the clock and the `KeptMemory` were kept. */
  get isTooLong(): boolean {
    return this.roomBytes < 0
  }

  get isDamaged(): boolean {
    return this.#verifier.isDamaged
  }

  take(line: string): void {
    const verdict = this.#verifier.judge(line)
    if (verdict === 'ignored' || (this.isTooLong && isInstanceLine(line))) return
    const change = this.#decoder.decodeChange(line)
    if (change) this.#keep(verdict === 'verified' ? change : unverifiedChange(change, this.clock))
    else this.#takeOther(tryJson(line))
  }

  /** Returns an instance of the snapshot with its later change. */
  update(stored: StoredInstance): StoredInstance {
    if (this.#last.size === 0) return stored
    const change = this.#last.get(this.#slotOf(stored.key))
    if (!change) return stored
    this.#used.add(change)
    return { ...change, record: merge(stored.record, change.record) }
  }

  /**
   * Yields the instances that the snapshot does not contain. Call it after `update` was called for
   * all instances of the snapshot.
   */
  *added(): Iterable<StoredInstance> {
    for (const change of this.#last.values())
      if (!this.#used.has(change) && isWhole(change)) yield change
  }

  /**
   * Returns the hash of a key, or its text if another key has that hash. Building the text of every
   * key would take a tenth of the time and memory of a start.
   */
  #slotOf(key: InstanceKey): number | string {
    const hash = hashKey(key) | 0
    const other = this.#last.get(hash)?.key ?? key
    const isSame =
      other.id === key.id &&
      other.service === key.service &&
      other.env === key.env &&
      other.zone === key.zone
    return isSame ? hash : instanceKeyText(key)
  }

  #keep(change: StoredInstance): void {
    const slot = this.#slotOf(change.key)
    if (this.roomBytes !== Infinity) {
      const replaced = this.#last.get(slot)
      this.roomBytes += (replaced ? recordBytes(replaced.record) : 0) - recordBytes(change.record)
    }
    if (this.isTooLong) this.#last.clear()
    else this.#last.set(slot, change)
  }

  #takeOther(part: unknown): void {
    if (Number.isSafeInteger(part)) this.clock = Math.max(this.clock, part as number)
    else this.memory = memoryIn(part) ?? this.memory
  }
}

/** Reads the journal of a snapshot, if there is one. Stops early when `signal` aborts. */
export async function readJournal(
  { files, partition, roomFor }: JournalReading,
  snapshot: FileHeader,
  signal: AbortSignal,
): Promise<JournaledChanges> {
  const journaled = new JournaledChanges(snapshot)
  const splitter = new LineSplitter(partition)
  const read = async (file: DiskFile): Promise<void> => {
    const { size } = await file.stat()
    journaled.roomBytes = roomFor?.(size) ?? Infinity
    for await (const bytes of chunksOf(file, 0, size)) {
      if (signal.aborted) break
      journaled.bytes += bytes.length
      for (const line of splitter.take(bytes)) journaled.take(line)
      if (splitter.isTooLong) splitter.end()
    }
    // The last line may lack only its newline, which the next process adds.
    for (const line of splitter.end()) journaled.take(line)
  }
  await unlessMissing(withFile(files.disk.open(journalFile(files, snapshot.clock), 'r'), read))
  return journaled
}

/** False for a hidden instance without its content, which earlier releases wrote. */
function isWhole({ record, hidden }: StoredInstance): boolean {
  return hidden !== true || isLive(record)
}
