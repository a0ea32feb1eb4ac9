/**
 * Instances that move between clusters. The address identifies an instance, so a registration in a new
 * cluster replaces the registration in the old cluster. A client that then deregisters from the old
 * cluster must not lose its new registration, so the instance remembers which cluster it has left.
 *
 * @module
 */

import { protocolOf, type InstanceRef, type Operations } from '../../../operations/index.ts'
import { keptOf } from './host.ts'
import { DEFAULT_CLUSTER, type Kept } from './instance.ts'

/** Returns the cluster that the instance will have left once it is registered in `cluster`, if any. */
export function previousClusterAfter(
  operations: Operations,
  ref: InstanceRef,
  cluster: string,
): string | undefined {
  const kept = keptAt(operations, ref)
  if (!kept) return undefined
  const current = kept.cluster ?? DEFAULT_CLUSTER
  return current === cluster ? kept.previousCluster : current
}

/** Returns whether the last move of the instance took it out of this cluster. */
export function hasLeft(operations: Operations, ref: InstanceRef, cluster: string): boolean {
  return keptAt(operations, ref)?.previousCluster === cluster
}

/**
 * Returns the stored Nacos fields of an instance; undefined unless a Nacos client has registered
 * the instance at this node's site.
 */
function keptAt({ instances }: Operations, ref: InstanceRef): Kept | undefined {
  const found = instances.names.instance(ref)
  if (!found || found.homeZone) return undefined
  // The search also finds other spellings of a name, which are different services in Nacos.
  if (found.service.name !== ref.service) return undefined
  const { content } = found.record
  return protocolOf(content) === 'nacos' ? keptOf(content.foreign) : undefined
}
