/**
 * Splits long work into slices, so that heartbeats are answered in between.
 *
 * @module
 */

import type { Clock } from './clock.ts'

/** The length of a slice. */
export const SLICE_MS = 10
/** Once a slice has run this long, it has no room for a long step that cannot be split. */
const BEGUN_MS = 2
/** Steps between two readings of the clock. */
const STEPS_PER_LOOK = 64

type SliceClock = Pick<Clock, 'after' | 'monotonicMs'>

/** Splits long work into slices. The event loop runs other work in between. */
export class Slices {
  readonly #clock: SliceClock
  #startedMs: number
  #steps = 0

  constructor(clock: SliceClock) {
    this.#clock = clock
    this.#startedMs = clock.monotonicMs()
  }

  /** Call this after some steps. Returns true if it is time to `pause`. */
  isOver(steps = 1): boolean {
    this.#steps += steps
    if (this.#steps < STEPS_PER_LOOK) return false
    this.#steps = 0
    return this.#clock.monotonicMs() - this.#startedMs >= SLICE_MS
  }

  /**
   * Call this before a step that fills a slice by itself. Returns true if it is time to `pause`.
   */
  get isBegun(): boolean {
    return this.#clock.monotonicMs() - this.#startedMs >= BEGUN_MS
  }

  /** Continues in a turn of the event loop in which no other slice runs. */
  async pause(): Promise<void> {
    await new Promise<void>((resolve) => {
      inLine(this.#clock, resolve)
    })
    this.#startedMs = this.#clock.monotonicMs()
  }
}

/** Calls `act` for each item, in slices. */
export async function inSlices<T>(
  clock: SliceClock,
  items: Iterable<T>,
  act: (item: T) => void,
): Promise<void> {
  const slices = new Slices(clock)
  for (const item of items) {
    act(item)
    if (slices.isOver()) await slices.pause()
  }
}

type TurnClock = Pick<Clock, 'after'>

/** The queued calls of each clock. */
const lines = new WeakMap<TurnClock, (() => void)[]>()

/**
 * Queues `act` and runs one queued call per turn of the event loop. A single long task delays
 * heartbeats by an acceptable time; several in the same turn would delay them for too long.
 */
export function inLine(clock: TurnClock, act: () => void): void {
  const line = lines.get(clock) ?? []
  lines.set(clock, line)
  line.push(act)
  if (line.length === 1) callNext(clock, line)
}

/** Removes `act` from the queue only when it runs, so that later calls wait behind it. */
function callNext(clock: TurnClock, line: (() => void)[]): void {
  const call = (): void => {
    const act = line.shift()
    if (line.length > 0) callNext(clock, line)
    act?.()
  }
  clock.after(0, call, 'spare')
}
