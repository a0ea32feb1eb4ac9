/**
 * Changes the members of the catalog for the APIs.
 *
 * @module
 */

import {
  API_BASE,
  hasCode,
  RegistryError,
  type CatalogAdmission,
  type NewLeader,
  type Problem,
} from '@rollcall/protocol'
import { pause, type Clock } from '@rollcall/runtime'
import type { OtherNode } from '../../http/members/open-request.ts'
import { requestNode } from '../../http/members/request-node.ts'
import type { CatalogMembers } from '../../operations/catalog-members.ts'
import type { MemberCatalog } from './member-catalog.ts'

/**
 * A member that is starting responds within seconds. Members that run with etcd's own check also
 * reject changes for five seconds after a start.
 */
const ACCEPTS_WITHIN_MS = 8_000
const RETRY_AFTER_MS = 500

export function catalogMembersOf(catalog: MemberCatalog, clock: Clock): CatalogMembers {
  const { membership } = catalog
  const withRetries = async <T>(act: () => Promise<T>): Promise<T> => {
    const untilMs = clock.monotonicMs() + ACCEPTS_WITHIN_MS
    for (;;) {
      try {
        return await act()
      } catch (error) {
        const isPassing = hasCode(error, 'unavailable') && error.details['reason'] === 'unhealthy'
        if (!isPassing || clock.monotonicMs() > untilMs) throw error
        await pause(clock, RETRY_AFTER_MS)
      }
    }
  }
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
      const { memberId, initialCluster } = await membership.add(node)
      const addresses = initialCluster.flatMap(({ name, url }) => {
        const raft = /^https?:\/\/(.+)/.exec(url)?.[1]
        return raft === undefined ? [] : [{ name, raft }]
      })
      return { memberId, clusterToken: catalog.identity?.token ?? '', initialCluster: addresses }
    },
    promote: (id) => membership.promote(id),
    remove: (id) => withRetries(() => membership.remove(id)),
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
