import type { Resource } from '@rollcall/protocol'

/** A machine in `pool`, at revision 1. */
export function resourceOf(
  id: string,
  properties: Resource['properties'] = {},
  more: Partial<Resource> = {},
): Resource {
  return { type: 'machine', ns: 'pool', revision: 1, id, properties, ...more }
}
