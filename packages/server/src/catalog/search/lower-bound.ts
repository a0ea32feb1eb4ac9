/**
 * Binary search over numbers and over strings. There are two functions because the JavaScript
 * engine optimises a function for one type; a shared function would be slow for both.
 *
 * @module
 */

/** Returns how many numbers of a sorted list are below a number. */
export function numbersBelow(sorted: readonly number[], value: number): number {
  let low = 0
  let high = sorted.length
  while (low < high) {
    const middle = (low + high) >> 1
    if ((sorted[middle] as number) < value) low = middle + 1
    else high = middle
  }
  return low
}

/** Returns how many texts of a sorted list are below a text. */
export function textsBelow(sorted: readonly string[], text: string): number {
  let low = 0
  let high = sorted.length
  while (low < high) {
    const middle = (low + high) >> 1
    if ((sorted[middle] as string) < text) low = middle + 1
    else high = middle
  }
  return low
}
