import { mkdir, mkdtemp, rm } from 'node:fs/promises'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { silentLog, systemClock } from '@rollcall/runtime'
import { expect, onTestFinished, test } from 'vitest'
import { EtcdFailure } from '../../engines/etcd/index.ts'
import type { MemberStatus } from '../../instances/index.ts'
import { ClusterMemory } from './cluster-memory.ts'
import { clusterFile } from './records.ts'

const IDENTITY = { token: 'the-cluster', foundedAtMs: 1 }
const MEMBER = { ID: '1', name: 'n1', peerURLs: ['http://n1:2380'], isLearner: false }

async function setUp() {
  const folder = await mkdtemp(join(tmpdir(), 'rollcall-test-'))
  onTestFinished(() => rm(folder, { recursive: true }))
  const cluster = clusterFile(folder)
  const etcd = { hasMajority: true, answers: 0 }
  const ask = () =>
    etcd.hasMajority
      ? Promise.resolve({
          kvs: [{ value: Buffer.from(JSON.stringify(IDENTITY)) }],
          members: [MEMBER],
        } as never)
      : Promise.reject(new EtcdFailure('no_answer', 'there is no leader'))
  const others: MemberStatus[] = []
  const meet = (id: string, state: MemberStatus['state']) =>
    others.push({ id, address: `${id}:7070`, state } as MemberStatus)
  const memory = new ClusterMemory({
    cluster,
    neighbours: { others },
    prefix: '/rollcall',
    any: { ask },
    hasOwnCatalog: () => false,
    onReached: () => (etcd.answers += 1),
    clock: systemClock,
    log: silentLog,
  })
  return { memory, cluster, etcd, meet }
}

test('keeps the identity and the members while there is no majority', async () => {
  const { memory, cluster, etcd } = await setUp()
  expect(await memory.refresh()).toBe(true)
  etcd.hasMajority = false

  expect(await memory.refresh()).toBe(false)
  expect(memory.hasMajority).toBe(false)
  expect(etcd.answers).toBe(1)
  await cluster.read()
  expect(cluster.value).toEqual({ ...IDENTITY, nodes: [], members: [MEMBER] })
})

test('knows that a majority has answered, even if the file cannot be written', async () => {
  const { memory, cluster } = await setUp()
  await mkdir(`${cluster.path}.new`)

  await expect(memory.refresh()).rejects.toMatchObject({ code: 'EISDIR' })
  expect(memory.hasMajority).toBe(true)
})

test('saves at its stop the nodes that it has just met, even if they have stopped first', async () => {
  const { memory, cluster, etcd, meet } = await setUp()
  meet('removed-earlier', 'removed')
  meet('n2', 'alive')
  await memory.refresh()
  meet('n3', 'removed')
  etcd.hasMajority = false

  await memory.run(AbortSignal.abort())

  await cluster.read()
  expect(cluster.value?.nodes).toEqual(['n2:7070', 'n3:7070'])
})

test('saves no node at its stop if it has never reached its cluster', async () => {
  const { memory, cluster, etcd, meet } = await setUp()
  await cluster.update(() => ({ ...IDENTITY, nodes: ['n2:7070'] }))
  meet('stranger', 'alive')
  etcd.hasMajority = false

  await memory.run(AbortSignal.abort())

  expect(cluster.value?.nodes).toEqual(['n2:7070'])
})
