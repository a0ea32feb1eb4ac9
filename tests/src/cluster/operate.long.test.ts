/**
 * Tasks of operators in a cluster, and common mistakes.
 *
 * @module
 */

import { API_BASE, type Explanation, type MemberList } from '@rollcall/protocol'
import { freePort, until } from '@rollcall/runtime/testing'
import { expect, test } from 'vitest'
import { Cluster } from '../support/cluster.ts'
import { clusterOf, statesOf } from '../support/cluster-status.ts'
import { namesOf, registerAt } from '../support/fleet.ts'
import { call, callJson, instanceUrl } from '../support/http.ts'
import { metric } from '../support/metrics.ts'
import { runCli, runCliJson } from '../support/run-cli.ts'
import { Churn, SdkClients } from '../support/sdk-clients.ts'
import { startServer } from '../support/spawn-server.ts'
import { idsAt, untilAllShow, Witness } from '../support/witness.ts'

const REFUSED = 'rollcall_peer_refusals_total\\{reason="wrong_secret"\\}'

const CLIENTS = 30

const STEADY = { ttlMs: 3_600_000 }

test.concurrent('every node explains an instance that was changed at another', async () => {
  await using cluster = await Cluster.start()
  const [a = '', b = '', c = ''] = cluster.urls
  await registerAt(a, { service: 'shop', ids: ['here', 'gone'] }, STEADY)
  await untilAllShow(cluster.urls, { service: 'shop', ids: ['here', 'gone'] })
  expect((await call(instanceUrl(b, 'shop', 'gone'), { method: 'DELETE' })).status).toBe(204)
  await untilAllShow(cluster.urls, { service: 'shop', ids: ['here'] })
  for (const [at, url] of [
    ['a', a],
    ['b', b],
    ['c', c],
  ] as const) {
    expect(await explain(url, 'here')).toMatchObject({ verdict: 'visible', node: at })
    const gone = await explain(url, 'gone')
    expect(gone).toMatchObject({ verdict: 'cancelled', node: at })
    expect(gone.history.map(({ event }) => event)).toEqual(['registered', 'cancelled'])
    expect(await explain(url, 'nobody')).toMatchObject({ verdict: 'never_registered' })
  }
})

test.concurrent('an operator can list lost nodes and remove them', async () => {
  await using cluster = await Cluster.start()
  const env = { ROLLCALL_SERVER: cluster.url('b') }
  const table = await runCli(['members'], env)
  expect(table).toMatchObject({
    code: 0,
    stderr: expect.stringContaining('do not share a catalog'),
  })
  expect(table.stdout.match(/\balive\b/g)).toHaveLength(3)
  expect((await runCli(['members', 'remove', 'nobody'], env)).code).toBe(3)

  await cluster.node('a').kill9()
  const isLost = async () => (await statesOf(cluster.url('b')))['a'] === 'lost' || undefined
  await until('the dead node is lost', isLost)
  const { members } = await runCliJson<MemberList>(['members'], env)
  expect(members.map(({ id, planes }) => `${id} ${planes.instances.state}`)).toEqual([
    'a lost',
    'b alive',
    'c alive',
  ])
  expect((await runCli(['members'], env)).stdout).toMatch(/^a\b.*\blost\b/m)

  expect((await runCli(['members', 'remove', 'a'], env)).code).toBe(0)
  expect(eventsOf(cluster, 'b', 'a')).toEqual([
    'admitted a node',
    'a node is lost',
    'removed a node',
  ])
  for (const name of ['b', 'c']) {
    const isGone = async () => {
      const { instances } = await clusterOf(cluster.url(name))
      return (instances.members === 2 && instances.alive === 2) || undefined
    }
    await until(`${name} counts two members`, isGone)
  }
  // Other nodes now expire the instances of the removed node. The node may join again.
  await cluster.start('a')
  await cluster.agree()
  expect((await clusterOf(cluster.url('b'))).instances).toMatchObject({ members: 3, alive: 3 })
  expect(eventsOf(cluster, 'b', 'a').at(-1)).toBe('admitted a node')
  expect(eventsOf(cluster, 'c', 'a')).toEqual([
    'admitted a node',
    'a node is lost',
    'a node was removed',
    'admitted a node',
  ])
})

// Containers get a random host name, which is the default id.
test.concurrent('a machine that returns with new names does not isolate the others', async () => {
  const https: string[] = []
  for (let at = 0; at < 3; at += 1) https.push(`127.0.0.1:${await freePort()}`)
  const [atA = '', atB = '', atC = ''] = https
  const start = (id: string, http: string) =>
    startServer({ http, args: ['--id', id, '--peers', https.join(',')] })
  await using a = await start('a', atA)
  await using b = await start('b', atB)
  for (const name of ['c1', 'c2', 'c3']) {
    await using c = await start(name, atC)
    const isAlive = async () => (await statesOf(a.url))[name] === 'alive' || undefined
    await until(`${name} is a member`, isAlive)
    await c.kill9()
    const isLost = async () => (await statesOf(a.url))[name] === 'lost' || undefined
    await until(`${name} is lost`, isLost)
  }
  const expected = { members: 3, alive: 2, replaced: 2, minority: false }
  for (const { url } of [a, b]) {
    const isSettled = async () => (await clusterOf(url)).instances.alive === 2 || undefined
    await until('the last one is lost', isSettled)
    expect((await clusterOf(url)).instances).toMatchObject(expected)
  }
  const { stdout } = await runCli(['members'], { ROLLCALL_SERVER: a.url })
  expect(stdout.match(/\breplaced\b/g)).toHaveLength(2)
  const logged = a.stderr.filter((line) => line.includes('a lost node was replaced'))
  expect(logged.map((line) => JSON.parse(line) as unknown)).toMatchObject([
    { level: 'info', member: 'c1', address: atC, by: 'c2' },
    { member: 'c2', by: 'c3' },
  ])
})

