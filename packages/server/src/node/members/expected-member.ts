/**
 * Decides whether a node keeps failing the rollout probe while it has not joined since its start
 * and finds no majority. If the probe passes too early, Kubernetes stops the next pod. If it never
 * passes, a lost majority also takes down service discovery.
 *
 * The node calls the same probe on the other nodes. They answer it without TLS, so this also works
 * if the secret or the certificate of this node is wrong.
 *
 * @module
 */

import { hasCode, type Health } from '@rollcall/protocol'
import { requestNode } from '../../http/members/request-node.ts'
import type { ClusterRecord } from './records.ts'

/** The same timeout as the probes in the Helm chart. */
const ANSWER_WITHIN_MS = 5_000

/**
 * - `joined`: the node passes, and its member has been part of the catalog since the node started.
 * - `passing`: the node passes only because it has found no majority.
 */
export type ProbeResult = 'joined' | 'passing' | 'failing' | 'silent'

export interface ProbedCluster {
  /** The id of this node. */
  readonly id: string
  /** Undefined if this node has never been in a cluster. */
  readonly cluster: Pick<ClusterRecord, 'members'> | undefined
  /** The addresses of `--join`. They are probed if this node does not know the members. */
  readonly join: readonly string[]
}

export async function isExpectedMember(
  { id, cluster, join }: ProbedCluster,
  probe: (address: string) => Promise<ProbeResult> = probeNode,
): Promise<boolean> {
  const voters = cluster?.members?.filter(({ isLearner }) => !isLearner)
  const probes = voters?.map(async ({ name, http }): Promise<ProbeResult> => {
    if (name === id) return 'failing'
    return http === undefined ? 'silent' : await probe(http)
  })
  const results = await Promise.all(probes ?? join.map((address) => probe(address)))
  // All nodes of a new cluster are running, so they are founding it, and there was no majority to
  // lose.
  if (!cluster && results.every((result) => result === 'failing')) return true
  // Enough nodes run for a majority, and one of them keeps serving while this node joins.
  const running = results.filter((result) => result !== 'silent')
  return running.length > results.length / 2 && running.includes('joined')
}

async function probeNode(address: string): Promise<ProbeResult> {
  try {
    const request = {
      method: 'GET',
      path: '/readyz?rollout=1',
      timeoutMs: ANSWER_WITHIN_MS,
    } as const
    const { status, body } = await requestNode({ address }, request)
    if (status !== 200) return 'failing'
    return (body as Health | null | undefined)?.hasJoined === false ? 'passing' : 'joined'
  } catch (error) {
    if (hasCode(error, 'unavailable')) return 'silent'
    throw error
  }
}
