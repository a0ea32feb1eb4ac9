/**
 * Appends the changes of the table to a file, so that a killed node loses at most the last
 * milliseconds. Each journal belongs to one snapshot (`instances.ndjson`), whose header it names.
 *
 * While a snapshot is being written, the changes go to two journals: that of the previous snapshot
 * and that of the new one. So the snapshot on disk has a complete journal at every moment.
 *
 * The journal is synced to disk only after a new override, since no client repeats a drain that a
 * power failure has lost.
 *
 * Renewals are not appended, nor claims and refreshes: after a restart, every instance is visible
 * for a full ttl anyway.
 *
 * @module
 */

import { DISCOVERY_SERVICE } from '@rollcall/protocol'
import {
  isSystemError,
  pause,
  repeating,
  SLICE_MS,
  unlessRefused,
  type Actor,
  type ClockAndLog,
} from '@rollcall/runtime'
import type { Entry } from '../table/entry.ts'
import type { PlaneCore } from '../plane-core.ts'
import { stampAt } from '../record/stamp.ts'
import { tombstonesThatFit } from '../retention/shares.ts'
import { encodeChange, encodeJournalHeader, encodeMemory, type FileHeader } from './codec.ts'
import { journalFile, removeOthers, syncFolder, syncPath, type WarmStartFiles } from './files.ts'
import { withChecksum } from './line-checksums.ts'
import { storedOf } from './table-lines.ts'

export interface JournalOptions extends ClockAndLog {
  readonly files: WarmStartFiles
  readonly core: PlaneCore
  /** Called once for each journal that is so long that a new snapshot should replace it. */
  readonly onLong: () => void
  readonly limits?: JournalLimits
}

export interface JournalLimits {
  /** When a journal reaches this size, a new snapshot replaces it. */
  readonly longBytes: number
  /** A journal ends at this size. The next snapshot begins another one. */
  readonly maxBytes: number
  /**
   * The maximum number of changed instances that may wait for the disk. Beyond it, the journal
   * ends.
   */
  readonly waitingMax: number
}

const LIMITS: JournalLimits = {
  longBytes: 67_108_864,
  maxBytes: 536_870_912,
  waitingMax: 1_000_000,
}
const EVERY_MS = 50
const SYNC_EVERY_MS = 1_000
/** An older override needs no sync, since the node that accepted it has it on disk by now. */
const NEW_OVERRIDE_MS = 60_000
/** The length of the text that is encoded without a look at the clock. */
const CHUNK_LENGTH = 16_384
/** An append takes several turns of the event loop, so small ones would fall behind a busy node. */
const CHUNKS_PER_APPEND = 128

/** The journal of one snapshot. */
interface Part {
  readonly snapshot: FileHeader
  bytes: number
  /** True when this process has written the header. */
  begun: boolean
  /** True after an error, or at the maximum size. */
  ended: boolean
  /** True if a new override was appended after the start of the last sync. */
  needsSync: boolean
}

export class Journal implements Actor {
  readonly #options: JournalOptions
  readonly #limits: JournalLimits
  /** The changed entries. Their state is read at the time of the write. */
  readonly #changed = new Set<Entry>()
  #current: Part | undefined
  /** The journal of the snapshot that is being written. */
  #next: Part | undefined
  /** Starts the timer for the next write. Undefined while that timer is running. */
  #wake: (() => void) | undefined
  #hasNewMemory = false
  /** True if the lines that are being encoded contain a new override. */
  #hasNewOverride = false
  #isLongReported = false
  #isFailureReported = false

  constructor(options: JournalOptions) {
    this.#options = options
    this.#limits = options.limits ?? LIMITS
  }

