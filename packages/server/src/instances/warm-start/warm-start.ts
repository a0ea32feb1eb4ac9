/**
 * Preserves the instances across a restart: writes the table to disk after changes, and merges it
 * with the records of the peers at the start.
 *
 * @module
 */

import {
  Bell,
  isSystemError,
  start,
  together,
  type Actor,
  type Surroundings,
} from '@rollcall/runtime'
import type { LoadTally } from '../loading/load.ts'
import type { InstancePlane } from '../plane.ts'
import { Segments, type SegmentLimits } from '../timeline/segments.ts'
import { TIMELINE_LIMITS } from '../timeline/timeline.ts'
import type { Disk } from './disk.ts'
import { expectedHeapBytes } from './expected-heap.ts'
import { warmStartFiles, type WarmStartFiles } from './files.ts'
import { Journal, type JournalLimits } from './journal.ts'
import { LeadingFile } from './leading-file.ts'
import { StagedRecords } from './staged-records.ts'
import { writeTable } from './writer.ts'

export interface WarmStartOptions extends Surroundings {
  /** The data folder; must exist. */
  readonly folder: string
  /** Replaces the file system. The node then records no timeline. */
  readonly disk?: Disk
  readonly plane: InstancePlane
  /** Called after every write. `bytes` is 0 if it failed. */
  readonly onWrite: (outcome: 'written' | 'failed', bytes: number) => void
  /** Time limit of the last write when the node stops. After it, the old file is kept. */
  readonly stopWithinMs?: number
  /** Replaces `stopWithinMs` if the journal has all changes. */
  readonly optionalWithinMs?: number
  readonly journalLimits?: JournalLimits
  readonly timelineLimits?: SegmentLimits
}

/** Time between the end of a write and the start of the next one. */
const EVERY_MS = 30_000
/**
 * The first write happens earlier by up to this fraction of the interval, so that nodes that start
 * together write at different times.
 */
const FIRST_SOONER = 0.5
/** The write rests nine times as long as it works, and so uses a tenth of the event loop. */
const REST_FACTOR = 9
const NO_REST = 0
const STOP_WITHIN_MS = 8_000
/** With a complete journal, only release 0.1.0 needs the last write, so it gets less time. */
const OPTIONAL_WITHIN_MS = 1_500
const NOTHING_LOADED: LoadTally = { loaded: 0, refused: 0, leftOut: 0 }
/** A value of `#kept` that differs from every value of `core.writes`, and so forces a write. */
const NOTHING_KEPT = -1

export class WarmStart implements Actor {
  readonly journal: Journal
  readonly #options: WarmStartOptions
  readonly #files: WarmStartFiles
  readonly #leadingFile: LeadingFile
  /** The value of `core.writes` at the start of the last write to disk. */
  #kept = 0
  #staged: StagedRecords | undefined
  #timeline: Segments | undefined
  /** Rings when the next write should begin at once. */
  readonly #due = new Bell()

  constructor(options: WarmStartOptions) {
    const { plane, journalLimits } = options
    this.#options = options
    this.#files = warmStartFiles(options.folder, options.disk)
    const { leading } = plane.core
    this.#leadingFile = new LeadingFile({ ...options, files: this.#files, leading })
    this.journal = new Journal({
      ...options,
      core: plane.core,
      files: this.#files,
      onLong: () => this.#due.ring(),
      ...(journalLimits && { limits: journalLimits }),
    })
  }

