import { DISCOVERY_SERVICE } from '@rollcall/protocol'
import type { PlaneCore } from '../plane-core.ts'

/** Whether a node of this site runs a release before 0.8.0. Each node registers with its version. */
export function isOfEarlierRelease({ table, options }: PlaneCore, node: string): boolean {
  const { env, zone } = options
  const own = table.find({ env, zone, service: DISCOVERY_SERVICE, id: node })
  return /^0\.[1-7]\./.test(own?.record.content?.version ?? '')
}
