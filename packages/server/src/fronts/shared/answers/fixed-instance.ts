import type { ShownInstance } from '../../../operations/index.ts'

/** Returns the current state of an instance, for work in slices: the instance itself may end meanwhile. */
export function fixedInstance(shown: ShownInstance): ShownInstance {
  const { service, zone, id, record, revision, heldSinceMs, homeZone } = shown
  const fixed = { service, zone, id, record, revision, heldSinceMs }
  return homeZone ? { ...fixed, homeZone } : fixed
}
