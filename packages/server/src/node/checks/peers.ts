/**
 * Checks the other nodes of the cluster, as this node sees them.
 *
 * @module
 */

import type { ZoneView } from '@rollcall/protocol'
import type { ClusterNode } from '../../operations/cluster-view.ts'
import { LINK_ADVICE, type MemberStatus } from '../../instances/index.ts'

/** A replication lag above this is reported. Normal lags are far shorter. */
const LAG_MAX_MS = 5_000
const CLOCKS_APART_MS = 60_000

export interface PeerFacts {
  readonly members: readonly ClusterNode[]
  /** The configured addresses of other nodes. */
  readonly peers: readonly string[]
  /**
   * The ids of nodes that seem stopped or lost, but are running with a mistake that another risk
   * reports.
   */
  readonly running?: readonly string[]
  /** Whether the catalog has no majority, so that no member can be removed. */
  readonly lacksMajority?: boolean
}

/**
 * Returns the value for `PeerFacts.running`. A node with another secret does not reveal its id, so
 * it may be any member whose address is unknown, such as one that has joined a moment ago.
 */
export function possiblyRunning(
  misconfigured: readonly { readonly id: string | undefined }[],
  members: readonly Pick<ClusterNode, 'id' | 'address'>[],
): string[] {
  const withoutAddress = members.filter(({ address }) => address === '').map(({ id }) => id)
  return misconfigured.flatMap(({ id }) => id ?? withoutAddress)
}

export function peerRisks(facts: PeerFacts): string[] {
  const { members: all, peers, running = [] } = facts
  const members = all.filter(({ id }) => !running.includes(id))
  const stopped = members.flatMap(({ id, isStopped }) => {
    if (!isStopped) return []
    return `${id} is stopped, but still has a vote in the catalog; ${remedyFor(id, facts)}.`
  })
  const unanswered = running.length > 0 ? [] : peers
  return [...stopped, ...replicationRisks({ ...facts, members, peers: unanswered })]
}

function remedyFor(id: string, { lacksMajority }: PeerFacts): string {
  if (lacksMajority === true) return `start ${id} again, since the catalog has no majority`
  return `start ${id} again, or remove it with "rollcall members remove ${id}"`
}

function replicationRisks(facts: PeerFacts): string[] {
  const { members, peers } = facts
  const own = members.find(({ self }) => self)?.address
  const others = othersIn(members)
  const configured = peers.filter((address) => address !== own)
  if (others.length === 0 && configured.length > 0) {
    return [
      `No other node has answered at ${configured.join(', ')}; check that these nodes are running, that the addresses are correct, and that all nodes have the same --cluster-secret.`,
    ]
  }
  return others.flatMap(({ id, state, lastHeardMs, lag }) => {
    if (state === 'lost') {
      const silence = lastHeardMs === undefined ? '' : ` for ${spanText(lastHeardMs)}`
      return `This node has received no heartbeat from ${id}${silence}; ${remedyFor(id, facts)}.`
    }
    if (lag <= LAG_MAX_MS) return []
    return `Changes have been waiting for ${spanText(lag)} to be sent to ${id}; check the network to ${id}, and its load.`
  })
}

export function zoneRisks(zones: readonly ZoneView[]): string[] {
  return zones.flatMap(({ zone, state, lagMs }) => {
    if (state === 'reachable') return []
    if (state === 'waiting_for_upgrade')
      return `Site ${zone} is not copied yet; upgrade all nodes of this site.`
    if (state === 'connecting')
      return `Site ${zone} is linked, but has not been copied yet; ${LINK_ADVICE}.`
    const silence = lagMs === null ? '' : ` for ${spanText(lagMs)}`
    return `This node has received nothing from site ${zone}${silence}; check the network in both directions, or remove the site with "rollcall members remove-zone ${zone}".`
  })
}

export function clockRisks(members: readonly MemberStatus[]): string[] {
  return othersIn(members).flatMap(({ id, clockOffsetMs = 0 }) => {
    if (Math.abs(clockOffsetMs) <= CLOCKS_APART_MS) return []
    const side = clockOffsetMs > 0 ? 'ahead of' : 'behind'
    return `The clock of ${id} is ${spanText(Math.abs(clockOffsetMs))} ${side} the clock of this node; synchronize both, for example with NTP.`
  })
}

/** Reports nodes that differ in `--sites`. `policies` has the value of that option by node id. */
export function sitePolicyRisks(policies: ReadonlyMap<string, string>): string[] {
  if (new Set(policies.values()).size <= 1) return []
  const list = [...policies].map(([id, policy]) => `${id} has ${policy}`).join(', ')
  return [
    `The nodes differ in --sites (${list}), so the sites that a client gets depend on the node; give all the same value.`,
  ]
}

/** Reports nodes that run different versions. `versions` has the version by node id. */
export function versionRisks(versions: ReadonlyMap<string, string>): string[] {
  if (new Set(versions.values()).size <= 1) return []
  const list = [...versions].map(([id, version]) => `${id} runs ${version}`)
  return [`The nodes run different versions (${list.join(', ')}); update the older nodes.`]
}

function othersIn(members: readonly MemberStatus[]): MemberStatus[] {
  return members.filter(
    ({ self, state, replacedBy }) => !self && state !== 'removed' && replacedBy === undefined,
  )
}

function spanText(ms: number): string {
  return ms < 120_000 ? `${Math.round(ms / 1_000)} s` : `${Math.round(ms / 60_000)} min`
}
