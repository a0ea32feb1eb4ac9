/**
 * Lists the other nodes of the site, and the ports at which this node should reach them.
 *
 * @module
 */

import { isLoopback, isWildcard } from '@rollcall/protocol'
import { addressOf } from '@rollcall/protocol/diagnosis'
import { parseListenAddress, type Config } from '../../config/index.ts'
import { connectionTo, type ConnectionEnds } from '../../engines/etcd/member/raft-api.ts'
import type { NodeQuestions } from '../../http/peers/index.ts'
import type { ClusterNode, ClusterView } from '../../operations/cluster-view.ts'
import type { MemberCatalog } from '../members/index.ts'
import type { Greeting, LinkTarget } from './link-watch.ts'

export interface PeerSources {
  readonly cluster: Pick<ClusterView, 'members'>
  /** Set if the catalog is in a cluster of members. */
  readonly members: Pick<MemberCatalog, 'identity' | 'local' | 'neighbours' | 'tls'> | undefined
}

export interface TargetSources extends PeerSources {
  readonly config: Pick<Config, 'raft'>
  readonly questions: Pick<NodeQuestions, 'greet'>
  /** The release of each running node, by its id. */
  readonly versions: () => ReadonlyMap<string, string>
}

/** Matches the releases that do not accept questions from other nodes (`node-questions.ts`). */
const WITHOUT_QUESTIONS = /^0\.[12]\./
const OWN_MEMBER = 'the address leads each node to its own member'

/** Returns the nodes that should be running. A voter that this node has not met has its stored address. */
export function expectedPeersOf({ cluster, members }: PeerSources): ClusterNode[] {
  return cluster.members().flatMap((member) => {
    const { id, self, state, replacedBy, isStopped, address } = member
    const isGone = state === 'removed' || replacedBy !== undefined
    if (self || (isGone && isStopped !== true)) return []
    const stored = members?.identity?.members?.find(({ name }) => name === id)?.http
    return { ...member, address: address || (stored ?? '') }
  })
}

export function linkTargetsOf(sources: TargetSources): LinkTarget[] {
  const versions = sources.versions()
  return expectedPeersOf(sources).flatMap(({ id, address, replacedBy }) => {
    if (replacedBy !== undefined) return []
    const http: LinkTarget = {
      node: id,
      port: 'http',
      address,
      greet: (withinMs) => sources.questions.greet({ id, address, withinMs }),
    }
    const canGreet = address !== '' && !WITHOUT_QUESTIONS.test(versions.get(id) ?? '')
    return [...(canGreet ? [http] : []), ...raftTargetOf(id, sources)]
  })
}

/** A node without a member reaches the catalog through the HTTP ports, and needs no raft port. */
function raftTargetOf(id: string, { members, config }: TargetSources): LinkTarget[] {
  if (!members?.local) return []
  const reported = members.neighbours.reports.find(({ node }) => node === id)?.member?.url
  const url = reported ?? members.identity?.members?.find(({ name }) => name === id)?.peerURLs[0]
  if (url === undefined || !url.startsWith('http')) return []
  const address = addressOf(url)
  const greet = async (withinMs: number): Promise<Greeting> => {
    const ends = await connectionTo({
      url,
      tls: members.tls,
      signal: AbortSignal.timeout(withinMs),
    })
    if (!ends) return false
    return leadsToOwnMember(address, ends, config.raft ?? '') ? OWN_MEMBER : true
  }
  return [{ node: id, port: 'raft', address, greet }]
}

/**
 * Whether a connection to `address` has reached this node's own etcd member. etcd does not identify
 * itself, but only one program can listen at this node's `raft` address.
 */
export function leadsToOwnMember(
  address: string,
  { local, remote }: ConnectionEnds,
  raft: string,
): boolean {
  const own = parseListenAddress(raft)
  if (!own || own.port !== parseListenAddress(address)?.port) return false
  return isWildcard(own.host) ? remote === local || isLoopback(remote) : remote === own.host
}
