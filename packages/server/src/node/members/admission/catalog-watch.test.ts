import { once } from 'node:events'
import { mkdtempSync, rmSync } from 'node:fs'
import { createServer } from 'node:http'
import type { AddressInfo } from 'node:net'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { silentLog } from '@rollcall/runtime'
import { FakeClock } from '@rollcall/runtime/testing'
import { expect, onTestFinished, test } from 'vitest'
import { AnyMember } from '../../../engines/etcd/index.ts'
import type { MemberStatus } from '../../../instances/index.ts'
import { ClusterMemory } from '../cluster-memory.ts'
import { OtherNodes } from '../other-nodes.ts'
import { clusterFile } from '../records.ts'
import { CatalogWatch } from './catalog-watch.ts'

test('a node that follows its member into another cluster opens no tunnel before its restart', async () => {
  const catalog = {
    clusterToken: 'other',
    foundedAt: 1,
    leader: 'n1',
    etcdMembers: [{ name: 'n1' }],
  }
  const server = createServer((_request, response) => {
    response.end(JSON.stringify({ node: 'n1', zone: 'default', catalog }))
  }).listen(0, '127.0.0.1')
  const folder = mkdtempSync(join(tmpdir(), 'rollcall-rival-'))
  onTestFinished(() => {
    server.close()
    rmSync(folder, { recursive: true })
  })
  await once(server, 'listening')
  const address = `127.0.0.1:${(server.address() as AddressInfo).port}`
  const cluster = clusterFile(folder)
  const members = [{ ID: '1', name: 'n1', peerURLs: [], isLearner: false }]
  await cluster.update(() => ({ token: 'own', foundedAtMs: 2, nodes: [], members }))
  const config = { id: 'n4', zone: 'default', join: [], peers: [] }
  const parts = { config, folder, cluster, clock: new FakeClock(), log: silentLog }
  const neighbours = new OtherNodes({ ...parts, certificate: undefined })
  neighbours.follow({ members: () => [{ id: 'n1', address, state: 'alive' } as MemberStatus] })
  const unused = { any: new AnyMember([], parts.clock), hasOwnCatalog: () => false, onReached() {} }
  const memory = new ClusterMemory({ ...parts, ...unused, neighbours, prefix: '/rollcall' })
  expect(neighbours.tunnelAddresses).toEqual([address])

  await new CatalogWatch({ ...parts, memory, neighbours, local: undefined }).look()

  expect(cluster.value).toMatchObject({ token: 'other', nodes: [address], hasStrayMember: false })
  expect(neighbours.tunnelAddresses).toEqual([])
})
