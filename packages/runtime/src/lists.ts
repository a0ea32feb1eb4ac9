/**
 * Sorts, searches and splits lists.
 *
 * @module
 */

/** Compares by UTF-16 code units, which is the same on every node, whatever its locale. */
export function compareText(left: string, right: string): number {
  if (left < right) return -1
  return left === right ? 0 : 1
}

/**
 * Counts the items from `from` that satisfy `holds`, by binary search. All of them must come before
 * those that do not.
 */
export function countOfFirst<T>(list: readonly T[], holds: (one: T) => boolean, from = 0): number {
  let low = from
  let high = list.length
  while (low < high) {
    const middle = (low + high) >> 1
    if (holds(list[middle] as T)) low = middle + 1
    else high = middle
  }
  return low - from
}

/** Yields the items in order, in lists of at most `size`. */
export function* chunksOf<T>(items: readonly T[], size: number): Generator<T[], void, undefined> {
  for (let at = 0; at < items.length; at += size) yield items.slice(at, at + size)
}

export interface BatchLimits {
  readonly itemsMax: number
  readonly maxBytes: number
}

/** Splits items in order into lists within the limits. An item above `maxBytes` has its own list. */
export function batchesOf<T>(
  items: readonly T[],
  { itemsMax, maxBytes }: BatchLimits,
  bytesOf: (item: T) => number,
): [T, ...T[]][] {
  const batches: [T, ...T[]][] = []
  let bytes = 0
  for (const item of items) {
    const more = bytesOf(item)
    const last = batches.at(-1)
    const fits = last !== undefined && last.length < itemsMax && bytes + more <= maxBytes
    if (fits) last.push(item)
    else batches.push([item])
    bytes = fits ? bytes + more : more
  }
  return batches
}
