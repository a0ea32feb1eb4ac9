/**
 * The checks of a node count for all its services. The record of each service has a copy of their
 * states, so its status is right in every protocol, and no list has to join two records.
 *
 * @module
 */

import { CONSUL_NODE_SERVICE } from '@rollcall/protocol'
import type { StoredDefinition } from '../catalog/index.ts'
import { checksOf, type CheckState, type InstancePlane } from '../instances/index.ts'
import { registrationIn } from './registration.ts'
import { nodeKeyOf } from './node-record.ts'

type Instances = Pick<InstancePlane, 'names' | 'revisionOf'>

const NONE: readonly CheckState[] = []

/** Returns the states of the node's checks, to be copied into the record of a service. */
export function checksOfNode(
  instances: Instances,
  { place, definition: { foreign = '' } }: StoredDefinition,
): readonly CheckState[] {
  const { env, service } = place
  const hasNodes = instances.revisionOf({ env, service: CONSUL_NODE_SERVICE }) !== undefined
  const own = hasNodes && service !== CONSUL_NODE_SERVICE ? registrationIn(foreign) : undefined
  const found = own && instances.names.instance(nodeKeyOf(place, own.node))
  // A node of another site is another machine.
  if (!found || found.homeZone !== undefined) return NONE
  const { persistence, foreign: fact } = found.record.content
  const { node = '', checks = [] } = registrationIn(fact) ?? {}
  return checksOf(persistence).flatMap(({ id: key, kind, note: output, since, ...shown }, at) => {
    const kept = checks.find(({ id }) => id === key)
    // Every service of an agent shows a passing `serfHealth` anyway.
    if (!kept && shown.status === 'passing') return []
    const { id: _id, removeAfterMs: _removeAfterMs, ...described } = kept ?? { id: key }
    const state = persistence?.checks?.[at]
    const status =
      state?.status === 'starting' && state.isLapsed !== true ? 'starting' : shown.status
    const ofNode = { node, kind, ...described }
    return { key, status, output, ...(since !== undefined && { sinceMs: since }), ofNode }
  })
}
