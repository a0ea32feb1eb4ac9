/**
 * Lists the other nodes of the site, and the ports at which this node should reach them.
 *
 * @module
 */

import { addressOf } from '@rollcall/protocol/diagnosis'
import { membersAt } from '../../engines/etcd/index.ts'
import type { NodeQuestions } from '../../http/peers/index.ts'
import type { ClusterNode, ClusterView } from '../../operations/cluster-view.ts'
import type { MemberCatalog } from '../members/index.ts'
import type { LinkTarget } from './link-watch.ts'

export interface PeerSources {
  readonly cluster: Pick<ClusterView, 'members'>
  /** Set if the catalog is in a cluster of members. */
  readonly members: Pick<MemberCatalog, 'identity' | 'local' | 'neighbours' | 'tls'> | undefined
}

export interface TargetSources extends PeerSources {
  readonly questions: Pick<NodeQuestions, 'greet'>
  /** The release of each running node, by its id. */
  readonly versions: () => ReadonlyMap<string, string>
}

/** These releases accept no questions. */
const WITHOUT_QUESTIONS = /^0\.[12]\./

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
function raftTargetOf(id: string, { members }: PeerSources): LinkTarget[] {
  if (!members?.local) return []
  const reported = members.neighbours.reports.find(({ node }) => node === id)?.member?.url
  const url = reported ?? members.identity?.members?.find(({ name }) => name === id)?.peerURLs[0]
  if (url === undefined || !url.startsWith('http')) return []
  const greet = async (withinMs: number): Promise<boolean> =>
    (await membersAt({ url, tls: members.tls, signal: AbortSignal.timeout(withinMs) })) !==
    undefined
  return [{ node: id, port: 'raft', address: addressOf(url), greet }]
}
