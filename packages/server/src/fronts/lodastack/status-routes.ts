/**
 * `/peer` and `/stats`: the status of the registry itself.
 *
 * @module
 */

import type { FastifyInstance } from 'fastify'
import { toOperate } from '../../operations/index.ts'
import { sendData } from './answers.ts'

const schema = { hide: true }

export function addStatusRoutes(api: FastifyInstance): void {
  api.get('/peer', { schema }, (request, reply) => {
    const { cluster } = request.operations
    const members = cluster.members().filter(({ state }) => state !== 'removed')
    const peers = members.map(({ address, self }) => [
      address,
      // Every node accepts writes, so clients need not look for the leader.
      { api: address, role: self ? 'Leader' : 'Follower' },
    ])
    return sendData(reply, Object.fromEntries(peers))
  })

  api.get('/stats', { schema }, (request, reply) => {
    request.operations.demand('catalog.status', [toOperate('read')])
    const { catalog } = request.operations
    const { state, revision, viewRevision, keys, leases, sizeBytes, quotaBytes } = catalog.status()
    const sizes = { keys, leases, sizeBytes, quotaBytes: quotaBytes ?? null }
    return sendData(reply, { state, revision, viewRevision, ...sizes })
  })
}
