/**
 * Changes the members of the catalog for the APIs.
 *
 * @module
 */

import {
  API_BASE,
  RegistryError,
  type CatalogAdmission,
  type NewLeader,
  type Problem,
} from '@rollcall/protocol'
import type { Clock } from '@rollcall/runtime'
import type { OtherNode } from '../../http/members/open-request.ts'
import { requestNode } from '../../http/members/request-node.ts'
import type { CatalogMembers } from '../../operations/catalog-members.ts'
import { retryChange } from './retry-change.ts'
import type { MemberCatalog } from './member-catalog.ts'

export function catalogMembersOf(catalog: MemberCatalog, clock: Clock): CatalogMembers {
  const { membership } = catalog
  return {
    isSecretRequired: catalog.isSecretRequired,
    get identity() {
      return catalog.identity
    },
    get own() {
      return catalog.local?.view
    },
    get absence() {
      return catalog.absence
    },
    copyOf: (id) => catalog.neighbours.reports.find(({ node }) => node === id)?.member?.copy,
    add: async (node): Promise<CatalogAdmission> => {
      const { memberId, initialCluster } = await retryChange(() => membership.add(node), clock)
      const addresses = initialCluster.flatMap(({ name, url }) => {
        const raft = /^https?:\/\/(.+)/.exec(url)?.[1]
        return raft === undefined ? [] : [{ name, raft }]
      })
      return { memberId, clusterToken: catalog.identity?.token ?? '', initialCluster: addresses }
    },
    promote: (id) => retryChange(() => membership.promote(id), clock),
    remove: async (id) => {
      const hasMember = (await membership.list()).some(({ name }) => name === id)
      if (hasMember) await retryChange(() => membership.remove(id), clock)
      return hasMember
    },
    // Only the leader can transfer the leadership, so the request is forwarded to its node.
    transfer: async (to) => {
      const leader = await membership.leader()
      const address = catalog.neighbours.others.find(({ id }) => id === leader)?.address
      if (address === undefined) return await membership.transfer(to)
      return await transferAt({ address, certificate: catalog.tls }, to)
    },
    recover: () => catalog.recover(),
  }
}

async function transferAt(node: OtherNode, to: string | undefined): Promise<string> {
  const path = `${API_BASE}/cluster/leader/transfer`
  const body = to === undefined ? {} : { to }
  const answer = await requestNode(node, { method: 'POST', path, body })
  if (answer.status === 200) return (answer.body as NewLeader).leader
  const { code, detail } = answer.body as Problem
  throw new RegistryError(code, detail)
}
