/**
 * Describes the nodes that have answered nobody. This is the only rule that advises to remove a node.
 *
 * @module
 */

import type { Cause } from './cause.ts'
import type { ClusterFacts } from './cluster-facts.ts'
import { failuresText } from './link-text.ts'
import { listed, sortedSet, withVerb } from './phrases.ts'

export function silentNodeCauses(facts: ClusterFacts): Cause[] {
  const silent = facts.nodes.filter((id) => !facts.running.includes(id))
  const stopped = silent.filter((id) =>
    facts.sightings.some((one) => one.id === id && one.state === 'stopped'),
  )
  const unreached = silent.filter((id) => !stopped.includes(id))
  const causeOf = (ids: readonly string[], text: string): Cause => ({
    check: 'peers',
    affects: ids.some((id) => facts.voters.includes(id)) ? ['etcd'] : [],
    message: [text, ...removalAdvice(ids, facts)].join(' '),
  })
  return [
    ...stopped.map((id) =>
      causeOf(
        [id],
        `${id} has announced its stop, but still has a vote in the catalog; start ${id} again. If it runs already, check that it listens on the address of its name, which may be an IPv6 address.`,
      ),
    ),
    ...(unreached.length > 0 ? [causeOf(unreached, unreachedText(unreached, facts))] : []),
  ]
}

function unreachedText(ids: readonly string[], facts: ClusterFacts): string {
  const links = facts.links.filter(({ to }) => ids.includes(to))
  const observers = sortedSet(
    facts.sightings.filter(({ id }) => ids.includes(id)).map(({ by }) => by),
  )
  const unheard = `${withVerb(observers, 'receives', 'receive')} no heartbeats from ${listed(ids, 'or')}`
  const observed = links.length > 0 ? `${unheard}, and ${failuresText(links)}` : unheard
  if (links.some(({ outcome }) => outcome === 'no_answer'))
    return `${observed}. The process of ${listed(ids)} may hang or be overloaded; read its log, and restart it if it does not recover.`
  const open = ids.filter((id) => facts.listening.includes(id))
  if (open.length > 0)
    return `${observed}. But the port of ${listed(open)} is open to this command, so check the firewall and the routes between the nodes.`
  const step = `Check that ${withVerb(ids, 'is', 'are')} running, and that the names and ports between the nodes work.`
  // Nodes that are cut off see the same as the survivors of a failure.
  const mayBeCutOff = 2 * facts.running.length <= facts.nodes.length
  if (!mayBeCutOff) return `${observed}. ${step}`
  return `${observed}. It may also be ${listed(observers)} that ${observers.length === 1 ? 'is' : 'are'} cut off. ${step}`
}

function removalAdvice(ids: readonly string[], facts: ClusterFacts): string[] {
  if (!ids.every((id) => mayRemove(id, facts))) return []
  const commands = listed(ids.map((id) => `"rollcall members remove ${id}"`))
  return [`Only if ${withVerb(ids, 'is', 'are')} gone for good, run ${commands}.`]
}

/** Whether nobody reaches a node, and the other nodes have a majority and the data without it. */
function mayRemove(id: string, facts: ClusterFacts): boolean {
  const { running, nodes, voters, links } = facts
  const hasAskedAll = running.every((one) => facts.reportOf(one) !== undefined)
  const areOthersConnected = links.every(
    ({ to, outcome }) => outcome === 'reached' || !running.includes(to),
  )
  if (!hasAskedAll || facts.listening.includes(id) || !areOthersConnected) return false
  if (voters.length === 0) return 2 * running.length >= nodes.length
  return 2 * voters.filter((one) => facts.hasCopy(one)).length > voters.length
}
