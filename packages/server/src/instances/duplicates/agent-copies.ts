/**
 * Finds the instances that an agent lists for a registered program, in other services than that of
 * the registration. These are not displaced, since their clients may know no other name.
 *
 * @module
 */

import { isAgentListener, statedMachine } from '@rollcall/protocol'
import type { Steps } from '@rollcall/runtime'
import type { PlaneCore } from '../plane-core.ts'
import type { Facts } from '../record/facts.ts'
import type { ShownInstance } from '../table/entry.ts'
import { sourceOf, type ReceivedFacts } from './address-evidence.ts'
import { PORT_SERVICE } from './auxiliary-ports.ts'
import { endpointsOf } from './endpoints.ts'

/** Behind a NAT or a proxy, all agents call from one address. */
const CALLERS_MAX = 8

/** Returns the listeners at the address of a registration, in any service of its env. */
export function* agentCopiesOf(core: PlaneCore, instance: ShownInstance): Steps<ShownInstance[]> {
  const { content } = instance.record
  const ids = isAgentListener(content) || instance.homeZone ? [] : listenerIdsOf(core, content)
  if (ids.length === 0) return []
  const isCopy = (other: ShownInstance): boolean =>
    isAgentListener(other.record.content) &&
    core.duplicates.index.matchOf(receivedOf(instance), receivedOf(other)) !== undefined
  const copies: ShownInstance[] = []
  for (const service of core.table.serviceArray()) {
    yield 1
    if (service.env !== instance.service.env || service.name === PORT_SERVICE) continue
    for (const id of ids) copies.push(...[...service.shown(service.withId(id))].filter(isCopy))
  }
  return copies
}

function receivedOf({ record: { content } }: ShownInstance): ReceivedFacts {
  return { facts: content, node: content.clientVersion.by.node }
}

/** Returns the ids that the agents of all machines in question would give to a program's ports. */
function listenerIdsOf({ agents, options }: PlaneCore, facts: Facts): string[] {
  const endpoints = endpointsOf(facts, options.foreignIpOf)
  const machines = [agents.ownAgentOn(statedMachine(facts) ?? facts.hostname)]
  for (const agent of agents.callingFrom(sourceOf(facts))) {
    if (machines.push(agent) > CALLERS_MAX) break
  }
  for (const { kind, host } of endpoints) {
    if (kind === 'name') machines.push(agents.ownAgentOn(host))
    else if (!agents.isShared(host)) machines.push(...agents.at(host))
  }
  const ids = machines.flatMap((agent) =>
    agent ? endpoints.map(({ port }) => `${agent.instance.id}:${port}`) : [],
  )
  return [...new Set(ids)]
}
