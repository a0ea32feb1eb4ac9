/**
 * `/peer` and `/stats`: the status of the registry itself.
 *
 * @module
 */

import type { FastifyInstance } from 'fastify'
import type { Catalog, ClusterView } from '../../operations/index.ts'
import { sendData } from './answers.ts'

export interface StatusRoutesOptions {
  readonly catalog: Catalog
  readonly cluster: ClusterView
}

const schema = { hide: true }

export function addStatusRoutes(
  api: FastifyInstance,
  { catalog, cluster }: StatusRoutesOptions,
): void {
  api.get('/peer', { schema }, (_request, reply) => {
    const members = cluster.members().filter(({ state }) => state !== 'removed')
    const peers = members.map(({ address, self }) => [
      address,
      // Every node accepts writes, so clients need not look for the leader.
      { api: address, role: self ? 'Leader' : 'Follower' },
    ])
    return sendData(reply, Object.fromEntries(peers))
  })

  api.get('/stats', { schema }, (_request, reply) => {
    const { state, revision, viewRevision, keys, leases, sizeBytes, quotaBytes } = catalog.status()
    const sizes = { keys, leases, sizeBytes, quotaBytes: quotaBytes ?? null }
    return sendData(reply, { state, revision, viewRevision, ...sizes })
  })
}
