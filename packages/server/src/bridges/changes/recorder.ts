/**
 * Follows both planes, and fills the journal. No request waits for the file.
 *
 * @module
 */

import {
  isSystemError,
  stepwise,
  withoutRepeats,
  type Actor,
  type Clock,
  type Logger,
  type Steps,
} from '@rollcall/runtime'
import type { AppliedWrite, Catalog } from '../../catalog/index.ts'
import type { InstancePlane, Transition } from '../../instances/index.ts'
import { eventsOfInstance, eventsOfWrite } from './events.ts'
import { JournalFile, type Interruption } from './journal-file.ts'
import { Journal, type JournalLimits } from './journal.ts'

export interface RecorderOptions {
  readonly instances: Pick<InstancePlane, 'onTransition' | 'gapToPeers'>
  readonly catalog: Pick<Catalog, 'onWrite' | 'kv' | 'readNow'>
  /** The data folder. Without it, the journal is only in memory. */
  readonly folder?: string
  readonly limits: JournalLimits
  readonly clock: Clock
  readonly log: Logger
}

type Pending = readonly [atMs: number, change: Transition | AppliedWrite]

const EVERY_MS = 250
/** The time between two saves grows with the changed records, most of which would change again. */
const SAVE_AFTER_MS = { min: 2_000, max: 10_000, eachRecord: 10 }
const TRIM_EVERY_MS = 60_000
/** Batches cost less CPU time. They are small, since a transition holds the replaced record. */
const BATCH = 64
/** If more changes arrive while the file is being read, they are lost, and the journal says so. */
const PENDING_MAX = 20_000
const INTERRUPTIONS_MAX = 20
/** A node that is stalled or cut off for this long may miss changes that are undone meanwhile. */
const ABSENCE_MIN_MS = 10_000

export class ChangeRecorder implements Actor {
  readonly journal: Journal
  readonly startedAtMs: number
  /** The oldest first. */
  interruptions: readonly Interruption[] = []
  readonly #options: RecorderOptions
  readonly #file: JournalFile | undefined
  readonly #log: Logger
  readonly #pending: Pending[] = []
  #isLoaded = false
  #work: Promise<void> = Promise.resolve()
  #trimmedAtMs = -Infinity
  /** The time of the last write that the catalog has reported. */
  #heardAtMs: number
  /** The last time, by the monotonic clock, at which the node was running and connected. */
  #presentAtMs: number
  #savedInterruptions: readonly Interruption[] = this.interruptions

