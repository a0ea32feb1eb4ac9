/**
 * Seeded choices.
 *
 * @module
 */

import { sample, seededRandom, type Random } from '@rollcall/runtime'

/** Returns a source of its own, whose use does not change the later numbers of `random`. */
export function branchOf(random: Random): Random {
  return seededRandom(Math.floor(random() * 2 ** 32))
}

export function oneOf<T>(items: readonly T[], random: Random): T {
  const item = items[Math.floor(random() * items.length)]
  if (item === undefined) throw new Error('There is nothing to choose from.')
  return item
}

export function shuffled<T>(items: readonly T[], random: Random): T[] {
  return sample(items, items.length, random)
}
