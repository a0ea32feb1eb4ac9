/**
 * Tracks the running calls of `withLock`, `lead` and `work` (the duties), which a client must hand
 * over before it closes.
 *
 * @module
 */

import { RegistryError } from '@rollcall/protocol'
import { LinkedSignal, type ClockAndLog } from '@rollcall/runtime'

const DEFAULT_GRACE_MS = 30_000

export interface DutyOptions {
  readonly signal?: AbortSignal | undefined
  /** How long a hand-over waits for this duty. */
  readonly graceMs?: number | undefined
}

interface Duty {
  readonly ended: Promise<unknown>
  readonly graceMs: number
}

export class Duties {
  readonly #parts: ClockAndLog
  #ending = new AbortController()
  readonly #running = new Set<Duty>()
  #isClosed = false

  constructor(parts: ClockAndLog) {
    this.#parts = parts
  }

  /** Runs `duty` with a signal that also aborts at a hand-over. */
  async run<T>(
    { signal, graceMs = DEFAULT_GRACE_MS }: DutyOptions,
    duty: (signal: AbortSignal) => Promise<T>,
  ): Promise<T> {
    using stop = new LinkedSignal(signal, this.#ending.signal)
    const running = { ended: duty(stop.signal), graceMs }
    this.#running.add(running)
    try {
      return await running.ended
    } finally {
      this.#running.delete(running)
    }
  }

  /**
   * Like `run`, for a duty that may last as long as the process. If a hand-over aborts the duty,
   * resolves to undefined instead of throwing.
   */
  async runUntilEnd<T>(
    options: DutyOptions,
    duty: (signal: AbortSignal) => Promise<T>,
  ): Promise<T | undefined> {
    const { signal: ending } = this.#ending
    try {
      return await this.run(options, duty)
    } catch (error) {
      const isAbort = error === ending.reason || (error as Error | null)?.name === 'AbortError'
      if (ending.aborted && isAbort) return undefined
      throw error
    }
  }

  /** Like `handOver`, and aborts all later duties too. */
  async close(): Promise<void> {
    this.#isClosed = true
    await this.handOver()
  }

  /** Aborts the running duties, and waits until each has stopped or its grace period is over. */
  async handOver(): Promise<void> {
    const message = this.#isClosed ? 'This client was closed.' : 'This process is about to exit.'
    const ending = this.#ending
    if (!this.#isClosed) this.#ending = new AbortController()
    ending.abort(new RegistryError('unavailable', message))
    await Promise.all([...this.#running].map((duty) => this.#awaitWithinGrace(duty)))
  }

  async #awaitWithinGrace(duty: Duty): Promise<void> {
    const { clock, log } = this.#parts
    const { ended, graceMs } = duty
    using late = new LinkedSignal()
    if (Number.isFinite(graceMs)) late.limit(clock, graceMs, new Error('The grace period is over.'))
    // The caller of `run` receives the error.
    await late.race(ended).catch(() => {})
    if (!late.signal.aborted || !this.#running.delete(duty)) return
    const reason = `The work still runs ${graceMs} ms after its signal has aborted. Other processes take over when its lease expires.`
    log.warn({ reason }, 'the work has not stopped')
  }
}
