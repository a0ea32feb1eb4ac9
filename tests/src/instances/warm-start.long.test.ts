/**
 * What a node restores after it was stopped or killed, and with a damaged file.
 *
 * @module
 */

import { readFile, readdir, writeFile } from 'node:fs/promises'
import { join } from 'node:path'
import { Registrar, RollcallClient } from '@rollcall/client'
import {
  API_BASE,
  type Explanation,
  type Instance,
  type ServiceView,
  type ServiceList,
} from '@rollcall/protocol'
import { start, systemClock } from '@rollcall/runtime'
import { temporaryFolder, until } from '@rollcall/runtime/testing'
import { expect, test } from 'vitest'
import { call, callJson, instanceUrl, registration, serviceUrl, TTL_MS } from '../support/http.ts'
import { runCli } from '../support/run-cli.ts'
import { startServer, type Server } from '../support/spawn-server.ts'
import { EventStream } from '../support/sse.ts'

const FILE = 'instances.ndjson'

test('restores its instances after a restart and keeps each for a full ttl or while it is renewed', async () => {
  await using folder = await temporaryFolder()
  const data = folder.path
  const before = await withServer(data, async (server) => {
    await register(server, 'kept', { ttlMs: TTL_MS, metadata: { rack: 'r1' }, tags: ['blue'] })
    await register(server, 'silent', { ttlMs: TTL_MS })
    await register(server, 'patient', { ttlMs: 20 * TTL_MS })
    await register(server, 'gone')
    expect((await call(urlOf(server, 'gone'), { method: 'DELETE' })).status).toBe(204)
    return instancesOf(server)
  })

  const startedAtMs = systemClock.monotonicMs()
  await using server = await startServer({ data })
  const after = await instancesOf(server)
  expect(after.map(contentOf)).toEqual(before.map(contentOf))
  expect(after.map(({ id }) => id)).toEqual(['kept', 'patient', 'silent'])

  await using watch = await EventStream.open(`${server.url}${API_BASE}/watch?service=shop`)
  expect((await call(`${urlOf(server, 'kept')}/heartbeat`, { method: 'POST' })).status).toBe(204)
  const keeping = new AbortController()
  const kept = renewUntil(server, 'kept', keeping.signal)
  const { reason, atMs } = await watch.removal('silent')
  expect(reason).toBe('hidden')
  expect(atMs - startedAtMs).toBeGreaterThan(TTL_MS)
  expect(await explain(server, 'silent')).toMatchObject({ verdict: 'hidden' })
  expect(await explain(server, 'kept')).toMatchObject({ verdict: 'visible' })
  expect(await explain(server, 'patient')).toMatchObject({ verdict: 'visible' })
  keeping.abort()
  await kept

  const back = await call(`${urlOf(server, 'silent')}/heartbeat`, { method: 'POST' })
  expect(back.status).toBe(204)
  expect(await explain(server, 'silent')).toMatchObject({ verdict: 'visible' })
})

test('a client that renews does not have to register again after a restart', async () => {
  await using folder = await temporaryFolder()
  const data = folder.path
  await using first = await startServer({ data })
  const { http } = first
  await using client = new RollcallClient({ servers: [first.url] })
  const registered: string[] = []
  const registrar = new Registrar({
    client,
    onRegistered: ({ id }) => {
      registered.push(id)
    },
  })
  await using _ = start(registrar)
  registrar.put({ service: 'shop', id: 'a', body: registration({ ttlMs: TTL_MS }) })
  await registrar.settled()
  const [before] = await instancesOf(first)
  expect((await first.stop()).code).toBe(0)

  await using second = await startServer({ data, http })
  const hasRenewed = async () => {
    const { history } = await explain(second, 'a')
    return history.some(({ event }) => event === 'claimed') || undefined
  }
  await until('the new process is its home', hasRenewed)
  expect((await instancesOf(second)).map(contentOf)).toEqual([before].flatMap(contentsOf))
  expect(registered).toEqual(['a'])
})

