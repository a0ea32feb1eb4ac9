/**
 * Work that is usually short and sometimes long, such as encoding a service. It is a generator, and
 * its result is a promise only if one slice was not enough.
 *
 * @module
 */

import type { Clock } from './clock.ts'
import { Slices } from './slices.ts'

/**
 * Work that can be paused at each `yield`. The generator yields the number of steps since its last
 * yield, or a promise through `awaited`.
 */
export type Steps<T = void> = Generator<number | Promise<unknown>, T, unknown>
export type Later<T> = T | Promise<T>

/** Work with fewer steps never pauses, however slow the machine is. */
const AT_ONCE_STEPS = 1_024

/**
 * Runs the work. The first slice is short, since many requests may start their first slice in one
 * turn of the event loop.
 */
export function stepwise<T>(
  clock: Pick<Clock, 'after' | 'monotonicMs'>,
  steps: Steps<T>,
): Later<T> {
  const slices = new Slices(clock)
  for (let count = 0; ;) {
    const { done, value } = steps.next()
    if (done === true) return value
    if (typeof value !== 'number') return value.then((given) => goOn(steps, slices, given))
    count += value
    if (count > AT_ONCE_STEPS && slices.isBegun)
      return slices.pause().then(() => goOn(steps, slices))
  }
}

async function goOn<T>(steps: Steps<T>, slices: Slices, first?: unknown): Promise<T> {
  if (slices.isOver(AT_ONCE_STEPS)) await slices.pause()
  for (let given = first; ;) {
    const { done, value } = steps.next(given)
    if (done === true) return value
    given = typeof value === 'number' ? undefined : await value
    if (slices.isOver(typeof value === 'number' ? value : AT_ONCE_STEPS)) await slices.pause()
  }
}

/**
 * The equivalent of `await` inside `Steps`. If the promise rejects, the work is abandoned; no
 * exception is thrown inside the generator.
 */
export function* awaited<T>(result: Later<T>): Steps<T> {
  return result instanceof Promise ? ((yield result) as T) : result
}

/** Calls `use` with a result: at once, unless it is a promise. */
export function andThen<T, Next>(result: Later<T>, use: (result: T) => Later<Next>): Later<Next> {
  return result instanceof Promise ? result.then(use) : use(result)
}
