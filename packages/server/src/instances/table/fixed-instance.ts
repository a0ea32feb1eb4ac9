import type { ShownInstance } from './entry.ts'

/**
 * Returns a copy of an instance's current state, for work that runs in time slices. The instance
 * itself may be removed while that work is paused.
 */
export function fixedInstance(shown: ShownInstance): ShownInstance {
  const { service, zone, id, record, revision, heldSinceMs, homeZone } = shown
  const fixed = { service, zone, id, record, revision, heldSinceMs }
  return homeZone ? { ...fixed, homeZone } : fixed
}
