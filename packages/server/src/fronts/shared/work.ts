/**
 * Work whose size is not known in advance. It is written once, as a generator. Little work returns its
 * result at once, and long work continues in slices.
 *
 * @module
 */

import { Slices, type Clock } from '@rollcall/runtime'

/** Yields the number of steps that it has made, or a promise to wait for. */
export type Work<Result = void> = Generator<number | Promise<void>, Result, void>
export type Later<Result> = Result | Promise<Result>

/** Work with fewer steps never pauses, however slow the machine is. */
const AT_ONCE_STEPS = 1_024
/** Shorter runs are sorted in one step. */
const RUN_LENGTH = 512

/** The first slice is short, since many requests may begin theirs in one turn of the event loop. */
export function run<Result>(clock: Clock, work: Work<Result>): Later<Result> {
  const slices = new Slices(clock)
  for (let steps = 0; ;) {
    const { done, value } = work.next()
    if (done === true) return value
    if (typeof value !== 'number') return value.then(() => goOn(work, slices))
    steps += value
    if (steps > AT_ONCE_STEPS && slices.isBegun) return goOn(work, slices)
  }
}

async function goOn<Result>(work: Work<Result>, slices: Slices): Promise<Result> {
  await slices.pause()
  for (;;) {
    const { done, value } = work.next()
    if (done === true) return value
    if (typeof value !== 'number') await value
    else if (slices.isOver(value)) await slices.pause()
  }
}

/** Like `then`, but at once for a value that is no promise. */
export function andThen<Value, Result>(
  value: Later<Value>,
  use: (value: Value) => Later<Result>,
): Later<Result> {
  return value instanceof Promise ? value.then(use) : use(value)
}

/** A merge sort, since the sort of arrays cannot pause. */
export function* sorted<Item extends object>(
  items: readonly Item[],
  compare: (a: Item, b: Item) => number,
): Work<Item[]> {
  if (items.length <= RUN_LENGTH) {
    yield items.length
    return items.toSorted(compare)
  }
  const left = yield* sorted(items.slice(0, items.length >>> 1), compare)
  const right = yield* sorted(items.slice(left.length), compare)
  const all: Item[] = []
  let at = 0
  for (const item of left) {
    for (let next = right[at]; next && compare(next, item) < 0; next = right[(at += 1)]) {
      if (all.push(next) % RUN_LENGTH === 0) yield RUN_LENGTH
    }
    if (all.push(item) % RUN_LENGTH === 0) yield RUN_LENGTH
  }
  return all.concat(right.slice(at))
}
