/**
 * The state of one probe: its names, its time limits, its faults, and what it has to clean up.
 *
 * @module
 */

import { randomBytes } from 'node:crypto'
import { hasCode, RegistryError, unlessBug, type ErrorCode } from '@rollcall/protocol'
import { LinkedSignal, within, type Clock } from '@rollcall/runtime'
import { ifAnswered } from '../../../errors.ts'
import { faultOf, type Fault, type FaultKind, type Place } from './faults.ts'

export interface ProbeRunOptions {
  readonly clock: Clock
  /** How long one request may take, and how long a write may need to reach the other nodes. */
  readonly stepMs: number
  readonly signal: AbortSignal
}

const STEPS_IN_ALL = 5
const CLEAN_UP_WITHIN_MS = 3_000
const ASK_AGAIN_MS = 100
const TTL_MIN_MS = 60_000

export class ProbeRun implements AsyncDisposable {
  readonly faults: Fault[] = []
  readonly clock: Clock
  readonly stepMs: number
  /** The ttl of the probe's data. It outlasts the probe, so that nothing needs a renewal. */
  readonly ttlMs: number
  readonly #stop: LinkedSignal
  readonly #cleanUps: (() => Promise<unknown>)[] = []

  /** Starts the time limit of the whole probe. */
  constructor({ clock, stepMs, signal }: ProbeRunOptions) {
    this.clock = clock
    this.stepMs = stepMs
    this.ttlMs = Math.max(TTL_MIN_MS, 2 * STEPS_IN_ALL * stepMs)
    this.#stop = new LinkedSignal(signal)
    const over = new RegistryError('unavailable', 'The time of the probe is over.')
    this.#stop.limit(clock, STEPS_IN_ALL * stepMs, over)
  }

  /** Returns a name that no other probe uses, and for which no cache has an answer. */
  newName(): string {
    return randomBytes(8).toString('hex')
  }

  /** Resolves to the result of a step, or records why it has failed and resolves to undefined. */
  async attempt<T>(at: Place, step: FaultKind, call: () => Promise<T>): Promise<T | undefined> {
    const { signal } = this.#stop
    try {
      signal.throwIfAborted()
      return await this.#stop.race(call())
    } catch (error) {
      if (signal.aborted) this.faults.push({ kind: 'unfinished', at, reason: 'a step is missing' })
      else this.faults.push({ at, ...faultOf(unlessBug(error), step) })
      return undefined
    }
  }

  /** Returns the monotonic time at which a step that starts now is over. */
  deadline(): number {
    return this.clock.monotonicMs() + this.stepMs
  }

  /** Repeats a call until `untilMs` while it fails with `code`, since a node may be slightly behind. */
  async retrying<T>(code: ErrorCode, untilMs: number, call: () => Promise<T>): Promise<T> {
    for (;;) {
      try {
        return await call()
      } catch (error) {
        if (!hasCode(error, code) || this.clock.monotonicMs() >= untilMs) throw error
        using pausing = new LinkedSignal(this.#stop.signal)
        if (!(await this.clock.sleep(ASK_AGAIN_MS, pausing.signal))) throw error
      }
    }
  }

  /** Adds a call that runs at the end, also after an interruption. */
  atEnd(cleanUp: () => Promise<unknown>): void {
    this.#cleanUps.push(cleanUp)
  }

  /** Cleans up. If that fails, the data expires. */
  async [Symbol.asyncDispose](): Promise<void> {
    this.#stop.release()
    const all = Promise.all(this.#cleanUps.map((cleanUp) => ifAnswered(cleanUp())))
    await within(all, { clock: this.clock, ms: CLEAN_UP_WITHIN_MS })
  }
}
