/**
 * Follows both planes, and fills the journal. No request waits for the journal: a change only queues
 * its events, and the queue is processed in slices.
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
import type { Catalog } from '../../catalog/index.ts'
import type { InstancePlane } from '../../instances/index.ts'
import { eventsOfInstance, eventsOfWrite, type ChangeEvent } from './events.ts'
import { JournalFile, type Interruption } from './journal-file.ts'
import { Journal, type JournalLimits } from './journal.ts'

export interface RecorderOptions {
  readonly instances: Pick<InstancePlane, 'onTransition'>
  readonly catalog: Pick<Catalog, 'onWrite' | 'kv'>
  /** The data folder. Without it, the journal is only in memory. */
  readonly folder?: string
  readonly limits: JournalLimits
  readonly clock: Clock
  readonly log: Logger
}

/** A queued transition would keep the replaced record of its instance in memory, so events are queued. */
type Pending = readonly [atMs: number, event: ChangeEvent]

const EVERY_MS = 250
const SAVE_EVERY_MS = 2_000
const TRIM_EVERY_MS = 60_000
/** Beyond this many waiting events, further ones are lost, and the journal says so. */
const PENDING_MAX = 200_000
const PENDING_BYTES = 250
const STEPS_PER_EVENT = 16
const INTERRUPTIONS_MAX = 20

export class ChangeRecorder implements Actor {
  readonly journal: Journal
  /** The oldest first. */
  interruptions: Interruption[] = []
  readonly #options: RecorderOptions
  readonly #file: JournalFile | undefined
  readonly #log: Logger
  #pending: Pending[] = []
  #work: Promise<void> = Promise.resolve()
  #trimmedAtMs = -Infinity
  /** The time of the last write that the catalog has reported. */
  #heardAtMs: number

  constructor(options: RecorderOptions) {
    const { folder, clock, limits, log } = options
    this.#options = options
    this.#heardAtMs = this.#nowMs()
    this.journal = new Journal(limits, this.#heardAtMs)
    this.#file = folder === undefined ? undefined : new JournalFile(folder, clock)
    this.#log = withoutRepeats(log, clock)
  }

  get heldBytes(): number {
    return this.journal.heldBytes + this.#pending.length * PENDING_BYTES
  }

  /** Start it when the node has loaded its instances, which are no changes. */
  async run(signal: AbortSignal): Promise<void> {
    const { instances, catalog, clock } = this.#options
    const startMs = this.#nowMs()
    this.#heardAtMs = startMs
    this.#missUntil(startMs)
    const stops = [
      instances.onTransition((transition) => this.#queue(eventsOfInstance(transition))),
      catalog.onWrite((write) => {
        this.#heardAtMs = this.#nowMs()
        this.#queue(eventsOfWrite(write, this.#heardAtMs))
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
        if (this.journal.unsaved.size === 0 || clock.monotonicMs() - savedAtMs < SAVE_EVERY_MS)
          continue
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
    this.#work = this.#work.then(() => stepwise(this.#options.clock, this.#process()))
    return this.#work
  }

  *#process(): Steps {
    const { journal } = this
    const pending = this.#pending
    this.#pending = []
    for (const [atMs, event] of pending) {
      journal.add(event, atMs)
      yield STEPS_PER_EVENT
      if (journal.isFull) yield* journal.trim(atMs)
    }
    const nowMs = this.#options.clock.monotonicMs()
    if (nowMs - this.#trimmedAtMs < TRIM_EVERY_MS) return
    this.#trimmedAtMs = nowMs
    yield* journal.trim(this.#nowMs())
  }

  #queue(events: readonly ChangeEvent[]): void {
    const nowMs = this.#nowMs()
    if (this.#pending.length >= PENDING_MAX) this.#missUntil(nowMs)
    else for (const event of events) this.#pending.push([nowMs, event])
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
    if (state) {
      Object.assign(this.journal.completeSince, state.completeSince)
      this.interruptions.unshift(...state.interruptions)
      this.#interrupt({ cause: 'stopped', fromMs: state.savedAtMs, toMs: startMs })
    }
  }

  async #save(): Promise<void> {
    const { journal, interruptions } = this
    const savedAtMs = this.#pending[0]?.[0] ?? this.#nowMs()
    const state = { savedAtMs, completeSince: journal.completeSince, interruptions }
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
