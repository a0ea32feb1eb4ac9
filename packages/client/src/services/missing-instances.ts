/**
 * Adds the instances that an incomplete list lacks.
 *
 * @module
 */

import type { Instance } from '@rollcall/protocol'

/** Identifies an instance within its service. */
export function placeOf({ zone, id }: Pick<Instance, 'zone' | 'id'>): string {
  return `${zone} ${id}`
}

/** Returns `received` itself when it contains all known instances. */
export function withMissing(received: Instance[], known: Iterable<Instance>): Instance[] {
  const places = new Set(received.map(placeOf))
  const missing = [...known].filter((instance) => !places.has(placeOf(instance)))
  return missing.length === 0 ? received : [...received, ...missing]
}
