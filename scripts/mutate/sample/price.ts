/**
 * The subject of `mutate.long.test.ts`. Its own tests miss one boundary and one function on purpose.
 *
 * @module
 */

const UNIT = 'EUR'

export function priceOf(pieces: number): string {
  let price = 0
  for (let piece = 0; piece < pieces; piece++) price += 2
  return `${pieces > 10 ? price - 1 : price} ${UNIT}`
}

/** @public */
export const isFree = (): boolean => false
