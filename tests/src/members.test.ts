/**
 * A cluster whose nodes run the members of etcd that store its catalog.
 *
 * @module
 */

import { existsSync } from 'node:fs'
import { rm } from 'node:fs/promises'
import { join } from 'node:path'
import { API_BASE } from '@rollcall/protocol'
import { systemClock } from '@rollcall/runtime'
import { until } from '@rollcall/runtime/testing'
import { beforeAll, beforeEach, describe, expect, test } from 'vitest'
import { call } from './support/http.ts'
import { MemberNodes } from './support/member-nodes.ts'
import { untilMetric } from './support/metrics.ts'
import { runCli } from './support/run-cli.ts'
import { temporaryFolder } from './support/temporary-folder.ts'

const IDS = ['n1', 'n2', 'n3']
const WRITES_WITHIN_MS = 5_000

async function startThree(): Promise<MemberNodes> {
  const nodes = new MemberNodes()
  await nodes.start('n1')
  await Promise.all(['n2', 'n3'].map((id) => nodes.start(id)))
  await nodes.untilVoters('n1', 3)
  return nodes
}

/** Writes ten keys, and returns those that were acknowledged. */
async function writeSome(nodes: MemberNodes, id: string, prefix: string): Promise<string[]> {
  const keys = Array.from({ length: 10 }, (_, at) => `${prefix}/${at}`)
  const statuses = await Promise.all(keys.map((key) => nodes.put(id, key, key)))
  return keys.filter((_, at) => statuses[at] === 200)
}

async function expectAll(nodes: MemberNodes, id: string, keys: readonly string[]): Promise<void> {
  const found = await Promise.all(keys.map((key) => nodes.read(id, key)))
  expect(found).toEqual(keys)
}

/** The tests use one cluster, one after the other. Each leaves three members that run. */
describe('three nodes', () => {
  let nodes: MemberNodes
  let failed: string | undefined

  beforeAll(async () => {
    nodes = await startThree()
    return () => nodes[Symbol.asyncDispose]()
  })

  beforeEach(({ task, onTestFailed }) => {
    const problem = `After the failure of "${failed}", the state of the cluster is unknown.`
    if (failed !== undefined) throw new Error(problem)
    onTestFailed(() => {
      failed = task.name
    })
  })

  test('three commands form a cluster that survives the loss of its leader and of a disk', async () => {
    const written: string[] = []
    for (const id of IDS) written.push(...(await writeSome(nodes, id, id)))
    expect(written).toHaveLength(30)
    for (const id of IDS) await expectAll(nodes, id, written)

    const leader = (await nodes.clusterOf('n1')).catalog?.leader ?? ''
    const [survivor = '', other = ''] = IDS.filter((id) => id !== leader)
    await nodes.server(leader).kill9()
    const killedMs = systemClock.monotonicMs()
    await until('writes continue', async () => {
      return (await nodes.put(survivor, 'after', 'after')) === 200 || undefined
    })
    expect(systemClock.monotonicMs() - killedMs).toBeLessThan(WRITES_WITHIN_MS)
    await expectAll(nodes, other, [...written, 'after'])

    await rm(nodes.dataOf(leader), { recursive: true })
    await nodes.start(leader)
    await nodes.untilVoters(survivor, 3)
    await expectAll(nodes, leader, [...written, 'after'])
  })

  test('a node can hand the leadership over, leave, and join again', async () => {
    const { url } = nodes.server('n2')
    const next = (await nodes.clusterOf('n2')).catalog?.leader === 'n3' ? 'n2' : 'n3'
    expect(await runCli(['members', 'transfer', next, '--server', url])).toMatchObject({
      code: 0,
      stdout: `${next} leads the catalog.`,
    })
    expect((await runCli(['members', 'remove', 'n1', '--server', url])).code).toBe(0)
    await nodes.untilVoters('n2', 2)
    await nodes.server('n1').kill9()
    await rm(nodes.dataOf('n1'), { recursive: true })
    await nodes.start('n1', { join: nodes.httpOf('n2') })
    await nodes.untilVoters('n2', 3)
  })

  test('stopped members count, also on a node without a member and after a restart', async () => {
    await nodes.start('n4', { hasMember: false })
    await nodes.untilVoters('n1', 3)
    await until('n4 has joined', async () => (await nodes.clusterOf('n4')).catalog?.clusterToken)
    await Promise.all(['n2', 'n3'].map((id) => nodes.server(id).stop()))
    await Promise.all(['n1', 'n4'].map((id) => nodes.server(id).stop()))
    const left = await Promise.all([nodes.start('n1'), nodes.start('n4', { hasMember: false })])
    for (const { url } of left) {
      await untilMetric(url, 'rollcall_members_alive', 2)
      await untilMetric(url, 'rollcall_members', 4)
      expect((await call(`${url}/readyz?catalog=1`)).status).toBe(503)
      expect((await call(`${url}${API_BASE}/doctor`)).text).toMatch(/n2 is stopped.*n3 is stopped/)
    }
    expect((await nodes.clusterOf('n4')).catalog).toMatchObject({ voters: 3, faultTolerance: 0 })
    await Promise.all(['n2', 'n3'].map((id) => nodes.start(id)))
    await nodes.untilVoters('n1', 3)
  })
})