  /** Starts to append changes. `bytes`: the size of the journal that an earlier process has left. */
  open(snapshot: FileHeader, bytes: number): void {
    this.#current = partOf(snapshot, bytes)
    const { core } = this.#options
    core.memory.peerCountChanges.add(() => {
      this.#hasNewMemory = true
      this.#wake?.()
    })
    // In addition to the live entries, the set may hold ended entries, up to twice the number of
    // tombstones that fit in memory.
    const endedMax = 2 * tombstonesThatFit(core.options)
    core.changes.add((entry) => {
      this.#changed.add(entry)
      this.#wake?.()
      const waitingMax = Math.min(this.#limits.waitingMax, core.liveCount + endedMax)
      if (this.#changed.size > waitingMax) this.#giveUp()
    })
  }

  /** Call it before the first instance of a new snapshot is read from the table. */
  begin(snapshot: FileHeader): void {
    if (this.#current) this.#next = partOf(snapshot, 0)
  }

  /** Call it when the new snapshot has replaced the previous one. */
  replaced(): void {
    this.#current = this.#next
    this.#next = undefined
    this.#isLongReported = false
  }

  /** Removes the files of other snapshots. Call it after every attempt to write one. */
  async tidy(): Promise<void> {
    this.#next = undefined
    if (!this.#current) return
    // After a failure, the next call tries again, and a reader ignores the files.
    await unlessRefused(removeOthers(this.#options.files, this.#current.snapshot.clock))
  }

  /**
   * Appends changes 50 ms after the first unwritten change, and appends the remaining changes when
   * `signal` aborts.
   */
  async run(signal: AbortSignal): Promise<void> {
    while (!signal.aborted) {
      await this.#waitUntilDue(signal)
      await this.#write()
    }
    while (this.#hasUnwritten) await this.#write()
  }

  /** Returns the actor that syncs new overrides to disk. Appends do not wait for it. */
  syncing(): Actor {
    return repeating(this.#options.clock, SYNC_EVERY_MS, async () => {
      for (const part of this.#parts()) {
        if (!part.needsSync) continue
        part.needsSync = false
        // If the sync fails, the next snapshot saves the override, or reports the error of the disk.
        await this.#sync(part)
      }
    })
  }

  /** Whether the journal has every change since the snapshot on disk. */
  get isComplete(): boolean {
    return this.#current?.ended === false && !this.#hasUnwritten
  }

  /** Makes the journal survive a power failure. Returns false on an error of the disk. */
  async sync(): Promise<boolean> {
    return !this.#current || this.#current.bytes === 0 || this.#sync(this.#current)
  }

  async #sync({ snapshot }: Part): Promise<boolean> {
    const { files } = this.#options
    try {
      await syncPath(files.disk, journalFile(files, snapshot.clock), 'r+')
      await syncFolder(files)
      return true
    } catch (error) {
      if (!isSystemError(error)) throw error
      return false
    }
  }

  get #hasUnwritten(): boolean {
    return this.#changed.size > 0 || this.#hasNewMemory
  }

  /** Resolves 50 ms after the next change, or when `signal` aborts. */
  #waitUntilDue(signal: AbortSignal): Promise<void> {
    return new Promise((resolve) => {
      let cancel = (): void => {}
      const end = (): void => {
        cancel()
        signal.removeEventListener('abort', end)
        this.#wake = undefined
        resolve()
      }
      signal.addEventListener('abort', end)
      this.#wake = () => {
        this.#wake = undefined
        cancel = this.#options.clock.after(EVERY_MS, end)
      }
      if (this.#hasUnwritten) this.#wake()
    })
  }

  /**
   * Writes the changed entries in steps. Changes during the last step wait for the next write,
   * since a busy node would otherwise write without pause.
   */
  async #write(): Promise<void> {
    for (let isDue = this.#hasUnwritten; isDue;) {
      if (this.#parts().every(({ ended }) => ended)) this.#changed.clear()
      const chunks = await this.#takeChunks()
      const lines = Buffer.concat(chunks)
      // Choose the journals after the lines. A snapshot that begins later already contains the
      // state in these lines.
      const parts = this.#parts().filter(({ ended }) => !ended)
      isDue = chunks.length === CHUNKS_PER_APPEND
      for (const part of parts) {
        await this.#append(part, lines)
        part.needsSync ||= this.#hasNewOverride
      }
      this.#hasNewOverride = false
    }
    const { longBytes } = this.#limits
    if (this.#isLongReported || this.#next || (this.#current?.bytes ?? 0) < longBytes) return
    this.#isLongReported = true
    this.#options.onLong()
  }

  async #takeChunks(): Promise<Buffer[]> {
    const { clock } = this.#options
    let sinceMs = clock.monotonicMs()
    const entries = this.#changed.values()
    const chunks = [this.#takeChunk(entries)]
    while (this.#changed.size > 0 && chunks.length < CHUNKS_PER_APPEND) {
      if (clock.monotonicMs() - sinceMs >= SLICE_MS) {
        // `Slices` would let the journal wait behind requests and long lists.
        await pause(clock, 0)
        sinceMs = clock.monotonicMs()
      }
      chunks.push(this.#takeChunk(entries))
    }
    return chunks
  }

  #takeChunk(entries: Iterable<Entry>): Buffer {
    // Each chunk begins with the last stamp, after which the next process must start. Every process
    // writes at least once, since a starting node registers itself.
    const { stamps, memory } = this.#options.core
    this.#hasNewMemory = false
    let lines = withChecksum(`${stamps.last}`) + withChecksum(encodeMemory(memory))
    const newAfter = stampAt(this.#options.clock.wallMs() - NEW_OVERRIDE_MS)
    for (const entry of entries) {
      this.#changed.delete(entry)
      const { override } = entry.record
      if (override && override.over.at > newAfter) this.#hasNewOverride = true
      if (entry.service.name !== DISCOVERY_SERVICE)
        lines += withChecksum(encodeChange(storedOf(entry)))
      if (lines.length > CHUNK_LENGTH) break
    }
    return Buffer.from(lines)
  }

  async #append(part: Part, lines: Buffer): Promise<void> {
    const { files } = this.#options
    const path = journalFile(files, part.snapshot.clock)
    if (part.bytes + lines.length > this.#limits.maxBytes) {
      this.#end(part, 'it has reached its maximum size')
      return
    }
    try {
      if (!part.begun) {
        // An earlier process may have died in the middle of a line.
        const start = part.bytes > 0 ? '\n' : ''
        const header = `${start}${encodeJournalHeader(part.snapshot)}\n`
        await files.disk.append(path, Buffer.from(header))
        part.begun = true
        part.bytes += header.length
      }
      await files.disk.append(path, lines)
      part.bytes += lines.length
      this.#isFailureReported = false
    } catch (error) {
      if (!isSystemError(error)) throw error
      this.#end(part, error.message)
    }
  }

  #giveUp(): void {
    this.#changed.clear()
    for (const part of this.#parts()) this.#end(part, 'the disk does not respond')
  }

  #parts(): readonly Part[] {
    return [this.#current, this.#next].filter((part) => part !== undefined)
  }

  #end(part: Part, reason: string): void {
    part.ended = true
    if (this.#isFailureReported) return
    this.#isFailureReported = true
    const message =
      'cannot append to the journal of instances; until the next snapshot, a crash loses their changes'
    this.#options.log.warn({ reason }, message)
  }
}

function partOf(snapshot: FileHeader, bytes: number): Part {
  return { snapshot, bytes, begun: false, ended: false, needsSync: false }
}