test.each([
  ['truncated', (bytes: Buffer) => bytes.subarray(0, bytes.length - 40)],
  ['with one flipped bit', flipped],
  ['empty', () => Buffer.alloc(0)],
])('sets a damaged file aside (%s) with a warning and starts empty', async (_, damage) => {
  await using folder = await temporaryFolder()
  const data = folder.path
  await withServer(data, (server) => register(server, 'a'))
  const damaged = damage(await readFile(join(data, FILE)))
  await writeFile(join(data, FILE), damaged)

  await withServer(data, async (server) => {
    expect(await servicesOf(server)).toEqual(['infra.discovery'])
    const warned = server.stderr.filter((line) => line.includes('"level":"warn"'))
    expect(warned.join('\n')).toContain('renamed it')
    const aside = (await readdir(data)).filter((name) => name.startsWith(`${FILE}.damaged-`))
    expect(aside).toHaveLength(1)
    expect(await readFile(join(data, aside[0] ?? ''))).toEqual(damaged)
    await register(server, 'b')
  })

  await withServer(data, async (server) => {
    expect((await instancesOf(server)).map(({ id }) => id)).toEqual(['b'])
  })
})

test('rejects a second server on a data folder until the first is stopped or killed', async () => {
  await using first = await startServer()
  const { data } = first
  const second = ['server', '--http', '127.0.0.1:0', '--data', data]
  const refused = await runCli(second)
  expect(refused.code).toBe(1)
  expect(refused.stdout).toBe('')
  expect(refused.stderr).toContain(`process ${first.pid}`)
  expect(refused.stderr).toContain(data)
  expect(refused.stderr).toContain('--data')
  expect((await call(`${first.url}/readyz`)).status).toBe(200)

  await first.kill9()
  await withServer(data, (server) => register(server, 'a'))
  await using third = await startServer({ data })
  expect((await instancesOf(third)).map(({ id }) => id)).toEqual(['a'])
})

test('rejects a second server in another container until the first is killed', async () => {
  await using first = await startServer()
  const { data } = first
  // As seen from another container: a lock file with a process id that does not exist here.
  await writeFile(join(data, 'lock'), '{"pid":4194305,"startedAt":"1"}\n')
  const refused = await runCli(['server', '--http', '127.0.0.1:0', '--data', data])
  expect(refused.code).toBe(1)
  expect(refused.stderr).toContain('perhaps in another container')
  expect((await call(`${first.url}/readyz`)).status).toBe(200)

  await first.kill9()
  await withServer(data, (server) => register(server, 'a'))
})

/** Runs a server on a data folder, and stops it with SIGTERM. */
async function withServer<T>(data: string, use: (server: Server) => Promise<T>): Promise<T> {
  await using server = await startServer({ data })
  const result = await use(server)
  expect((await server.stop()).code).toBe(0)
  return result
}

function urlOf(server: Server, id: string): string {
  return instanceUrl(server.url, 'shop', id)
}

async function register(
  server: Server,
  id: string,
  more: Parameters<typeof registration>[0] = {},
): Promise<void> {
  await callJson(urlOf(server, id), { method: 'PUT', body: registration(more) })
}

async function instancesOf(server: Server): Promise<readonly Instance[]> {
  const { instances } = await callJson<ServiceView>(serviceUrl(server.url, 'shop'))
  return instances.toSorted((left, right) => (left.id < right.id ? -1 : 1))
}

/** Removes the fields that differ between processes. */
function contentOf(instance: Instance): Partial<Instance> {
  const content: Partial<Instance> = { ...instance }
  delete content.revision
  delete content.home
  delete content.lastRenewedAt
  return content
}

function contentsOf(instance: Instance | undefined): Partial<Instance>[] {
  return instance ? [contentOf(instance)] : []
}

async function servicesOf(server: Server): Promise<readonly string[]> {
  const { services } = await callJson<ServiceList>(`${server.url}${API_BASE}/services`)
  return services.map(({ service }) => service)
}

function explain(server: Server, id: string): Promise<Explanation> {
  return callJson<Explanation>(`${server.url}${API_BASE}/explain?service=shop&id=${id}`)
}

/** Renews every third of the ttl, as a client does. */
async function renewUntil(server: Server, id: string, signal: AbortSignal): Promise<void> {
  while (await systemClock.sleep(TTL_MS / 3, signal)) {
    await call(`${urlOf(server, id)}/heartbeat`, { method: 'POST' })
  }
}

function flipped(bytes: Buffer): Buffer {
  const copy = Buffer.from(bytes)
  const middle = Math.floor(copy.length / 2)
  copy.writeUInt8(copy.readUInt8(middle) ^ 1, middle)
  return copy
}
