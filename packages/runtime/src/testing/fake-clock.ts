/**
 * A clock that tests advance.
 *
 * @module
 */

import { sleepOn, type Clock } from '../clock.ts'

interface Alarm {
  readonly atMs: number
  readonly order: number
  readonly act: () => void
  readonly isBackground: boolean
}

/** Runs due calls in order of their time, then of their creation. */
export class FakeClock implements Clock {
  #nowMs = 0
  #wallOffsetMs: number
  #asked = 0
  #alarms: Alarm[] = []

  constructor(wallStartMs = 1_700_000_000_000) {
    this.#wallOffsetMs = wallStartMs
  }

  /** Number of pending `after` and `sleep` calls; on a real clock they keep the process alive. */
  get pending(): number {
    return this.#alarms.filter(({ isBackground }) => !isBackground).length
  }

  wallMs(): number {
    return Math.floor(this.#nowMs + this.#wallOffsetMs)
  }

  monotonicMs(): number {
    return this.#nowMs
  }

  sleep(ms: number, signal: AbortSignal): Promise<boolean> {
    return sleepOn(this, ms, signal)
  }

  after(ms: number, act: () => void, kind?: 'background' | 'spare'): () => void {
    const atMs = this.#nowMs + Math.max(0, ms)
    const alarm = { atMs, order: this.#asked, act, isBackground: kind === 'background' }
    this.#asked += 1
    this.#alarms.push(alarm)
    return () => {
      this.#alarms = this.#alarms.filter((other) => other !== alarm)
    }
  }

  /** Changes only the wall time, as an operator or NTP does. */
  bendWall(ms: number): void {
    this.#wallOffsetMs += ms
  }

  /** Advances the time and runs due calls, letting promises settle after each. */
  async advance(ms: number): Promise<void> {
    const untilMs = this.#nowMs + ms
    for (let alarm = this.#next(untilMs); alarm; alarm = this.#next(untilMs)) {
      this.#run(alarm)
      await settle()
    }
    this.#nowMs = untilMs
    await settle()
  }

  /** Like `advance`, for code without promises. */
  advanceNow(ms: number): void {
    const untilMs = this.#nowMs + ms
    for (let alarm = this.#next(untilMs); alarm; alarm = this.#next(untilMs)) this.#run(alarm)
    this.#nowMs = untilMs
  }

  /** Advances the time without running anything, like a suspended process. Due calls run late. */
  stall(ms: number): void {
    this.#nowMs += ms
  }

  #run(alarm: Alarm): void {
    this.#alarms = this.#alarms.filter((other) => other !== alarm)
    this.#nowMs = Math.max(this.#nowMs, alarm.atMs)
    alarm.act()
  }

  #next(untilMs: number): Alarm | undefined {
    let first: Alarm | undefined
    for (const alarm of this.#alarms) {
      if (alarm.atMs > untilMs) continue
      if (
        !first ||
        alarm.atMs < first.atMs ||
        (alarm.atMs === first.atMs && alarm.order < first.order)
      ) {
        first = alarm
      }
    }
    return first
  }
}

/** Waits for a macrotask, before which all promise chains run. */
function settle(): Promise<void> {
  return new Promise((resolve) => {
    setImmediate(resolve)
  })
}
