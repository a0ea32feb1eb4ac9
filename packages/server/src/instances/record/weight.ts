/**
 * Pure functions for fractional weights. The fact `weight` is an integer, since most protocols and
 * all earlier releases expect that. The exact value is stored in the metadata.
 *
 * @module
 */

import { wholeWeight } from '@rollcall/protocol'

export const WEIGHT_KEY = 'rollcall.weight'

export interface WeightFacts {
  readonly weight: number
  readonly metadata: Readonly<Record<string, string>>
}

/**
 * Returns the exact weight from the metadata, or the integer weight if an earlier release has
 * changed that since.
 */
export function exactWeightOf({ weight, metadata }: WeightFacts): number {
  const exact = Number(metadata[WEIGHT_KEY] ?? weight)
  return exact > 0 && wholeWeight(exact) === weight ? exact : weight
}

/** Returns the two facts for an exact weight. */
export function weighted(exact: number, metadata: WeightFacts['metadata']): WeightFacts {
  const weight = wholeWeight(exact)
  if (weight !== exact) return { weight, metadata: { ...metadata, [WEIGHT_KEY]: String(exact) } }
  if (metadata[WEIGHT_KEY] === undefined) return { weight, metadata }
  const { [WEIGHT_KEY]: _earlier, ...others } = metadata
  return { weight, metadata: others }
}
