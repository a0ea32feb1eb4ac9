/**
 * Work that is usually short and sometimes long, such as encoding a service. It is a generator, and
 * its result is a promise only if one slice was not enough.
 *
 * @module
 */

import type { Clock } from './clock.ts'
import { Slices } from './slices.ts'

/** Yields the number of steps since the last yield, or a promise through `awaited`. Each yield may pause. */
export type Steps<T> = Generator<number | Promise<unknown>, T, unknown>

/** Runs the work in slices, the first one at once. */
export function stepwise<T>(
  clock: Pick<Clock, 'after' | 'monotonicMs'>,
  steps: Steps<T>,
): T | Promise<T> {
  const slices = new Slices(clock)
  const resume = (given?: unknown): T | Promise<T> => {
    for (let step = steps.next(given); ; step = steps.next()) {
      if (step.done === true) return step.value
      if (typeof step.value !== 'number') return step.value.then(resumeSoon)
      if (slices.isOver(step.value)) return resumeLater()
    }
  }
  const resumeLater = (given?: unknown): Promise<T> => slices.pause().then(() => resume(given))
  const resumeSoon = (given: unknown): T | Promise<T> =>
    slices.isBegun ? resumeLater(given) : resume(given)
  return resume()
}

/** The `await` of `Steps`. A rejection ends the work, without an exception in its generator. */
export function* awaited<T>(result: T | Promise<T>): Steps<T> {
  return result instanceof Promise ? ((yield result) as T) : result
}

/** Calls `use` with a result: at once, unless it is a promise. */
export function andThen<T, Next>(
  result: T | Promise<T>,
  use: (result: T) => Next | Promise<Next>,
): Next | Promise<Next> {
  return result instanceof Promise ? result.then(use) : use(result)
}
