/**
 * The clock that modules receive as an argument. Deadlines use monotonic time and are never sent to
 * another machine; wall time is for display and timestamps.
 *
 * @module
 */

export interface Clock {
  /** Whole epoch milliseconds. May jump. */
  wallMs(): number
  /** Milliseconds since an arbitrary start, with a fraction. Never goes back. */
  monotonicMs(): number
  /** Resolves true after `ms`, or false as soon as `signal` aborts. */
  sleep(ms: number, signal: AbortSignal): Promise<boolean>
  /**
   * Calls `act` once after `ms`. The returned function cancels the call. The process does not wait
   * for a `background` call before it exits. A `spare` call may be late while requests wait.
   */
  after(ms: number, act: () => void, kind?: 'background' | 'spare'): () => void
}

/** The longest delay of a Node.js timer. A timer with a longer delay fires immediately. */
export const TIMER_MAX_MS = 2 ** 31 - 1

export const systemClock: Clock = {
  wallMs: () => Date.now(),
  monotonicMs: () => performance.now(),
  after(ms, act, kind) {
    if (ms <= 0) {
      const immediate = setImmediate(act)
      return () => {
        clearImmediate(immediate)
      }
    }
    if (ms > TIMER_MAX_MS) return afterSeveralTimers(ms, act, kind)
    const timer = setTimeout(act, ms)
    if (kind === 'background') timer.unref()
    return () => {
      clearTimeout(timer)
    }
  },
  sleep: (ms, signal) => sleepOn(systemClock, ms, signal),
}

const afterSeveralTimers: Clock['after'] = (ms, act, kind) => {
  const waitForRest = (): void => {
    cancel = systemClock.after(ms - TIMER_MAX_MS, act, kind)
  }
  let cancel = systemClock.after(TIMER_MAX_MS, waitForRest, kind)
  return () => {
    cancel()
  }
}

/** Implements `Clock.sleep` with `after`, for the authors of clocks. */
export function sleepOn(
  clock: Pick<Clock, 'after'>,
  ms: number,
  signal: AbortSignal,
): Promise<boolean> {
  if (signal.aborted) return Promise.resolve(false)
  return new Promise((resolve) => {
    const onAbort = () => {
      cancel()
      resolve(false)
    }
    const cancel = clock.after(ms, () => {
      signal.removeEventListener('abort', onAbort)
      resolve(true)
    })
    signal.addEventListener('abort', onAbort, { once: true })
  })
}
