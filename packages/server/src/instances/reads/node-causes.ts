/**
 * What an explanation says about causes in the registry itself. A node sees only the requests that
 * it has accepted, so a missing instance is no evidence of a fault of its client.
 *
 * @module
 */

import { DISCOVERY_SERVICE } from '@rollcall/protocol'
import type { PlaneCore } from '../plane-core.ts'
import type { ServiceKey } from '../record/instance-key.ts'

/** Limits the nodes that are named for each env. */
const NAMED_MAX = 3

/** Returns a sentence, after a space, if this node has no room for another instance. */
export function fullText({ liveCount, options }: PlaneCore): string {
  const { instancesMax } = options.limits
  if (liveCount < instancesMax) return ''
  return ` This node has reached its limits.instancesMax of ${instancesMax}, so it refuses new instances, and may lack instances that other nodes list. Raise that limit.`
}

/**
 * Returns sentences, each after a space, if the nodes of this site have different default envs.
 * Each node lists itself in its default env, and `among` limits the envs that the reader may see.
 */
export function defaultEnvsText(
  core: PlaneCore,
  among: (key: ServiceKey) => boolean = () => true,
): string {
  const nodesByEnv = new Map<string, string[]>()
  for (const [node, env] of defaultEnvsOf(core)) {
    if (!among({ env, service: DISCOVERY_SERVICE })) continue
    nodesByEnv.set(env, [...(nodesByEnv.get(env) ?? []), node])
  }
  if (nodesByEnv.size < 2) return ''
  const envs = [...nodesByEnv].map(([env, nodes]) => `"${env}" on ${nodesText(nodes)}`).sort()
  return ` The nodes have different default envs (${envs.join('; ')}), so a client that names no env uses the env of the node that it reaches. Give all nodes the same --env.`
}

/** A node that has restarted with another env may still be listed in the old env, too. */
function defaultEnvsOf({ table, options }: PlaneCore): Map<string, string> {
  const records = [...table.named(DISCOVERY_SERVICE)].flatMap((service) =>
    [...service.shown(service.entries())]
      .filter(({ zone }) => zone === options.zone)
      .map(({ id, record }) => ({ id, env: service.env, at: record.life.lifeVersion.at })),
  )
  return new Map(records.sort((left, right) => left.at - right.at).map(({ id, env }) => [id, env]))
}

function nodesText(nodes: readonly string[]): string {
  const named = nodes.toSorted().slice(0, NAMED_MAX)
  const more = nodes.length - named.length
  return named.join(', ') + (more > 0 ? ` and ${more} more` : '')
}
