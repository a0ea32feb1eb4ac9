/**
 * Detects nodes of earlier releases. Some new kinds of record are not written until the last node
 * of the cluster is upgraded.
 *
 * @module
 */

import { DISCOVERY_SERVICE } from '@rollcall/protocol'
import type { InstancePlane } from '../instances/index.ts'

const EARLIER = /^0\.[1-3]\./

/** Whether a node of this zone runs a release before 0.4.0. Each node registers with its version. */
export function hasEarlierRelease(instances: Pick<InstancePlane, 'place' | 'snapshot'>): boolean {
  const { own } = instances.snapshot({ env: instances.place.env, service: DISCOVERY_SERVICE })
  return [...own].some(({ record }) => EARLIER.test(record.content.version))
}
