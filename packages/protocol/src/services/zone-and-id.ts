import type { Instance } from './instance.ts'

/** Returns a key that identifies an instance within its service. Names contain no spaces. */
export function zoneAndIdOf({ zone, id }: Pick<Instance, 'zone' | 'id'>): string {
  return `${zone} ${id}`
}