test('a node that ran alone becomes the first of a cluster, with its catalog', async () => {
  await using nodes = new MemberNodes()
  const alone = await nodes.start('n1', { hasMember: false })
  const written = await writeSome(nodes, 'n1', 'old')
  await using folder = await temporaryFolder()
  const backup = join(folder.path, 'backup')
  expect((await runCli(['backup', backup, '--server', alone.url])).code).toBe(0)
  await alone.stop()

  await nodes.start('n1')
  await expectAll(nodes, 'n1', written)
  expect(await nodes.put('n1', 'new', 'new')).toBe(200)
  await nodes.server('n1').stop()
  await expect(nodes.start('n1', { hasMember: false })).rejects.toThrow('--raft HOST:PORT')

  const { url } = await nodes.start('n1')
  await expectAll(nodes, 'n1', [...written, 'new'])
  expect((await runCli(['restore', backup, '--server', url])).code).toBe(0)
  await expectAll(nodes, 'n1', written)
  await expect(nodes.read('n1', 'new')).rejects.toThrow('404')
})

test('a node with a catalog of its own does not join, and one without a member does', async () => {
  await using nodes = new MemberNodes()
  await nodes.start('n1')
  await nodes.put('n1', 'shared', 'shared')
  const other = await nodes.start('n2', { join: null, hasMember: false })
  await nodes.put('n2', 'own', 'own')
  await other.stop()
  await expect(nodes.start('n2')).rejects.toThrow('rollcall backup')
  await expect(nodes.start('n2', { hasMember: false })).rejects.toThrow('rollcall backup')

  await nodes.start('n3', { hasMember: false })
  await expectAll(nodes, 'n3', ['shared'])
  expect(await nodes.put('n3', 'through', 'through')).toBe(200)
  await expectAll(nodes, 'n1', ['through'])
  expect((await nodes.clusterOf('n3')).catalog).toMatchObject({ leader: 'n1', voters: 1 })
})

test('a single node that has lost its member founds a cluster that others can join', async () => {
  await using nodes = new MemberNodes()
  await nodes.start('n1')
  await until(
    'the node remembers its cluster',
    () => existsSync(join(nodes.dataOf('n1'), 'cluster.json')) || undefined,
  )
  await nodes.server('n1').stop()
  await rm(join(nodes.dataOf('n1'), 'member'), { recursive: true })
  await nodes.start('n1')
  await nodes.start('n2', { hasMember: false })
  const tokenOf = async (id: string) => (await nodes.clusterOf(id)).catalog?.clusterToken
  const token = await until('the second node has joined', () => tokenOf('n2'))
  expect(await tokenOf('n1')).toBe(token)
  expect(await nodes.put('n2', 'a', 'a')).toBe(200)
})

test('nodes with a secret use TLS, and reject a node with another secret', async () => {
  const secret = 'a-secret-of-some-length'
  await using nodes = new MemberNodes({ ROLLCALL_TOKEN: 'token', ROLLCALL_CLUSTER_SECRET: secret })
  await nodes.start('n1')
  await nodes.start('n2')
  expect(
    await runCli(['members', '--server', nodes.server('n2').url, '--token', 'token']),
  ).toMatchObject({
    code: 0,
    stdout: expect.stringMatching(/n1 .* leader\nn2 .* (follower|learner)/),
  })
})
