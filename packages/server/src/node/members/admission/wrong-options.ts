/**
 * The cases of `decideAdmission` in which a node has a wrong zone, folder or list of nodes.
 *
 * Such a node would connect two clusters, and mix their instances. If only one node of its own
 * cluster disagrees, the node starts, because the mistake may be on that other node.
 *
 * @module
 */

import {
  idsOf,
  isOfOtherCluster,
  isOfOwnCluster,
  isOlder,
  peersIn,
  refuse,
  type AdmissionFacts,
  type Verdict,
} from './facts.ts'
import { replacedCluster } from './other-catalogs.ts'

/** Most nodes of this cluster are in another zone. */
export function wrongZone(facts: AdmissionFacts): Verdict | undefined {
  const { own, config, nodes } = facts
  const elsewhere = nodes.filter(
    (other) => other.zone !== config.zone && isOfOwnCluster(other, own),
  )
  const here = [own.id, ...idsOf(peersIn(facts).filter((other) => isOfOwnCluster(other, own)))]
  const [first] = elsewhere
  if (!first || idsOf(elsewhere).length <= here.length) return undefined
  return refuse(
    `The other nodes of this cluster are in site "${first.zone}", and this node is in site "${config.zone}"; start it with --zone ${first.zone}. To rename the site, stop all nodes first.`,
  )
}

/** `--join` names an unknown node of another zone. */
export function joinsOtherZone(facts: AdmissionFacts): Verdict | undefined {
  const { own, config, remembered, nodes } = facts
  const foreign = nodes.find(
    (other) =>
      other.zone !== config.zone &&
      config.join.includes(other.address) &&
      !remembered.includes(other.address) &&
      !isOfOwnCluster(other, own),
  )
  if (!foreign) return undefined
  return refuse(
    `The node at ${foreign.address} is in site "${foreign.zone}", and each site has its own catalog. Correct --join; to link both sites, use --peers instead.`,
  )
}

/** The option names a working catalog of another cluster. */
export function listsOtherCluster(
  facts: AdmissionFacts,
  option: 'join' | 'peers',
): Verdict | undefined {
  const { own, config, folder, remembered, silent } = facts
  const listed = peersIn(facts).filter(({ address }) => config[option].includes(address))
  const foreign = listed.filter((other) => isOfOtherCluster(other, own))
  const hasSilent = config[option].some((address) => silent.includes(address))
  const isAlone =
    !listed.some((other) => isOfOwnCluster(other, own)) && (idsOf(foreign).length > 1 || !hasSilent)
  const found = foreign.find(({ node, address, identity, hasLeader, members }) => {
    if (!hasLeader) return false
    // The only member of the younger cluster may share its instances, which stops only its own writes.
    const mayPeer =
      option === 'peers' && own.members.length === 1 && isOlder(identity, own.identity)
    const isUnknown = own.members.length > 0 && !mayPeer && !remembered.includes(address)
    // A member that has lost its disk may have founded its own cluster, and will return by itself.
    return members.length > 1 ? isAlone || isUnknown : isUnknown && !own.members.includes(node)
  })
  if (!found || replacedCluster(facts)) return undefined
  return refuse(
    `The data folder "${folder}" belongs to another cluster than the node "${found.node}" at ${found.address}, which --${option} names. Correct --data or --${option}. To join that cluster, start this node with an empty folder, and keep the old folder, which may have the only copy of its catalog. If the catalog of "${found.node}" is the obsolete one, stop its nodes first.`,
  )
}

/**
 * An unrelated cluster appears at an address of `--join`. This node already serves clients, and the
 * mistake may be the other node's folder, so this node does not exit.
 */
export function reachesOtherCluster(facts: AdmissionFacts): Verdict | undefined {
  const { own, config, remembered } = facts
  const found = peersIn(facts).find((other) => {
    const { node, address, members } = other
    const isRelated =
      remembered.includes(address) || own.members.includes(node) || members.includes(own.id)
    return config.join.includes(address) && isOfOtherCluster(other, own) && !isRelated
  })
  if (!found) return undefined
  const reason = `The node "${found.node}" belongs to another cluster; correct --join of this node, or --data of that node.`
  return { kind: 'avoid', reason }
}
