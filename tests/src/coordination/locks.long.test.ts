/**
 * Locks and elections on the engines that store them: the holder survives a crash of its node, owners
 * on several nodes share one queue, tokens keep growing when the catalog moves to another engine, and
 * one process takes over from a leader that was killed.
 *
 * @module
 */

import { connect } from '@rollcall/client'
import { API_BASE } from '@rollcall/protocol'
import { silentLog } from '@rollcall/runtime'
import { Child, temporaryFolder, until } from '@rollcall/runtime/testing'
import { EtcdMembers } from '@rollcall/server/testing'
import { expect, test } from 'vitest'
import { startServer } from '../support/spawn-server.ts'

type Json = Readonly<Record<string, unknown>>

const JSON_TYPE = { 'content-type': 'application/json' }

async function post(url: string, path: string, body: Json): Promise<Json> {
  const request = { method: 'POST', headers: JSON_TYPE, body: JSON.stringify(body) }
  const answer = await fetch(`${url}${API_BASE}${path}`, request)
  return answer.status === 204 ? {} : ((await answer.json()) as Json)
}

async function lock(url: string): Promise<Json> {
  return (await (await fetch(`${url}${API_BASE}/locks/job`)).json()) as Json
}

async function leaseOn(url: string): Promise<unknown> {
  return (await post(url, '/leases', { ttlMs: 60_000 }))['id']
}

/** Prints its token when it leads. */
const LEADING = `import { connect } from '@rollcall/client'
const work = ({ token, signal }) => {
  console.log(token)
  return new Promise((resolve) => signal.addEventListener('abort', resolve))
}
await connect().lead('job', work, { ttlMs: 5_000 })`

/** Kills the leader of three processes. */
async function expectOneSuccessor(one: string, other = one): Promise<void> {
  const start = (url: string) =>
    new Child({ args: ['--input-type=module', '-e', LEADING], env: { ROLLCALL_SERVER: url } })
  await using a = start(one)
  await using b = start(other)
  await using c = start(one)
  const all = [a, b, c]
  const tokens = () => all.flatMap(({ stdout }) => stdout.map(Number))
  const queue = async () => {
    const election = await (await fetch(`${other}${API_BASE}/elections/job`)).json()
    return (election as { queue: { token: number }[] }).queue.map(({ token }) => token)
  }
  await until('all campaign', async () => (await queue()).length === 3 || undefined)
  const [first, second, third] = await queue()
  const leader = await until('one leads', () => all.find(({ stdout }) => stdout.length > 0))
  await leader.kill9()
  await until('another one leads', () => tokens().length > 1 || undefined)
  expect(tokens().toSorted((left, right) => left - right)).toEqual([first, second])
  expect(await queue()).toEqual([second, third])
}

test('locks survive a crash, and their tokens grow from LMDB to etcd', async () => {
  await using folder = await temporaryFolder()
  const data = folder.path
  await using crashed = await startServer({ data })
  const lease = await leaseOn(crashed.url)
  const held = await post(crashed.url, '/locks/job/acquire', { owner: 'a', lease })
  const token = held['token'] as number
  expect(held).toEqual({ name: 'job', owner: 'a', held: true, token })
  await crashed.kill9()

  await using node = await startServer({ data })
  expect(await lock(node.url)).toEqual({ name: 'job', owner: 'a', token, waiting: 0 })
  const backup = await (await fetch(`${node.url}${API_BASE}/backup`)).text()

  await using etcd = await EtcdMembers.start({ members: 1 })
  const args = ['--etcd', etcd.endpoints.join(','), '--id']
  await using first = await startServer({ args: [...args, 'n1'] })
  await using second = await startServer({ args: [...args, 'n2'] })
  const restored = await fetch(`${first.url}${API_BASE}/restore`, {
    method: 'POST',
    headers: { 'content-type': 'application/x-ndjson' },
    body: backup,
  })
  expect(restored.status).toBe(200)

  const leases = [await leaseOn(first.url), await leaseOn(second.url)]
  const one = await post(first.url, '/locks/job/acquire', { owner: 'b', lease: leases[0] })
  expect(one).toMatchObject({ held: true })
  expect(one['token']).toBeGreaterThan(token)
  const next = post(second.url, '/locks/job/acquire?wait=60s', { owner: 'c', lease: leases[1] })
  await until('it waits', async () => (await lock(first.url))['waiting'] === 1 || undefined)
  await post(first.url, '/locks/job/release', { owner: 'b', token: one['token'] })
  const other = await next
  expect(other).toMatchObject({ owner: 'c', held: true })
  expect(other['token']).toBeGreaterThan(one['token'] as number)

  await expectOneSuccessor(first.url, second.url)

  const brief = await post(first.url, '/leases', { ttlMs: 4_000 })
  const refused = await post(first.url, '/locks/x/acquire', { owner: 'd', lease: brief['id'] })
  expect(refused).toMatchObject({ code: 'invalid_argument', details: { ttlMs: 4_000 } })
})