  expectedHeapBytes(): Promise<number> {
    return expectedHeapBytes(this.#files)
  }

  /**
   * Reads the files, and advances the plane's clock past the stamps in them. Must be called before
   * the plane is used. Stops early when `signal` aborts. Rejects only when the folder cannot be
   * used.
   */
  async read(signal: AbortSignal): Promise<void> {
    const { folder, disk, plane, clock, log, timelineLimits = TIMELINE_LIMITS } = this.#options
    plane.core.memory.isLoading = true
    // The plane must tick during the read. Otherwise it would count this time as a stall.
    await using _ = start(plane)
    const staged = new StagedRecords({
      files: this.#files,
      node: plane.place.node,
      plane,
      clock,
      log,
    })
    await staged.read(signal)
    await this.#leadingFile.read()
    if (!signal.aborted) this.#staged = staged
    if (!disk) this.#timeline = await Segments.inFolder(folder, timelineLimits)
  }

  /**
   * Merges the records from `read` into the plane, after the records of the peers. Stops early when
   * `signal` aborts.
   */
  async fill(signal: AbortSignal): Promise<LoadTally> {
    const { plane, log } = this.#options
    const staged = this.#staged
    if (!staged) return NOTHING_LOADED
    const hasCopies = plane.core.writes > 0
    const isChanged = hasCopies || staged.hasChanges
    await using _ = start(plane)
    const tally = await staged.merge(signal)
    if (signal.aborted) return tally
    this.#kept = isChanged ? NOTHING_KEPT : plane.core.writes
    this.#open(staged)
    // The files do not contain the records of the peers.
    if (hasCopies) this.#due.ring()
    const { refused, leftOut } = tally
    if (tally.loaded > 0) log.info({ ...tally }, 'loaded instances from disk')
    if (refused > 0)
      log.warn({ refused }, 'rejected instances with a timestamp more than a day ahead')
    if (leftOut > 0) log.warn({ leftOut }, 'omitted instances beyond limits.instancesMax')
    return tally
  }

  /** Starts the journal and the timeline, since the table is complete. */
  #open({ snapshot, journalBytes }: StagedRecords): void {
    const { core, timeline } = this.#options.plane
    if (this.#timeline) timeline.begin(core, this.#timeline)
    this.journal.open(snapshot, journalBytes)
    this.#staged = undefined
    core.memory.isLoading = false
    core.neighbours.loaded()
  }

  /**
   * Appends changes to the journal and the timeline. Writes the table regularly, and once more when
   * `signal` aborts.
   */
  async run(signal: AbortSignal): Promise<void> {
    const { timeline } = this.#options.plane
    const writing = { run: (stopped: AbortSignal) => this.#writeRegularly(stopped) }
    const actors = this.#options.disk ? [writing] : [timeline, writing]
    await together(this.journal, this.journal.syncing(), this.#leadingFile, ...actors).run(signal)
    await this.#writeLast()
  }

  async #writeRegularly(signal: AbortSignal): Promise<void> {
    let waitMs = EVERY_MS * (1 - FIRST_SOONER * this.#options.random())
    for (;;) {
      await this.#due.wait(this.#options.clock, waitMs, signal)
      if (signal.aborted) return
      await this.#write(REST_FACTOR, signal)
      waitMs = EVERY_MS
    }
  }

  async #writeLast(): Promise<void> {
    const {
      clock,
      log,
      stopWithinMs = STOP_WITHIN_MS,
      optionalWithinMs = OPTIONAL_WITHIN_MS,
    } = this.#options
    const isOptional = this.journal.isComplete
    const withinMs = isOptional ? optionalWithinMs : stopWithinMs
    const late = new AbortController()
    const cancel = clock.after(withinMs, () => {
      late.abort()
    })
    try {
      if (await this.#write(NO_REST, late.signal)) return
    } finally {
      cancel()
    }
    if (isOptional && (await this.journal.sync()))
      log.info({}, 'left the last changes of instances in the journal')
    else this.#fail(`it took longer than ${withinMs} ms`)
  }

  /**
   * Writes the table if it has changed. Returns false when `signal` aborted the write. Logs an error
   * of the disk and tries again at the next write, since the node can serve without the file.
   */
  async #write(restFactor: number, signal: AbortSignal): Promise<boolean> {
    const { plane, clock, log, onWrite } = this.#options
    const { core } = plane
    const { writes } = core
    const { forgottenMs, peerCount, isLoading } = core.memory
    // An incomplete table must not replace the file.
    if (writes === this.#kept || isLoading) return true
    const header = {
      node: plane.place.node,
      writtenAt: clock.wallMs(),
      // A new stamp, since the journal of each snapshot is named after its clock.
      clock: core.stamps.next().at,
      memory: { forgottenMs, peerCount },
    }
    this.journal.begin(header)
    try {
      const job = {
        files: this.#files,
        header,
        entries: () => core.table.entries(),
        hasUnlisted: core.tombstones.size > 0 || core.liveCount > core.shownCount,
        clock,
        restFactor,
        onReplaced: () => this.journal.replaced(),
      }
      const written = await writeTable(job, signal)
      if (!written) return false
      this.#kept = writes
      const { bytes, count, unsound } = written
      onWrite('written', bytes)
      log.debug({ count, bytes }, 'wrote the warm-start file')
      if (unsound > 0) log.warn({ unsound }, 'omitted invalid instances from the warm-start file')
    } catch (error) {
      if (!isSystemError(error)) throw error
      this.#fail(error.message)
    } finally {
      await this.journal.tidy()
    }
    return true
  }

  #fail(reason: string): void {
    const { log, onWrite } = this.#options
    onWrite('failed', 0)
    log.warn({ reason }, 'could not write the warm-start file; kept the previous one')
  }
}
