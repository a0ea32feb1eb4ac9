import { once } from 'node:events'
import { createServer } from 'node:http'
import type { AddressInfo } from 'node:net'
import { fileURLToPath } from 'node:url'
import { FakeClock } from '@rollcall/runtime/testing'
import { expect, onTestFinished, test } from 'vitest'
import { OtherNodes } from './other-nodes.ts'
import { clusterFile } from './records.ts'

const SECOND_RELEASE = fileURLToPath(new URL('../../testing/second-release', import.meta.url))

/** A node `n1` whose `--join` is one address, which gives these answers in turn. */
async function setUp(...answers: object[]) {
  const server = createServer((_request, response) => {
    response.end(JSON.stringify({ zone: 'default', catalog: null, ...answers.shift() }))
  }).listen(0, '127.0.0.1')
  onTestFinished(() => void server.close())
  await once(server, 'listening')
  const address = `127.0.0.1:${(server.address() as AddressInfo).port}`
  const cluster = clusterFile(SECOND_RELEASE)
  const config = { id: 'n1', zone: 'default', join: [address], peers: [] }
  const neighbours = new OtherNodes({
    config,
    cluster,
    certificate: undefined,
    clock: new FakeClock(),
  })
  return { neighbours, address, cluster }
}

test('an address that has led to another node is never that of this node', async () => {
  const { neighbours, address } = await setUp({ node: 'n1' }, { node: 'n2' }, { node: 'n1' })
  expect((await neighbours.ask()).own).toEqual([address])
  expect((await neighbours.ask()).reports).toMatchObject([{ node: 'n2', address }])
  expect((await neighbours.ask()).own).toEqual([])
})

test('a node of another zone has answered and has no vote; another server has not answered', async () => {
  const { neighbours, address } = await setUp({ node: 'n2', zone: 'west' }, {})
  expect(await neighbours.ask()).toEqual({
    reports: [],
    own: [],
    silent: new Map(),
    rejecting: new Map(),
    ofOtherZones: [expect.objectContaining({ node: 'n2', zone: 'west' })],
  })
  expect((await neighbours.ask()).silent.get(address)).toContain('not as a node')
})

test('finds the nodes in a file of release 0.2.0, but opens no tunnel before a peer is alive', async () => {
  const { neighbours, address, cluster } = await setUp()
  await cluster.read()
  expect(neighbours.seeds).toEqual([address, '127.0.0.1:25501'])
  expect(neighbours.tunnelAddresses).toEqual([])
})

const UNREACHABLE = { ID: '10', name: 'n2', peerURLs: [], clientURLs: [], isLearner: false }
const RESPONDING = { state: 'running', url: '', memberId: 'a', revision: 1 } as const

test.each([
  [RESPONDING, true],
  [{ ...RESPONDING, state: 'failed' }, false],
  [{ ...RESPONDING, revision: undefined }, false],
  [{ ...RESPONDING, memberId: 'b' }, false],
  [undefined, false],
])('a node without a member takes the report %j as available: %s', async (member, expected) => {
  const { neighbours } = await setUp({ node: 'n2', catalog: { member } })
  expect(await neighbours.isAvailable(UNREACHABLE, undefined)).toBe(expected)
})

test('a node with a member needs the raft port of each member but its own', async () => {
  const { neighbours } = await setUp({ node: 'n2', catalog: { member: RESPONDING } })
  expect(await neighbours.isAvailable(UNREACHABLE, { ...RESPONDING, memberId: 'b' })).toBe(false)
  expect(await neighbours.isAvailable(UNREACHABLE, RESPONDING)).toBe(true)
})
