/**
 * Whether a cluster is whole: every node is ready and accepts writes, knows exactly the running
 * nodes, and reports the same catalog, in which each member runs and has a vote.
 *
 * @module
 */

import { API_BASE, type Cluster } from '@rollcall/protocol'
import { call, callJson } from '../../support/http.ts'
import type { OperatedNode } from './operated-node.ts'

export function clusterAt({ url }: OperatedNode): Promise<Cluster> {
  return callJson(`${url}${API_BASE}/cluster`)
}

/** Returns why the node is not ready; undefined if it is. */
export async function unready(node: OperatedNode, query = ''): Promise<string | undefined> {
  const { status, text } = await call(`${node.url}/readyz${query}`)
  return status === 200 ? undefined : `${node.line.id} is not ready: ${text}`
}

/**
 * Returns the first difference from a whole cluster of these nodes; undefined if there is none.
 * `crashed`: the number of further nodes that were killed and not removed, and so still count.
 */
export async function flawOf(
  nodes: readonly OperatedNode[],
  crashed: number,
): Promise<string | undefined> {
  const voters = nodes.flatMap(({ line }) => (line.raft === undefined ? [] : line.id)).sort()
  const tokens = new Set<string | undefined>()
  for (const node of nodes) {
    const waiting = await unready(node, '?catalog=1')
    if (waiting !== undefined) return waiting
    const { instances, catalog } = await clusterAt(node)
    const { id, raft } = node.line
    if (instances.alive !== nodes.length || instances.members !== nodes.length + crashed) {
      return `${id} reports ${instances.alive} of ${instances.members} nodes alive`
    }
    // Nodes with only `--peers` have separate catalogs.
    if (voters.length === 0) continue
    const members = catalog?.etcdMembers ?? []
    const sound = members.filter(({ role, state }) => {
      return role !== 'learner' && (raft === undefined ? state !== 'failed' : state === 'running')
    })
    const names = sound.map(({ name }) => name).sort()
    if (members.length !== voters.length || names.join() !== voters.join()) {
      return `${id} reports the members ${JSON.stringify(members)}`
    }
    tokens.add(catalog?.clusterToken)
    const put = await call(`${node.url}${API_BASE}/kv/whole`, { method: 'PUT', body: id })
    if (put.status !== 200) return `${id} accepts no write: ${put.text}`
  }
  const isOne = tokens.size <= 1 && !tokens.has(undefined)
  return isOne ? undefined : `the nodes report the catalogs ${[...tokens].map(String).join(', ')}`
}
