import type { Steps } from '@rollcall/runtime'

/** Shorter runs are sorted in one step. */
const RUN_LENGTH = 512

/**
 * Sorts in steps that can pause. It is a merge sort, since the built-in array sort cannot pause.
 */
export function* sorted<Item extends object>(
  items: readonly Item[],
  compare: (a: Item, b: Item) => number,
): Steps<Item[]> {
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
