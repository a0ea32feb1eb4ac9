/**
 * A node of Consul is stored only if it has something apart from its services: checks, a machine to
 * follow, maintenance, or a registration of its own. It is then a persistent instance of
 * `infra.consul-node`. `docs/adr/0041-nodes-of-consul.md` has the reasons. Pure.
 *
 * @module
 */

import { CONSUL_NODE_SERVICE, escapeName, isName } from '@rollcall/protocol'
import type { InstanceKey } from '../../instances/index.ts'
import { digestOf } from '../../security/index.ts'
import { maintenanceOf } from './maintenance.ts'
import type { IndexedRegistration } from './registration-index.ts'
import { isNode, type Agent, type Registration } from './registration.ts'

/** What all registrations on one node repeat. */
export type NodeFields = Pick<
  Registration,
  'node' | 'nodeAddress' | 'nodeId' | 'nodeMeta' | 'nodeTagged'
>

export function nodeKeyOf(
  { env, zone }: Pick<InstanceKey, 'env' | 'zone'>,
  name: string,
): InstanceKey {
  const folded = name.toLowerCase()
  const escaped = escapeName(folded)
  const id = isName(escaped) ? escaped : digestOf(folded).slice(0, 32)
  return { env, zone, service: CONSUL_NODE_SERVICE, id }
}

export function nodeOfAgent({ name, address = name }: Agent): NodeFields {
  return { node: name, ...(address !== name && { nodeAddress: address }) }
}

/** Omits all other fields. A field that is not set is undefined, so the results can be compared. */
export function nodeFieldsOf(registration: NodeFields): NodeFields {
  const { node, nodeAddress, nodeId, nodeMeta, nodeTagged } = registration
  return { node, nodeAddress, nodeId, nodeMeta, nodeTagged }
}

/** The fields of the node follow the id, since their order is stored. */
export function withNode(registration: Registration, node: NodeFields): Registration {
  const fields = nodeFieldsOf(node)
  return Object.assign({ id: registration.id }, fields, registration, fields)
}

/** An agent takes over a node that `catalog/register` has created under its name. */
export function takenOver(registration: Registration, by: NodeFields): Registration {
  return withNode({ ...registration, via: undefined }, by)
}

/** Whether it is the stored node of an agent without checks, machine and maintenance, which can be removed. */
export function isNeedless({ registration, instance }: IndexedRegistration): boolean {
  const { via, checks, machine } = registration
  const isPlain = via === undefined && !checks && machine === undefined
  return isNode(registration) && isPlain && maintenanceOf(instance).length === 0
}
