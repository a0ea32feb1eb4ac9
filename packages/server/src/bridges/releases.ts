/**
 * Detects nodes of earlier releases. Some new kinds of record are not written until the last node
 * of the cluster is upgraded.
 *
 * @module
 */

import { DISCOVERY_SERVICE } from '@rollcall/protocol'
import { isReleaseBefore, type InstancePlane } from '../instances/index.ts'

type Instances = Pick<InstancePlane, 'place' | 'snapshot'>

/** Whether a node of this zone runs a release before 0.4.0. */
export function hasEarlierRelease(instances: Instances): boolean {
  return hasReleaseBefore(instances, 4)
}

/** Whether a node of this zone runs a release before 0.7.0, which relies on etcd to expire leases. */
export function needsEtcdExpiry(instances: Instances): boolean {
  return hasReleaseBefore(instances, 7)
}

/** Whether a node of this zone runs a release before 0.8.0, which neither applies nor ends holds. */
export function lacksHolds(instances: Instances): boolean {
  return hasReleaseBefore(instances, 8)
}

/** Each node registers with its version. */
function hasReleaseBefore(instances: Instances, minor: number): boolean {
  const { own } = instances.snapshot({ env: instances.place.env, service: DISCOVERY_SERVICE })
  return [...own].some(({ record }) => isReleaseBefore(record.content.version, minor))
}
