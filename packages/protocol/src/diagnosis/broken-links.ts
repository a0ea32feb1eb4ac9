/**
 * Describes the connections that fail between running nodes.
 *
 * @module
 */

import type { CheckName } from '../cluster/checks.ts'
import type { LinkOutcome } from '../cluster/observations.ts'
import { START_GRACE_MS } from './catalog-state.ts'
import { onceLasting, type Cause } from './cause.ts'
import { addressOf, type ClusterFacts, type Link } from './cluster-facts.ts'
import { failuresText } from './link-text.ts'
import { groupsBy, listed, sortedSet, spanText, withVerb } from './phrases.ts'

/**
 * How long a link must fail to be a risk. This is longer than a node needs to open its ports, and
 * longer than a busy node stalls.
 */
const LINK_GRACE_MS = 10_000
/** A replication lag above this is reported. Normal lags are far shorter. */
const LAG_MAX_MS = 5_000

type Fault = 'closed' | 'unresolved' | 'mute' | 'rejected'

const FAULTS: Readonly<Record<LinkOutcome, Fault | undefined>> = {
  reached: undefined,
  refused: 'closed',
  timed_out: 'closed',
  no_route: 'closed',
  unresolved: 'unresolved',
  no_answer: 'mute',
  rejected: 'rejected',
}

/** Returns the failed links that no other cause explains. */
export function brokenLinksOf(facts: ClusterFacts): Link[] {
  return facts.links.filter((link) => {
    const { from, to, outcome, port } = link
    if (outcome === 'reached' || !facts.running.includes(to)) return false
    if (facts.isMistaken(from) || facts.isMistaken(to)) return false
    return port === 'http' || expectsMember(link, facts)
  })
}

export function brokenLinkCauses(broken: readonly Link[], facts: ClusterFacts): Cause[] {
  const groups = groupsBy(broken, ({ outcome }) => FAULTS[outcome] ?? '')
  return groups.map((links) => {
    const has = (port: Link['port']): boolean => links.some((link) => link.port === port)
    const check: CheckName = has('http') ? 'peers' : 'etcd'
    const targets = sortedSet(links.map(({ to }) => to))
    // Nodes that still get each other's heartbeats replicate over another address, such as one in
    // --peers.
    const isCutting = (link: Link): boolean => link.port === 'http' && lacksHeartbeats(link, facts)
    const message = [
      `${failuresText(links)}, although ${withVerb(targets, 'is', 'are')} running.`,
      remedyOf(links, facts),
      ...(links.some(isCutting)
        ? ['Nodes need this connection to send each other their instances.']
        : []),
      ...(has('raft') ? fragilityOf(facts) : []),
    ].join(' ')
    const affects: CheckName[] = has('http') && has('raft') ? ['etcd'] : []
    return onceLasting({ check, affects, message }, lastingMsOf(links, facts), LINK_GRACE_MS)
  })
}

function lacksHeartbeats({ from, to }: Link, facts: ClusterFacts): boolean {
  return facts.misses(from, to) || facts.misses(to, from)
}

/** Returns for how long the oldest of some links has failed while both of its nodes were running. */
function lastingMsOf(links: readonly Link[], facts: ClusterFacts): number {
  const times = links.map((link) => {
    const { from, to, forMs } = link
    // Missing heartbeats show that more than a single connection attempt has failed.
    const isCertain = lacksHeartbeats(link, facts)
    return Math.min(isCertain ? Number.POSITIVE_INFINITY : forMs, facts.bothUpMs(from, to))
  })
  return Math.max(0, ...times)
}

