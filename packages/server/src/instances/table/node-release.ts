import { DISCOVERY_SERVICE } from '@rollcall/protocol'
import type { PlaneCore } from '../plane-core.ts'

/** Whether a version belongs to a release before `0.MINOR.0`. */
export function isReleaseBefore(version: string, minor: number): boolean {
  return Number(/^0\.([1-9]\d*)\./.exec(version)?.[1]) < minor
}

/** Whether a node of this site runs a release before 0.8.0. Each node registers with its version. */
export function isOfEarlierRelease({ table, options }: PlaneCore, node: string): boolean {
  const { env, zone } = options
  const own = table.find({ env, zone, service: DISCOVERY_SERVICE, id: node })
  return isReleaseBefore(own?.record.content?.version ?? '', 8)
}
