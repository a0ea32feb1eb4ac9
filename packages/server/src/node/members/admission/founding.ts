/**
 * Decides whether a node without a member founds a cluster. Pure.
 *
 * A node founds a cluster only if no catalog can exist that the new cluster would hide, and only if
 * it has the best rank of all nodes that may found one. It then announces its claim in its report,
 * asks the others again, and founds the cluster if the verdict is still the same. If two nodes
 * claim at the same time, at least one of them sees the other's claim.
 *
 * @module
 */

import type { ClusterRecord } from '../records.ts'
import { WITHOUT_MAJORITY } from '../recovery.ts'
import { mayHaveData, type NodeReport, type Round } from '../reports.ts'

/**
 * How long a node waits to be contacted before it founds a cluster alone. Other nodes dial a lost
 * node at least every two seconds.
 */
const REPORTS_WITHIN_MS = 5_000

export interface FoundingFacts {
  readonly id: string
  readonly join: readonly string[]
  readonly peers: readonly string[]
  /** Whether this node has a catalog from the time when it ran alone. */
  readonly hasOwnCatalog: boolean
  /** The cluster to which this node belonged before, and the path of the file that records it. */
  readonly record: ClusterRecord | undefined
  readonly file: string
  readonly round: Round
  /** How long other nodes have been able to connect to this one. */
  readonly waitedMs: number
}

export type FoundingVerdict =
  | { readonly kind: 'found' }
  /** `reason` is omitted if the wait ends by itself within seconds. */
  | { readonly kind: 'wait'; readonly reason?: string }

/**
 * Whether the node may found a cluster. A node with `--join` may only if the list includes the node
 * itself.
 */
export function mayFound({ join, round }: Pick<FoundingFacts, 'join' | 'round'>): boolean {
  return join.length === 0 || join.some((address) => round.own.includes(address))
}

export function judgeFounding(facts: FoundingFacts): FoundingVerdict {
  const reason = obstacle(facts)
  if (reason !== undefined) return { kind: 'wait', reason }
  const voters = facts.round.reports.filter(({ member }) => member !== undefined)
  const isUnseen = voters.length === 0 && facts.waitedMs < REPORTS_WITHIN_MS
  return { kind: isUnseen || voters.some((other) => goesFirst(other, facts)) ? 'wait' : 'found' }
}

function obstacle(facts: FoundingFacts): string | undefined {
  const { join, peers, hasOwnCatalog, record, file, round } = facts
  const holder = round.reports.find(mayHaveData)
  const led = round.reports.find(({ hasLeader, identity }) => hasLeader && identity)
  if (led) return `The node "${led.node}" has a catalog, to which this node has not connected yet.`
  if (holder && !lacksMajority(holder, round)) {
    return `The node "${holder.node}" has a catalog, which this node joins as soon as the members have elected a leader. If this lasts, run "rollcall doctor".`
  }
  if (holder) {
    return `The node "${holder.node}" has a catalog, which this node joins when most of its members run and reach each other. ${WITHOUT_MAJORITY}`
  }
  const listed = join.length > 0 ? join : hasOwnCatalog ? [] : peers
  const silent = listed.flatMap((address) => round.silent.get(address) ?? [])
  if (!mayFound(facts)) {
    return `No node in --join has a catalog yet. Start one with --raft, correct --join, or list all nodes in it, including this one. ${silent.join(' ')}`.trim()
  }
  if (silent.length > 0) {
    return `A new catalog is created when all nodes in ${join.length > 0 ? '--join' : '--peers'} have reported that they have none. Start them, or open their HTTP ports to this node. A node that does not answer may have a catalog, so remove it from the list only if you know that it has none. ${silent.join(' ')}`
  }
  // A file without members has only the addresses of the other nodes.
  const unheard = record && !record.members ? record.nodes.filter((at) => round.silent.has(at)) : []
  const missing = [...missingMembers(facts), ...unheard]
  if (missing.length === 0) return undefined
  return `The catalog may still exist on ${missing.join(', ')}. Start these nodes, or open their HTTP ports to this node. Only if you have confirmed that their data is permanently gone, begin with an empty catalog: stop all nodes, and delete ${file} on each.`
}

/**
 * Whether at least half of the members that a node knows are missing. The lack of a leader is no
 * evidence of that, since a new catalog has none for a moment.
 */
function lacksMajority({ members }: NodeReport, { reports }: Round): boolean {
  const present = reports.filter(
    (one) => members.includes(one.node) && mayHaveData(one) && one.member?.state !== 'failed',
  )
  return members.length > 0 && present.length <= members.length / 2
}

/** The members that any node remembers, and whose nodes have not answered. */
function missingMembers({ id, record, round: { reports } }: FoundingFacts): string[] {
  const remembered = new Set([
    ...(record?.members ?? []).map(({ name }) => name),
    ...reports.flatMap(({ members }) => members),
  ])
  const heard = ['', id, ...reports.map(({ node }) => node)]
  return [...remembered].filter((name) => !heard.includes(name))
}

/**
 * Whether another node takes precedence in founding. A node with its own catalog ranks first, and
 * then the node with the lowest id.
 */
function goesFirst({ node, member }: NodeReport, { id, hasOwnCatalog }: FoundingFacts): boolean {
  if (member?.founding === 'never') return false
  if (member?.founding !== 'possible') return true
  return member.hasOwnCatalog === hasOwnCatalog ? node < id : !hasOwnCatalog
}