  constructor(options: RecorderOptions) {
    const { folder, clock, limits, log } = options
    this.#options = options
    this.#heardAtMs = this.#nowMs()
    this.startedAtMs = this.#heardAtMs
    this.#presentAtMs = clock.monotonicMs()
    this.journal = new Journal(limits, this.#heardAtMs)
    this.#file = folder === undefined ? undefined : new JournalFile(folder, clock)
    this.#log = withoutRepeats(log, clock)
  }

  get heldBytes(): number {
    return this.journal.heldBytes + this.journal.openBytes
  }

  /** Start it after the node has loaded its instances, so that they do not count as changes. */
  async run(signal: AbortSignal): Promise<void> {
    const { instances, catalog, clock } = this.#options
    const startMs = this.#nowMs()
    this.#heardAtMs = startMs
    this.#presentAtMs = clock.monotonicMs()
    this.#missUntil(startMs)
    const stops = [
      instances.onTransition((transition) => this.#queue(transition)),
      catalog.onWrite((write) => {
        this.#heardAtMs = this.#nowMs()
        this.#queue(write)
      }),
      catalog.kv.onRestart((cause) => {
        this.#interrupt({ cause, fromMs: this.#heardAtMs, toMs: this.#nowMs() })
      }),
    ]
    try {
      this.#work = this.#work.then(() => this.#load(startMs))
      await this.#work
      let savedAtMs = clock.monotonicMs()
      while (await clock.sleep(EVERY_MS, signal)) {
        await this.catchUp()
        const isSaved =
          this.journal.unsaved.size === 0 && this.#savedInterruptions === this.interruptions
        if (isSaved || clock.monotonicMs() - savedAtMs < saveAfterMs(this.journal)) continue
        await this.#save()
        savedAtMs = clock.monotonicMs()
      }
    } finally {
      for (const stop of stops) stop()
    }
    await this.catchUp()
    await this.#save()
  }

  /** Resolves when the journal has all changes up to now. */
  catchUp(): Promise<void> {
    this.#work = this.#work.then(() => stepwise(this.#options.clock, this.#settle()))
    return this.#work
  }

  *#settle(): Steps {
    this.#record()
    const nowMs = this.#options.clock.monotonicMs()
    this.#noteAbsence(nowMs)
    if (!this.journal.isFull && nowMs - this.#trimmedAtMs < TRIM_EVERY_MS) return
    this.#trimmedAtMs = nowMs
    yield* this.journal.trim(this.#nowMs())
  }

  /** Records an absence when it ends. Until then, each answer says that the node is cut off. */
  #noteAbsence(nowMs: number): void {
    const { instances, catalog } = this.#options
    if (instances.gapToPeers === 'isolated' || catalog.readNow()?.staleMs !== undefined) return
    const absentMs = Math.ceil(nowMs - this.#presentAtMs)
    this.#presentAtMs = nowMs
    const toMs = this.#nowMs()
    if (absentMs >= ABSENCE_MIN_MS)
      this.#interrupt({ cause: 'absent', fromMs: toMs - absentMs, toMs })
  }

  #queue(change: Transition | AppliedWrite): void {
    const nowMs = this.#nowMs()
    if (this.#pending.length < PENDING_MAX) this.#pending.push([nowMs, change])
    else this.#missUntil(nowMs)
    if (this.#isLoaded && this.#pending.length >= BATCH) this.#record()
  }

  #record(): void {
    for (const [atMs, change] of this.#pending.splice(0)) {
      const events = 'kind' in change ? eventsOfWrite(change, atMs) : eventsOfInstance(change)
      for (const event of events) this.journal.add(event, atMs)
    }
  }

  #missUntil(atMs: number): void {
    Object.assign(this.journal.completeSince, { instances: atMs, keys: atMs, leases: atMs })
  }

  /** If there are too many, the two oldest become one, which also covers the time between them. */
  #interrupt(interruption: Interruption): void {
    const all = [...this.interruptions, interruption]
    const [first, second, ...rest] = all
    const isFull = first && second && all.length > INTERRUPTIONS_MAX
    this.interruptions = isFull
      ? [{ ...second, cause: 'stopped', fromMs: first.fromMs }, ...rest]
      : all
  }

  async #load(startMs: number): Promise<void> {
    const state = await this.#file?.read(this.journal).catch((error) => this.#warn(error))
    this.#isLoaded = true
    if (!state) return
    if (this.#pending.length < PENDING_MAX)
      Object.assign(this.journal.completeSince, state.completeSince)
    this.interruptions = [...state.interruptions, ...this.interruptions]
    this.#interrupt({ cause: 'stopped', fromMs: state.savedAtMs, toMs: startMs })
  }

  async #save(): Promise<void> {
    const { journal, interruptions } = this
    const savedAtMs = this.#pending[0]?.[0] ?? this.#nowMs()
    const state = {
      savedAtMs,
      completeSince: journal.completeSince,
      interruptions: [...interruptions],
    }
    this.#savedInterruptions = interruptions
    if (this.#file) await this.#file.write(journal, state).catch((error) => this.#warn(error))
    else journal.unsaved.clear()
  }

  #warn(error: unknown): undefined {
    if (!isSystemError(error)) throw error
    this.#log.warn({ reason: error.message }, 'cannot use the file of the list of changes')
    return undefined
  }

  #nowMs(): number {
    return Math.floor(this.#options.clock.wallMs())
  }
}

function saveAfterMs({ unsaved }: Journal): number {
  const { min, max, eachRecord } = SAVE_AFTER_MS
  return Math.max(min, Math.min(max, eachRecord * unsaved.size))
}