/** Reports the heartbeats and changes that do not arrive, unless a failed link explains that. */
export function stalledReplicationCauses(broken: readonly Link[], facts: ClusterFacts): Cause[] {
  const isExplained = (a: string, b: string): boolean =>
    [a, b].some((id) => facts.isMistaken(id) || !facts.running.includes(id)) ||
    broken.some(
      ({ from, to, port }) => port === 'http' && [from, to].every((id) => id === a || id === b),
    )
  // A node that was removed sends no heartbeats, and its own reason says so.
  const isUnready = (id: string): boolean => {
    const { unready = [], catalog } = facts.reportOf(id) ?? {}
    return catalog?.member === 'removed' || unready.some(({ part }) => part !== 'member')
  }
  const open = facts.sightings.filter(({ by, id }) => !isExplained(by, id) && !isUnready(id))
  const unheard = groupsBy(
    open.filter(({ state }) => state !== 'heard'),
    ({ by }) => by,
  ).map((sightings): Cause => {
    const { by } = sightings[0]
    const ids = sightings.map(({ id }) => id)
    const address = addressOf(facts.reportOf(by)?.url ?? '')
    const message = `${by} receives no heartbeats from ${listed(ids, 'or')}, although ${withVerb(ids, 'is', 'are')} running. Check that ${listed(ids)} can reach ${address}, and read the logs of these nodes.`
    const forMs = Math.max(...ids.map((id) => facts.bothUpMs(by, id)))
    return onceLasting({ check: 'peers', message }, forMs, START_GRACE_MS)
  })
  // The lag of a node that has just restarted includes the time for which it was down.
  const late = groupsBy(
    open.filter(
      ({ state, lagMs, by, id }) =>
        state === 'heard' &&
        Math.min(lagMs, facts.bothUpMs(by, id)) > LAG_MAX_MS &&
        !facts.misses(id, by),
    ),
    ({ id }) => id,
  ).map((sightings): Cause => {
    const { id } = sightings[0]
    const waited = spanText(Math.max(...sightings.map(({ lagMs }) => lagMs)))
    const message = `Changes have been waiting for ${waited} to be sent from ${listed(sightings.map(({ by }) => by))} to ${id}; check the network to ${id}, and its load.`
    return { check: 'peers', message }
  })
  return [...unheard, ...late]
}

/**
 * Whether an etcd member should answer at the address of a link. If a member is not running, its
 * own node reports why.
 */
function expectsMember({ to, outcome }: Link, facts: ClusterFacts): boolean {
  const report = facts.reportOf(to)
  if (!report) return facts.voters.includes(to)
  // A machine refuses a connection to an unused port. Only a firewall drops it.
  return report.catalog.member === 'running' || (outcome !== 'refused' && outcome !== 'no_answer')
}

function remedyOf(links: readonly [Link, ...Link[]], facts: ClusterFacts): string {
  const ports = sortedSet(links.map(({ address }) => address.replace(/^.*:/, '')))
  const portText = `${ports.length === 1 ? 'port' : 'ports'} ${listed(ports)}`
  const options = listed(
    sortedSet(links.map(({ port }) => (port === 'http' ? '--advertise' : '--raft'))),
  )
  const address = `that the address in ${options} is right`
  const fault = FAULTS[links[0].outcome]
  if (fault === 'unresolved')
    return `Correct DNS or /etc/hosts on the connecting side, or check ${address}.`
  if (fault === 'rejected')
    return `Check ${address}, and that DNS or /etc/hosts on the connecting side leads to that node.`
  // A node and its etcd are separate processes, so one of them may answer while the other hangs.
  const isEtcdMute = links.every(({ port }) => port === 'raft')
  if (fault === 'mute' && (isEtcdMute || links.every(({ to }) => !facts.reportOf(to)))) {
    const targets = listed(sortedSet(links.map(({ to }) => to)))
    return `The ${isEtcdMute ? 'etcd' : 'process'} of ${targets} may hang or be overloaded; read the log there. If it does not recover, restart ${targets}, and stop no other node until then. Also check that the network passes large packets (MTU).`
  }
  if (fault === 'mute')
    return `Check the load of these nodes, that no other program or proxy has ${portText}, and that the network passes large packets (MTU).`
  const isMemberUnknown = links.some(({ to, port }) => port === 'raft' && !facts.reportOf(to))
  const further = isMemberUnknown ? `that the etcd behind it runs, and ${address}` : address
  return `Open ${portText} between these nodes. If it is open, check ${further}.`
}

/** Names the voters without which no member could reach a majority over the working links. */
function fragilityOf(facts: ClusterFacts): string[] {
  const { voters } = facts
  const running = voters.filter((id) => facts.running.includes(id))
  // One direction is enough for etcd, since a member also answers over the connections of the other.
  const areConnected = (a: string, b: string): boolean => {
    const known = [facts.linkOf(a, b, 'raft'), facts.linkOf(b, a, 'raft')].flatMap(
      (link) => link ?? [],
    )
    return known.length === 0 || known.some(({ outcome }) => outcome === 'reached')
  }
  const hasMajority = (left: readonly string[]): boolean =>
    left.some((a) => 2 * left.filter((b) => a === b || areConnected(a, b)).length > voters.length)
  if (voters.length < 3) return []
  if (!hasMajority(running)) return ['Over new connections, no member reaches a majority.']
  const needed = running.filter((id) => !hasMajority(running.filter((other) => other !== id)))
  if (needed.length === 0) return []
  const leaders = facts.reports.map(({ catalog }) => catalog.leader)
  const names = needed.map((id) => (leaders.includes(id) ? `the leader ${id}` : id))
  return [`Until then, losing ${listed(names, 'or')} would stop all writes.`]
}
