/**
 * A catalog that continues with one member after its majority is lost.
 *
 * @module
 */

import { readFile, rm } from 'node:fs/promises'
import { API_BASE, type Diagnosis } from '@rollcall/protocol'
import { until } from '@rollcall/runtime/testing'
import { expect, test } from 'vitest'
import { call, callJson } from '../support/http.ts'
import { MemberNodes } from '../support/member-nodes.ts'
import { runCli } from '../support/run-cli.ts'
import { EventStream } from '../support/sse.ts'

const IDS = ['n1', 'n2', 'n3']

/** Acquires a lock under a new lease, and returns its fencing token. */
async function tokenAt(url: string): Promise<number> {
  const post = <T>(path: string, body: object) =>
    callJson<T>(`${url}${API_BASE}${path}`, { method: 'POST', body })
  const { id: lease } = await post<{ id: number }>('/leases', { ttlMs: 600_000 })
  return (await post<{ token: number }>('/locks/job/acquire', { lease, owner: `o${lease}` })).token
}

async function risksAt(nodes: MemberNodes, id: string): Promise<string> {
  const { risks } = await callJson<Diagnosis>(`${nodes.server(id).url}${API_BASE}/doctor`)
  return risks.map(({ message }) => message).join('\n')
}

test('after a recovery on a member that is behind, all nodes reload, and tokens grow', async () => {
  await using nodes = new MemberNodes()
  await nodes.startAll(IDS)
  const { url: fourth } = await nodes.start('n4', { hasMember: false })
  await nodes.untilVoters('n1', 3)
  await nodes.putSoon('n1', 'kept')
  const recover = (id: string, ...force: string[]) =>
    runCli(['members', 'recover', '--server', nodes.server(id).url, ...force])
  const refused = (text: string) => ({ code: 1, stderr: expect.stringContaining(text) })
  expect(await recover('n1')).toMatchObject({
    code: 2,
    stderr: expect.stringContaining('add --force'),
  })
  expect(await recover('n1', '--force')).toMatchObject(refused('has a majority'))

  await nodes.server('n1').stop()
  for (let at = 0; at < 30; at += 1) await nodes.putSoon('n4', `lost/${at}`)
  const lostToken = await tokenAt(fourth)
  const lostRevision = (await nodes.clusterOf('n4')).catalog?.viewRevision ?? Infinity
  await using watch = await EventStream.open(`${fourth}${API_BASE}/watch?kv=lost/`)
  await Promise.all(['n2', 'n3'].map((id) => nodes.server(id).kill9()))

  await nodes.start('n1')
  const revision = await until('n1 says how current it is', async () => {
    return (await nodes.clusterOf('n1')).catalog?.member?.revision
  })
  expect(lostRevision - revision).toBeGreaterThanOrEqual(30)
  expect(lostRevision - revision).toBeLessThan(100)
  expect(await recover('n4', '--force')).toMatchObject(refused('has no running member'))
  expect(await recover('n1', '--force')).toMatchObject({ code: 0 })

  expect(await nodes.put('n1', 'new', 'new')).toBe(200)
  await nodes.untilRead('n4', 'new')
  expect(await nodes.read('n4', 'kept')).toBe('kept')
  expect(await nodes.statusOf('n4', 'lost/0')).toBe(404)
  await watch.next('resync', ({ event }) => event === 'resync')
  expect(await until('n4 grants the lock', () => tokenAt(fourth))).toBeGreaterThan(lostToken)
  expect((await nodes.clusterOf('n4')).catalog?.viewRevision).toBeGreaterThan(lostRevision)

  // Together, the old members would have a majority for the old catalog.
  await Promise.all(['n2', 'n3'].map((id) => nodes.start(id)))
  await nodes.untilVoters('n1', 3)
  for (const id of ['n2', 'n3']) {
    await nodes.untilRead(id, 'new')
    expect(await nodes.statusOf(id, 'lost/0')).toBe(404)
    const { file } = await nodes.logged(id, 'saved the catalog that this node had apart')
    expect(await readFile(String(file), 'utf8')).toContain('lost/0')
    expect(await risksAt(nodes, id)).toContain(String(file))
    await rm(String(file))
    expect(await risksAt(nodes, id)).not.toContain('given up')
  }
})

test('a node with a mistyped secret names the secret, and recovers only if the others are lost', async () => {
  await using nodes = new MemberNodes({ ROLLCALL_CLUSTER_SECRET: 'the-secret-of-the-cluster' })
  const join = await nodes.listOf(IDS)
  const mistyped = { join, env: { ROLLCALL_CLUSTER_SECRET: 'the-secert-of-the-cluster' } }
  const recover = () =>
    runCli(['members', 'recover', '--force', '--server', nodes.server('n1').url])
  await nodes.startAll(IDS)
  await nodes.untilVoters('n1', 3)
  await nodes.server('n1').stop()
  await nodes.start('n1', mistyped)
  await nodes.putSoon('n2', 'acknowledged')

  for (const id of IDS) {
    const risks = await until(`${id} names the secret`, async () => {
      const text = await risksAt(nodes, id)
      return text.includes('different values of --cluster-secret') ? text : undefined
    })
    expect(risks).not.toMatch(/members recover|members remove|is stopped|has lost/)
  }
  expect(await recover()).toMatchObject({
    code: 1,
    stderr: expect.stringContaining('--cluster-secret'),
  })

  // A new node with another secret has the address of a lost member, and none of its data.
  await nodes.stopAll(['n2', 'n3'])
  await rm(nodes.dataOf('n2'), { recursive: true })
  await nodes.start('n2', { join })
  await until('n1 recovers', async () => (await recover()).code === 0 || undefined)
})

test('a recovered node that finds the old majority says what each side has written', async () => {
  await using nodes = new MemberNodes()
  const old = ['n2', 'n3']
  await nodes.startAll(IDS)
  await nodes.untilVoters('n1', 3)
  for (const key of ['kept', 'changed', 'deleted']) await nodes.putSoon('n1', key)
  await Promise.all(old.map((id) => nodes.server(id).kill9()))
  const recover = ['members', 'recover', '--force', '--server', nodes.server('n1').url]
  await until('n1 recovers', async () => (await runCli(recover)).code === 0 || undefined)
  await nodes.putSoon('n1', 'recovered')
  await nodes.server('n1').kill9()
  await nodes.startAll(old)
  for (const id of old) {
    await nodes.untilRead(id, 'kept')
    await until(
      `${id} has a leader`,
      async () => (await nodes.clusterOf(id)).catalog?.leader ?? undefined,
    )
  }

  // A node offers its member to others up to a second after that member has a leader.
  await until('n1 can read the old catalog', async () => {
    await expect(nodes.start('n1')).rejects.toThrow(/has no changes.*that loses nothing/)
    return true
  })
  for (const key of ['changed', 'created']) await nodes.putSoon('n2', key, 'by the old majority')
  await call(`${nodes.server('n2').url}${API_BASE}/kv/deleted`, { method: 'DELETE' })
  await expect(nodes.start('n1')).rejects.toThrow('records written: 2, deleted: 1')
})
