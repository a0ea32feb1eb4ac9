/**
 * Words for messages.
 *
 * @module
 */

/** Returns `1 key` or `1500 keys`. */
export function countText(count: number, noun: string): string {
  return `${count} ${noun}${count === 1 ? '' : 's'}`
}

/** As `countText`, with separators in the number: `1,500 keys`. */
export function groupedCountText(count: number, noun: string): string {
  return `${count.toLocaleString('en-US')} ${noun}${count === 1 ? '' : 's'}`
}

export function capitalized(text: string): string {
  return text.charAt(0).toUpperCase() + text.slice(1)
}
