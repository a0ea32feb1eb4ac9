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
import type { Indexed } from './registration-index.ts'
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

/** Omits all other fields, and those that are undefined. */
export function nodeFieldsOf(
  registration: Pick<NodeFields, 'node'> & {
    [Name in keyof NodeFields]?: NodeFields[Name] | undefined
  },
): NodeFields {
  const { node, nodeAddress, nodeId, nodeMeta, nodeTagged } = registration
  return {
    node,
    ...(nodeAddress !== undefined && { nodeAddress }),
    ...(nodeId !== undefined && { nodeId }),
    ...(nodeMeta && { nodeMeta }),
    ...(nodeTagged && { nodeTagged }),
  }
}

export function withNode(registration: Registration, fields: NodeFields): Registration {
  const { id, node: _node, nodeAddress: _at, nodeId: _id, ...rest } = registration
  const { nodeMeta: _meta, nodeTagged: _tagged, ...others } = rest
  return { id, ...nodeFieldsOf(fields), ...others }
}

/** An agent takes over a node that `catalog/register` has created under its name. */
export function takenOver(
  { via: _via, ...registration }: Registration,
  by: NodeFields,
): Registration {
  return withNode(registration, by)
}

/** Whether it is the stored node of an agent without checks, machine and maintenance, which can be removed. */
export function isNeedless({ registration, instance }: Indexed): boolean {
  const { via, checks, machine } = registration
  const isPlain = via === undefined && !checks && machine === undefined
  return isNode(registration) && isPlain && maintenanceOf(instance).length === 0
}