test.concurrent('a second node with the same id exits with an error, and the first keeps running', async () => {
  await using cluster = await Cluster.start({ names: ['a', 'b'] })
  const data = `${cluster.node('a').data}/other`
  const args = ['server', '--http', '127.0.0.1:0', '--data', data, '--id', 'a']
  for (const peer of ['a', 'b']) {
    const refused = await runCli([...args, '--peers', new URL(cluster.url(peer)).host])
    expect([peer, refused]).toMatchObject([peer, { code: 1, stdout: '' }])
    expect(refused.stderr).toMatch(/Another node named "a" already runs at 127\.0\.0\.1:\d+;.*--id/)
  }
  expect((await call(`${cluster.url('a')}/readyz`)).status).toBe(200)
  await registerAt(cluster.url('a'), { service: 'shop', ids: ['one'] }, STEADY)
  await untilAllShow(cluster.urls, { service: 'shop', ids: ['one'] })
})

test.concurrent('nodes with different secrets form no cluster, and log the reason', async () => {
  const [atA, atB] = [`127.0.0.1:${await freePort()}`, `127.0.0.1:${await freePort()}`]
  const start = (id: string, http: string, more: readonly string[]) =>
    startServer({ http, args: ['--id', id, ...more] })
  await using a = await start('a', atA, ['--peers', atB, '--cluster-secret', 'the-first-secret'])
  await using b = await start('b', atB, ['--peers', atA, '--cluster-secret', 'another-secret'])
  await registerAt(a.url, { service: 'shop', ids: ['at-a'] }, STEADY)
  await registerAt(b.url, { service: 'shop', ids: ['at-b'] }, STEADY)
  for (const { url } of [a, b]) {
    const isCounted = async () => ((await metric(url, REFUSED)) ?? 0) > 1 || undefined
    await until('refusals are counted, again and again', isCounted)
    expect((await clusterOf(url)).instances).toMatchObject({ members: 1, alive: 1 })
  }
  expect(await idsAt(a.url, 'shop')).toEqual(new Set(['at-a']))
  expect(await idsAt(b.url, 'shop')).toEqual(new Set(['at-b']))
  for (const { stderr } of [a, b]) {
    expect(stderr.join('\n')).toMatch(/secret/)
    expect(stderr.join('\n')).not.toMatch(/the-first-secret|another-secret/)
  }
})

test.concurrent('two rolling restarts hide no instance from any reader', async () => {
  await using cluster = await Cluster.start()
  const { urls } = cluster
  const ids = namesOf('live', CLIENTS)
  await using clients = new SdkClients(urls)
  await clients.register('shop', ids)
  await untilAllShow(urls, { service: 'shop', ids })
  await using witness = new Witness({ urls, service: 'shop', expected: ids })
  await using churn = new Churn(urls)

  for (const signal of ['SIGTERM', 'SIGINT'] as const) {
    for (const name of cluster.names) {
      const { code } = await cluster.node(name).stop(signal)
      expect([name, signal, code]).toEqual([name, signal, 0])
      await cluster.start(name)
      await witness.lookAgain()
      await untilAllAlive(cluster)
    }
  }
  await witness.lookAgain()
  expect(witness.lapses).toEqual([])
  expect(clients.lost).toEqual([])
  await churn.stop()
  await cluster.agree()
})

/** The log lines of a node about another, each with the address of that node or of the client that removed it. */
function eventsOf(cluster: Cluster, at: string, member: string): readonly string[] {
  const lines = cluster.node(at).stderr.filter((line) => line.includes(`"member":"${member}"`))
  return lines.map((line) => {
    const { msg, from } = JSON.parse(line) as { readonly msg: string; readonly from?: string }
    const hasAddress = msg === 'admitted a node' || msg === 'removed a node'
    expect([msg, from]).toEqual([msg, hasAddress ? '127.0.0.1' : undefined])
    return msg
  })
}

/** Waits until the cluster is complete, before the next restart. */
async function untilAllAlive(cluster: Cluster): Promise<void> {
  const isWhole = async () => {
    const seen = await Promise.all(cluster.urls.map(statesOf))
    const are = cluster.names.every((name) => seen.every((states) => states[name] === 'alive'))
    return are || undefined
  }
  await until('every node sees all others as alive', isWhole)
}

function explain(url: string, id: string): Promise<Explanation> {
  return callJson<Explanation>(`${url}${API_BASE}/explain?service=shop&id=${id}`)
}