/** Uses its signal as most programs do, so the work throws when it aborts. The lease outlasts the test. */
const holding = (call: string) => `import { connect } from '@rollcall/client'
import { setTimeout } from 'node:timers/promises'
const registry = connect()
process.once('SIGUSR2', () => registry.close())
const work = async ({ signal }) => {
  console.log('begins')
  await setTimeout(1e9, undefined, { signal }).finally(() => console.log('ends'))
}
await registry.${call}('job', work, { ttlMs: 600_000 })`

test('lead and withLock hand over at SIGTERM and close(), and the process ends', async () => {
  await using node = await startServer()
  const handOver = async (call: string, isQueued: () => Promise<boolean>) => {
    const env = { ROLLCALL_SERVER: node.url }
    const start = () => new Child({ args: ['--input-type=module', '-e', holding(call)], env })
    await using first = start()
    await first.line('that it begins', (line) => line)
    await using second = start()
    await until('the second waits', async () => (await isQueued()) || undefined)
    const ends = [await first.stop('SIGTERM')]
    await second.line('that it begins', (line) => line)
    await using third = start()
    await until('the third waits', async () => (await isQueued()) || undefined)
    ends.push(await third.stop('SIGTERM'), await second.stop('SIGUSR2'))
    expect([first.stdout, second.stdout]).toEqual([
      ['begins', 'ends'],
      ['begins', 'ends'],
    ])
    expect([first.stderr, third.stderr]).toEqual([[], []])
    return ends.map(({ code, signal }) => signal ?? code)
  }
  const queue = async () =>
    ((await (await fetch(`${node.url}${API_BASE}/elections/job`)).json()) as { queue: Json[] })
      .queue
  const [leads, locks] = await Promise.all([
    handOver('lead', async () => (await queue()).length === 2),
    handOver('withLock', async () => (await lock(node.url))['waiting'] === 1),
  ])
  expect(leads).toEqual([expect.toBeOneOf(['SIGTERM', 0]), expect.toBeOneOf(['SIGTERM', 0]), 0])
  // The work under a lock is not done, so its error reaches the program.
  expect(locks).toEqual(['SIGTERM', 'SIGTERM', 1])
  expect([await queue(), await lock(node.url)]).toMatchObject([[], { owner: null }])
})

test('clients work one after another, and stop in time', async () => {
  await using node = await startServer()
  const clients = Array.from({ length: 5 }, () => connect({ server: node.url, log: silentLog }))
  const tokens: number[] = []
  let running = 0
  const work = async ({ token }: { readonly token: number }) => {
    running += 1
    expect(running).toBe(1)
    await lock(node.url)
    tokens.push(token)
    running -= 1
  }
  await Promise.all(clients.map((client) => client.withLock('job', work)))
  expect(tokens).toHaveLength(5)
  expect(tokens).toEqual(tokens.toSorted((one, two) => one - two))
  expect(await lock(node.url)).toEqual({ name: 'job', owner: null, waiting: 0 })

  await expectOneSuccessor(node.url)

  const [client] = clients
  const lost = client?.withLock(
    'job',
    async ({ signal }) => {
      await node.kill9()
      await until('it is aborted', async () => signal.aborted || undefined)
    },
    { ttlMs: 4_000 },
  )
  await expect(lost).rejects.toMatchObject({ code: 'lease_lost' })
  await Promise.all(clients.map((one) => one.close()))
})
