/**
 * The records of the disk between the first read of the files and the end of the first syncs.
 *
 * They normally wait in the `DiskCache`. A full node cannot hold two versions of its instances, so it
 * does without the cache if its journal does not fit beside its snapshot, or if its peers send many
 * contents. It then reads the files again, and merges one partition at a time.
 *
 * @module
 */

import type { Clock } from '@rollcall/runtime'
import { DiskCache } from '../loading/disk-cache.ts'
import type { LoadTally } from '../loading/load.ts'
import type { InstancePlane } from '../plane.ts'
import type { StoredInstance } from '../record/record.ts'
import { wallMsOf } from '../record/stamp.ts'
import { recordBytes } from '../retention/sizes.ts'
import { NO_SNAPSHOT, type FileHeader } from './codec.ts'
import type { LineFilter } from './disk.ts'
import { expectedHeapBytes } from './expected-heap.ts'
import { partitionsFor } from './partitions.ts'
import { readWarmStart, type ReadOptions, type StoredState } from './read-warm-start.ts'

export interface StagingOptions extends Pick<ReadOptions, 'files' | 'node' | 'log'> {
  readonly plane: InstancePlane
  readonly clock: Clock
}

/** The share of the memory limit that a start may use beyond its table, which takes up to 75 %. */
const SPARE_SHARE = 0.1
/** The share of the memory limit that a snapshot and a long journal may take together. */
const FILES_SHARE = 0.6
/** Instances that are handled in one step, which takes a few milliseconds. */
const STEP_SIZE = 1_000

export class StagedRecords {
  readonly #options: StagingOptions
  readonly #tally = { loaded: 0, refused: 0, leftOut: 0 }
  /** Empty if the files have no records. */
  #partitions: readonly LineFilter[] = []
  /** When the previous process last wrote, in epoch milliseconds. */
  #savedAtMs = 0
  /** The header of the snapshot, to which the journal belongs. */
  snapshot: FileHeader = NO_SNAPSHOT
  journalBytes = 0
  /** Whether the journal has changes that the snapshot lacks. */
  hasChanges = false

  constructor(options: StagingOptions) {
    this.#options = options
  }

  /** Reads the files into the cache, and restores the plane's clock and `KeptMemory`. */
  async read(signal: AbortSignal): Promise<void> {
    const { files, plane } = this.#options
    const { core } = plane
    const limitBytes = core.options.memoryLimitBytes ?? Infinity
    const spareBytes = SPARE_SHARE * limitBytes
    const journalRoom = (fileBytes: number, beside: readonly StoredInstance[]): number => {
      if (fileBytes <= spareBytes) return Infinity
      const usedBytes = beside.reduce((sum, { record }) => sum + recordBytes(record), 0)
      return Math.max(spareBytes, FILES_SHARE * limitBytes - usedBytes)
    }
    const stored = await readWarmStart({ ...this.#options, journalRoom }, signal)
    if (!stored) return
    const { snapshot, clock, instances, journaled } = stored
    if (clock > 0) core.startAfter(clock)
    Object.assign(core.memory, stored.memory)
    this.#savedAtMs = wallMsOf({ at: clock })
    this.snapshot = snapshot
    this.journalBytes = journaled.bytes
    this.hasChanges = journaled.size > 0 || journaled.isTooLong
    if (instances.length === 0 && !this.hasChanges) return
    this.#partitions = partitionsFor(await expectedHeapBytes(files), spareBytes)
    if (journaled.isTooLong) return
    // A single partition would need as much memory as the cache.
    const cache = new DiskCache(this.#partitions.length > 1 ? spareBytes : Infinity)
    core.memory.diskCache = cache
    for (const step of inSteps(restored(stored))) {
      for (const instance of step) cache.add(instance)
      if (step.length === STEP_SIZE && !(await this.#options.clock.sleep(0, signal))) return
    }
  }

  /** Merges the records into the plane. Stops early when `signal` aborts. */
  async merge(signal: AbortSignal): Promise<LoadTally> {
    const { plane, log } = this.#options
    const { memory } = plane.core
    const partitions = this.#partitions.length
    const cached = partitions === 0 ? [] : memory.diskCache?.instances
    memory.diskCache = undefined
    if (cached) await this.#load(cached, signal)
    else {
      log.info({ partitions }, 'reading the instances on disk again in parts, to save memory')
      for (const partition of this.#partitions) await this.#loadPartition(partition, signal)
    }
    return this.#tally
  }

  async #loadPartition(partition: LineFilter, signal: AbortSignal): Promise<void> {
    const stored = await readWarmStart({ ...this.#options, partition }, signal)
    if (!stored) return
    // The snapshot may have become unreadable since the first read.
    this.snapshot = stored.snapshot
    await this.#load(restored(stored), signal)
  }

  async #load(instances: Iterable<StoredInstance>, signal: AbortSignal): Promise<void> {
    const { plane, clock } = this.#options
    const downMs = Math.max(0, clock.wallMs() - this.#savedAtMs)
    for (const step of inSteps(instances)) {
      const { loaded, refused, leftOut } = plane.load(step, downMs)
      this.#tally.loaded += loaded
      this.#tally.refused += refused
      this.#tally.leftOut += leftOut
      if (!(await clock.sleep(0, signal))) return
    }
  }
}

/**
 * Yields the instances of the snapshot with their later changes, and then the instances that only
 * the journal has.
 */
function* restored({ instances, journaled }: StoredState): Iterable<StoredInstance> {
  for (const instance of instances) yield journaled.update(instance)
  yield* journaled.added()
}

function* inSteps(instances: Iterable<StoredInstance>): Iterable<readonly StoredInstance[]> {
  let step: StoredInstance[] = []
  for (const instance of instances) {
    step.push(instance)
    if (step.length < STEP_SIZE) continue
    yield step
    step = []
  }
  yield step
}
