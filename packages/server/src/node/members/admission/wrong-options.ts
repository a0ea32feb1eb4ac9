/**
 * Decides whether a node that has been in a cluster may start. Pure.
 *
 * A node with the folder or the addresses of another cluster would connect the two clusters, and
 * mix their instances. So the node asks the other nodes before it accepts connections. If only one
 * node of its own cluster disagrees, the node starts, because the mistake may be on that other
 * node.
 *
 * @module
 */

import { join } from 'node:path'
import type { Config } from '../../../config/index.ts'
import { MEMBER_FOLDER } from '../records.ts'
import type { NodeReport, Round } from '../reports.ts'
import { isOfOtherCluster, judgeRivals, type OwnCluster } from './other-catalogs.ts'

export interface StartFacts {
  readonly own: OwnCluster
  readonly config: Pick<Config, 'zone' | 'join' | 'peers'>
  /** The data folder of the node. */
  readonly folder: string
  /** The addresses of the other nodes of its cluster, according to that folder. */
  readonly remembered: readonly string[]
  /** The answer at each listed or remembered address. */
  readonly answers: ReadonlyMap<string, Pick<Round, 'reports' | 'ofOtherZones' | 'silent'>>
}

/** Returns why the node must not start; undefined if it may. */
export function startProblemOf(facts: StartFacts): string | undefined {
  return (
    wrongZone(facts) ??
    wrongCluster(facts, 'join') ??
    wrongCluster(facts, 'peers') ??
    needlessRecovery(facts)
  )
}

function wrongZone(facts: StartFacts): string | undefined {
  const { own, config, remembered } = facts
  const { reports, ofOtherZones } = answersAt(facts, [...facts.answers.keys()])
  const [first, ...more] = oneForEachNode(ofOtherZones.filter((other) => isOf(own, other)))
  if (first && more.length > oneForEachNode(reports.filter((other) => isOf(own, other))).length) {
    return `The other nodes of this cluster are in zone "${first.zone}", and this node has the zone "${config.zone}"; start it with --zone ${first.zone}. To rename the zone, stop all nodes first.`
  }
  const foreign = ofOtherZones.find(
    (other) =>
      config.join.includes(other.address) &&
      !remembered.includes(other.address) &&
      !isOf(own, other),
  )
  if (!foreign) return undefined
  return `The node at ${foreign.address} is in zone "${foreign.zone}", and each zone has its own catalog. Correct --join; to link both zones, use --peers instead.`
}

function wrongCluster(facts: StartFacts, option: 'join' | 'peers'): string | undefined {
  const { own, config, folder, remembered } = facts
  const { reports, hasSilent } = answersAt(facts, config[option])
  const rivals = reports.filter((other) => isOfOtherCluster(other, own))
  const isAlone =
    !reports.some((other) => isOf(own, other)) && (oneForEachNode(rivals).length > 1 || !hasSilent)
  const found = rivals.find(({ node, address, hasLeader, members }) => {
    if (!hasLeader) return false
    const isUnknown = own.members.length > 1 && !remembered.includes(address)
    // A member that has lost its disk may have founded its own cluster, and will return by itself.
    return members.length > 1 ? isAlone || isUnknown : isUnknown && !own.members.includes(node)
  })
  const all = answersAt(facts, [...facts.answers.keys()]).reports
  if (!found || judgeRivals(own, all)?.kind === 'follow') return undefined
  return `The data folder "${folder}" belongs to another cluster than the node "${found.node}" at ${found.address}, which --${option} names. Correct --data or --${option}. To join that cluster, start this node with an empty folder. If its catalog is the obsolete one, stop its nodes first.`
}

/**
 * Refuses the start after a needless recovery. The members that were believed lost are running, and
 * would give up their catalog as soon as they met this node.
 */
function needlessRecovery(facts: StartFacts): string | undefined {
  const { own, folder } = facts
  const { reports } = answersAt(facts, [...facts.answers.keys()])
  const leading = oneForEachNode(reports.filter((other) => isOf(own, other) && other.hasLeader))
  const left = leading.filter(
    ({ node, member }) =>
      member?.state === 'running' &&
      (member.recoveredAt ?? 0) < (own.data?.recoveredAtMs ?? 0) &&
      !own.members.includes(node),
  )
  const isFollowed = leading.some(({ node }) => own.members.includes(node))
  if (left.length < 2 || isFollowed) return undefined
  const names = left.map(({ node }) => node).join(', ')
  return `The catalog of this node was recovered without ${names}, but these nodes run and have a majority, and would lose their newer writes. To keep their catalog, move the folder "${join(folder, MEMBER_FOLDER)}" out of the data folder, and start this node again. To keep the recovered catalog, stop them, and start this node first.`
}

function isOf(own: OwnCluster, { identity }: NodeReport): boolean {
  return identity?.token === own.identity.token
}

function answersAt(
  { answers }: StartFacts,
  addresses: readonly string[],
): Pick<Round, 'reports' | 'ofOtherZones'> & { readonly hasSilent: boolean } {
  const rounds = addresses.flatMap((address) => answers.get(address) ?? [])
  return {
    reports: rounds.flatMap(({ reports }) => reports),
    ofOtherZones: rounds.flatMap(({ ofOtherZones }) => ofOtherZones),
    hasSilent: rounds.some(({ silent }) => silent.size > 0),
  }
}

/** Removes duplicate reports, because a node may answer both at its name and at its IP address. */
function oneForEachNode<T extends NodeReport>(reports: readonly T[]): T[] {
  return [...new Map(reports.map((report) => [report.node, report])).values()]
}
