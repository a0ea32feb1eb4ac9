/**
 * Helpers for the stored form of a Consul node. A node is stored only if it has something besides
 * its services: checks, a machine to follow, maintenance, or a registration of its own. It is then
 * a persistent instance of `infra.consul-node`. `docs/adr/0041-nodes-of-consul.md` has the reasons.
 * Pure.
 *
 * @module
 */

import { CONSUL_NODE_SERVICE, escapeName, isName } from '@rollcall/protocol'
import type { InstanceKey } from '../instances/index.ts'
import { digestOf } from '../security/index.ts'
import { maintenanceOf } from './maintenance.ts'
import type { IndexedRegistration } from './registration-index.ts'
import { isNode, type Agent, type Registration } from './registration.ts'

/** The fields of a node, which every registration on that node repeats. */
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

/**
 * Picks the fields of the node. A field that is not set is present as undefined, so that results
 * can be compared.
 */
export function nodeFieldsOf(registration: NodeFields): NodeFields {
  const { node, nodeAddress, nodeId, nodeMeta, nodeTagged } = registration
  return { node, nodeAddress, nodeId, nodeMeta, nodeTagged }
}

/**
 * Sets the node fields of a registration. They are placed directly after the id, because the order
 * of the fields is stored.
 */
export function withNode(registration: Registration, node: NodeFields): Registration {
  const fields = nodeFieldsOf(node)
  return Object.assign({ id: registration.id }, fields, registration, fields)
}

/**
 * Returns the registration after an agent has taken over a node that `catalog/register` created
 * under the agent's name.
 */
export function takenOver(registration: Registration, by: NodeFields): Registration {
  return withNode({ ...registration, via: undefined }, by)
}

/**
 * Whether the registration is the stored node of an agent and has no checks, machine or
 * maintenance. Such a node can be removed.
 */
export function isNeedless({ registration, instance }: IndexedRegistration): boolean {
  const { via, checks, machine } = registration
  const isPlain = via === undefined && !checks && machine === undefined
  return isNode(registration) && isPlain && maintenanceOf(instance).length === 0
}
