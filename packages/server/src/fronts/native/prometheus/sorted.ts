/**
 * Sorts long lists in slices.
 *
 * @module
 */

import { compareText, type Slices } from '@rollcall/runtime'

/** Sorting these takes about two milliseconds. */
const RUN_MAX = 2_048

/** A merge sort by id and zone. */
export async function sorted<T extends Place>(items: readonly T[], slices: Slices): Promise<T[]> {
  if (items.length <= RUN_MAX) {
    if (slices.isOver(items.length)) await slices.pause()
    return items.toSorted(compare)
  }
  const left = await sorted(items.slice(0, items.length >> 1), slices)
  const right = await sorted(items.slice(left.length), slices)
  const merged: T[] = []
  let taken = 0
  for (const item of left) {
    for (let next = right[taken]; next && compare(next, item) < 0; next = right[(taken += 1)]) {
      merged.push(next)
    }
    merged.push(item)
    if (slices.isOver()) await slices.pause()
  }
  return merged.concat(right.slice(taken))
}

interface Place {
  readonly id: string
  readonly zone: string
}

function compare(left: Place, right: Place): number {
  return compareText(left.id, right.id) || compareText(left.zone, right.zone)
}
