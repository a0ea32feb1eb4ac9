/**
 * Reads the cluster status of nodes.
 *
 * @module
 */

import { API_BASE, type Cluster, type Member, type MemberList } from '@rollcall/protocol'
import { call, callJson, REPEATED } from './http.ts'

export function clusterOf(url: string): Promise<Cluster> {
  return callJson<Cluster>(`${url}${API_BASE}/cluster`, REPEATED)
}

/** The members by id, as a node sees them. */
export async function membersOf(url: string): Promise<ReadonlyMap<string, Member>> {
  const { members } = await callJson<MemberList>(`${url}${API_BASE}/cluster/members`, REPEATED)
  return new Map(members.map((member) => [member.id, member]))
}

/** The states of the members as a node sees them, by id: `{ a: 'alive', … }`. */
export async function statesOf(url: string): Promise<Readonly<Record<string, string>>> {
  const members = await membersOf(url)
  return Object.fromEntries(
    [...members].map(([id, { planes }]) => [id, planes.instances.state] as const),
  )
}

/** The digest of all records on each node; empty for a node that is not ready. */
export function rootsOf(urls: readonly string[]): Promise<readonly string[]> {
  return Promise.all(
    urls.map(async (url) => {
      const { status } = await call(`${url}/readyz`, REPEATED)
      if (status !== 200) return ''
      return (await clusterOf(url)).instances.root
    }),
  )
}
