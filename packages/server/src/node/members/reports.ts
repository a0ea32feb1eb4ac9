/**
 * Fetches the reports in which other nodes describe their catalog, with `GET /cluster`. Nodes of
 * every release answer it, even before they are ready and without a majority.
 *
 * @module
 */

import {
  API_BASE,
  hasCode,
  type Cluster,
  type MemberList,
  type OwnMemberView,
} from '@rollcall/protocol'
import type { ClusterIdentity } from '../../engines/etcd/index.ts'
import { rejectionBy, rejectionIn } from '../../http/members/rejection.ts'
import { requestNode } from '../../http/members/request-node.ts'
import { LACKS_SECRET, type NodeCertificate } from '../../security/index.ts'

const ANSWER_WITHIN_MS = 2_000

export interface NodeReport {
  readonly node: string
  readonly zone: string
  /** When the node started, in epoch milliseconds by its own clock. */
  readonly startedAtMs: number
  /** The HTTP address at which the node answered. */
  readonly address: string
  /** The node's cluster, or undefined if it is in none. */
  readonly identity: ClusterIdentity | undefined
  /**
   * The nodes that have a member in that cluster. Empty if the reporting node does not know them.
   */
  readonly members: readonly string[]
  readonly hasLeader: boolean
  /** Undefined without `--raft`, and for release 0.2.0. */
  readonly member: OwnMemberView | undefined
}

/** The result of asking several addresses once. */
export interface Round {
  /** One report for each other node of this zone. */
  readonly reports: readonly NodeReport[]
  /** The addresses that lead to this node. */
  readonly own: readonly string[]
  /** The addresses at which no node has answered, with the reason. */
  readonly silent: ReadonlyMap<string, string>
  /** The addresses of running nodes that share no cluster secret with this node, with the reason. */
  readonly rejecting: ReadonlyMap<string, string>
  readonly ofOtherZones: readonly NodeReport[]
}

export interface Asker {
  readonly id: string
  readonly zone: string
  readonly certificate: NodeCertificate | undefined
}

export async function askNodes(addresses: readonly string[], asker: Asker): Promise<Round> {
  const reports = new Map<string, NodeReport>()
  const own: string[] = []
  const silent = new Map<string, string>()
  const rejecting = new Map<string, string>()
  const ofOtherZones: NodeReport[] = []
  const answers = await Promise.all(addresses.map((address) => answerAt(address, asker)))
  for (const { address, cluster, rejection } of answers) {
    if (rejection !== undefined) rejecting.set(address, rejection)
    if (typeof cluster === 'string') silent.set(address, cluster)
    else if (cluster.zone !== asker.zone) ofOtherZones.push(reportOf(address, cluster))
    else if (cluster.node === asker.id) own.push(address)
    else reports.set(cluster.node, reportOf(address, cluster))
  }
  return { reports: [...reports.values()], own, silent, rejecting, ofOtherZones }
}

/** The answers at some addresses, and at the addresses of the peers of those nodes. */
export interface Survey {
  /** One report for each address, since two nodes may have the same id. */
  readonly nodes: readonly NodeReport[]
  /** The addresses without a report. */
  readonly silent: readonly string[]
  /** The addresses of running nodes that share no cluster secret with this node. */
  readonly rejecting: readonly string[]
}

/**
 * Asks the addresses, and then the running peers of each node that is in the cluster with `token`.
 * A data folder lacks the address of its own node, so a copy finds its original only in this way.
 */
export async function surveyNodes(
  addresses: readonly string[],
  asker: Pick<Asker, 'certificate'> & { readonly token: string },
): Promise<Survey> {
  const asked = new Set(addresses)
  const askWithPeers = async (address: string): Promise<Answer[]> => {
    const answer = await answerAt(address, asker)
    const { cluster } = answer
    if (typeof cluster === 'string' || cluster.catalog?.clusterToken !== asker.token)
      return [answer]
    const peers = (await peersAt(address, asker)).filter((peer) => !asked.has(peer))
    for (const peer of peers) asked.add(peer)
    return [answer, ...(await Promise.all(peers.map((peer) => answerAt(peer, asker))))]
  }
  const answers = (await Promise.all([...asked].map(askWithPeers))).flat()
  return {
    nodes: answers.flatMap(({ address, cluster }) =>
      typeof cluster === 'string' ? [] : reportOf(address, cluster),
    ),
    silent: answers.flatMap(({ address, cluster }) => (typeof cluster === 'string' ? address : [])),
    rejecting: answers.flatMap(({ address, rejection }) =>
      rejection === undefined ? [] : address,
    ),
  }
}

/** Returns the addresses of the running peers of a node; none if the node does not answer. */
async function peersAt(
  address: string,
  { certificate }: Pick<Asker, 'certificate'>,
): Promise<string[]> {
  try {
    const request = { path: `${API_BASE}/cluster/members`, timeoutMs: ANSWER_WITHIN_MS } as const
    const { body } = await requestNode({ address, certificate }, { method: 'GET', ...request })
    const { members = [] } = (body ?? {}) as Partial<MemberList>
    return members
      .filter(({ self, planes }) => !self && planes.instances.state === 'alive')
      .map(({ http }) => http.replace(/^https?:\/\//, ''))
  } catch (error) {
    if (!hasCode(error, 'unavailable')) throw error
    return []
  }
}

/**
 * Whether a node may store a catalog in a member. A node of release 0.2.0 does not report that, so
 * it is inferred from the node's cluster.
 */
export function mayHaveData({ node, identity, members, member }: NodeReport): boolean {
  if (member) return member.state !== 'empty'
  return identity !== undefined && (members.length === 0 || members.includes(node))
}

interface Answer {
  readonly address: string
  /** The node's description of its cluster, or the reason why there is none. */
  readonly cluster: Cluster | string
  readonly rejection: string | undefined
}

async function answerAt(
  address: string,
  { certificate }: Pick<Asker, 'certificate'>,
): Promise<Answer> {
  try {
    const request = { path: `${API_BASE}/cluster`, timeoutMs: ANSWER_WITHIN_MS } as const
    const answer = await requestNode({ address, certificate }, { method: 'GET', ...request })
    const cluster = answer.body as Partial<Cluster> | null | undefined
    if (answer.status === 200 && typeof cluster?.node === 'string') {
      // A node with a secret and without a token answers everyone, but accepts no peer that lacks
      // the secret.
      const lacksSecret = !certificate && cluster.catalog?.member?.url.startsWith('https:') === true
      const rejection = lacksSecret ? LACKS_SECRET : undefined
      return { address, cluster: cluster as Cluster, rejection }
    }
    const reason = `The server at ${address} answered with HTTP status ${answer.status}, and not as a node of this cluster.`
    return { address, cluster: reason, rejection: certificate ? undefined : rejectionIn(answer) }
  } catch (error) {
    if (!hasCode(error, 'unavailable')) throw error
    return { address, cluster: error.message, rejection: await rejectionBy(address, error.cause) }
  }
}

function reportOf(address: string, { node, zone, startedAt, catalog }: Cluster): NodeReport {
  const { clusterToken: token, foundedAt: foundedAtMs, etcdMembers = [], member } = catalog ?? {}
  const identity =
    token === undefined || foundedAtMs === undefined ? undefined : { token, foundedAtMs }
  const members = identity ? etcdMembers.map(({ name }) => name).filter((name) => name !== '') : []
  return {
    node,
    zone,
    startedAtMs: startedAt,
    address,
    identity,
    members,
    hasLeader: typeof catalog?.leader === 'string',
    member,
  }
}
