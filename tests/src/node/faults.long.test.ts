/**
 * Suspended and killed nodes, and clients that send invalid data.
 *
 * @module
 */

import { Registrar, RollcallClient } from '@rollcall/client'
import {
  API_BASE,
  type Explanation,
  type KeepAliveAnswer,
  type ServiceView,
} from '@rollcall/protocol'
import { seededRandom, start, systemClock } from '@rollcall/runtime'
import { until } from '@rollcall/runtime/testing'
import { expect, test } from 'vitest'
import { CatalogClient, done } from '../support/catalog-client.ts'
import { complaintsIn } from '../support/complaints.ts'
import { call, callJson, instanceUrl, registration, serviceUrl, TTL_MS } from '../support/http.ts'
import { stateOf } from '../support/processes.ts'
import { openAll } from '../support/raw-socket.ts'
import { runCli } from '../support/run-cli.ts'
import { startServer, type Server } from '../support/spawn-server.ts'
import { EventStream } from '../support/sse.ts'

/** A node checks the time four times a second, so it cannot detect a shorter stall. */
const TICKS_MS = 500

test.concurrent.each([3_000, 7_000])(
  'a node that was suspended for %i ms evicts only instances that stay silent afterwards',
  async (stillMs) => {
    await using server = await startServer()
    await using client = new RollcallClient({ servers: [server.url] })
    const registrar = new Registrar({ client })
    await using _ = start(registrar)
    registrar.put({ service: 'shop', id: 'renewing', body: registration({ ttlMs: TTL_MS }) })
    await registrar.settled()
    await using watch = await EventStream.open(`${server.url}${API_BASE}/watch?service=shop`)
    await watch.snapshot()
    const registeredAtMs = systemClock.monotonicMs()
    const body = registration({ ttlMs: TTL_MS })
    await callJson(instanceUrl(server.url, 'shop', 'silent'), { method: 'PUT', body })

    const stoodMs = await standStill(server, stillMs)
    expect(await idsOf(server)).toEqual(['renewing', 'silent'])

    const { atMs } = await watch.removal('silent')
    expect(atMs - registeredAtMs - stoodMs).toBeGreaterThan(TTL_MS - TICKS_MS)
    expect(watch.removed.map(({ id }) => id)).toEqual(['silent'])
    expect(await idsOf(server)).toEqual(['renewing'])
  },
)

test.concurrent('a resumed node does no work for clients that have given up', async () => {
  await using server = await startServer()
  const body = JSON.stringify(registration())
  const path = (id: string) => new URL(instanceUrl(server.url, 'shop', id)).pathname
  const requests = Array.from({ length: 300 }, (_, at) =>
    Buffer.from(
      `PUT ${path(`gone-${at}`)} HTTP/1.1\r\nHost: x\r\nContent-Type: application/json\r\nContent-Length: ${body.length}\r\n\r\n${body}`,
    ),
  )
  server.child.signal('SIGSTOP')
  const abandoned = await openAll(server.url, requests)
  abandoned[Symbol.dispose]()
  await standStill(server, 2_000)
  await callJson(instanceUrl(server.url, 'shop', 'live'), { method: 'PUT', body: registration() })
  expect(await idsOf(server)).toEqual(['live'])
})

test.concurrent('a suspension of the node shortens no lease', async () => {
  await using server = await startServer()
  await using client = new CatalogClient(server.url)
  const granted = ['a', 'b', 'c'].map(async (name) => done(await client.grant(TTL_MS, name)))
  const ids = (await Promise.all(granted)).map(({ answer }) => answer.id)
  await standStill(server, 2 * TTL_MS)
  // The client renews late, which is the second fault.
  await systemClock.sleep(TTL_MS / 3, new AbortController().signal)
  const answer = await client.read<KeepAliveAnswer>('/leases/keepalive', {
    method: 'POST',
    json: { ids },
  })
  expect(answer.missing).toEqual([])
})

test('invalid and incomplete requests do not affect other clients', async () => {
  await using server = await startServer()
  await using watch = await EventStream.open(`${server.url}${API_BASE}/watch?service=shop`)
  await watch.snapshot()
  using garbage = await openAll(server.url, GARBAGE)
  using halves = await openAll(server.url, HALVES)

  for (const id of ['a', 'b', 'c']) {
    const url = instanceUrl(server.url, 'shop', id)
    await callJson(url, { method: 'PUT', body: registration() })
    await watch.next(`that ${id} came`, ({ event, data }) => {
      return event === 'change' && JSON.stringify(data).includes(`"id":"${id}"`)
    })
  }
  for (const { socket, bytes } of garbage.sent) {
    await socket.closed()
    expect([bytes, socket.received]).toEqual([bytes, expect.stringMatching(REFUSAL)])
  }
  for (const { socket, bytes } of halves.sent) {
    expect([bytes, socket.received]).toEqual([bytes, ''])
  }
  expect(await idsOf(server)).toEqual(['a', 'b', 'c'])
  expect(await server.stop()).toMatchObject({ code: 0 })
  expect(complaintsIn(server.stderr)).toEqual([])
})

test('exits with a clear error if the port is in use', async () => {
  await using server = await startServer()
  const args = ['server', '--http', server.http, '--data', `${server.data}/other`]
  const byRegistry = await runCli(args)
  expect(byRegistry).toMatchObject({ code: 1, stdout: '' })
  expect(byRegistry.stderr).toContain(`Cannot listen on ${server.http}`)
  expect(byRegistry.stderr).toContain('--http')
  expect((await call(`${server.url}/readyz`)).status).toBe(200)
})

test('a client registers its instance again after its server was killed', async () => {
  await using first = await startServer()
  const { http, data, url } = first
  await using client = new RollcallClient({ servers: [url] })
  const registrar = new Registrar({ client })
  await using _ = start(registrar)
  registrar.put({ service: 'shop', id: 'a', body: registration({ ttlMs: TTL_MS }) })
  await registrar.settled()
  const watching = new AbortController()
  const seen: string[] = []
  const watched = (async () => {
    for await (const event of client.watch({ services: ['shop'], signal: watching.signal })) {
      seen.push(event.kind)
    }
  })()

  await until('the watch has begun', () => seen[0])

  await first.kill9()
  await using second = await startServer({ data, http })
  const isBack = async () => {
    const { status, text } = await call(serviceUrl(second.url, 'shop'))
    return (status === 200 && text.includes('"id":"a"')) || undefined
  }
  await until('the instance is registered again', isBack)
  expect(await explain(second, 'a')).toMatchObject({ verdict: 'visible' })
  await until('the watch continues', () => seen.includes('resync') || undefined, {})
  watching.abort()
  await watched
})

/** Invalid requests of different kinds; the last two are random, from a seed. */
const GARBAGE: readonly Uint8Array[] = [
  'hello\r\n\r\n',
  'GET\r\n\r\n',
  'PRI * HTTP/2.0\r\n\r\nSM\r\n\r\n',
  `GET / HTTP/1.1\r\nhost: x\r\nx: ${'y'.repeat(140_000)}\r\n\r\n`,
  'PUT / HTTP/1.1\r\nhost: x\r\ncontent-length: -1\r\n\r\n',
  'PUT / HTTP/1.1\r\nhost: x\r\ntransfer-encoding: chunked\r\n\r\nzz\r\n',
  '\u0016\u0003\u0001\u0002\u0000\u0001\u0000\u0001\u00fc\u0003\u0003',
]
  .map((text): Uint8Array => Buffer.from(text, 'latin1'))
  .concat(randomBytes(1), randomBytes(2))

/** An error, or an alert of TLS, which starts with a control character. */
const REFUSAL = /^(HTTP\/1\.1 4\d\d |\p{Cc})/u

/** Incomplete requests. */
const HALVES: readonly Uint8Array[] = [
  '',
  'G',
  'GET /registry/v1/services HTTP/1.1\r\nhost:',
  'PUT /registry/v1/services/shop/instances/x HTTP/1.1\r\nhost: x\r\n' +
    'content-type: application/json\r\ncontent-length: 99\r\n\r\n{"addresses":',
].map((text) => Buffer.from(text))

function randomBytes(seed: number): Uint8Array {
  const random = seededRandom(seed)
  return Uint8Array.from({ length: 2_000 }, () => 128 + Math.floor(random() * 128))
}

/**
 * Suspends the node for a while, and returns the duration. The duration is the injected fault, not a wait for a condition.
 */
async function standStill({ pid, child }: Server, forMs: number): Promise<number> {
  child.signal('SIGSTOP')
  await until('the node stands still', () => stateOf(pid) === 'T' || undefined, {
    everyMs: 1,
  })
  const fromMs = systemClock.monotonicMs()
  await systemClock.sleep(forMs, new AbortController().signal)
  const stoodMs = systemClock.monotonicMs() - fromMs
  child.signal('SIGCONT')
  return stoodMs
}

async function idsOf(server: Server): Promise<readonly string[]> {
  const { instances } = await callJson<ServiceView>(serviceUrl(server.url, 'shop'))
  return instances.map(({ id }) => id).sort()
}

function explain(server: Server, id: string): Promise<Explanation> {
  return callJson<Explanation>(`${server.url}${API_BASE}/explain?service=shop&id=${id}`)
}
