/**
 * Clients that exhaust resources. Other clients are not delayed, each limit responds with its name,
 * and the node releases all resources afterwards.
 *
 * @module
 */

import { API_BASE, HEADERS, type Problem, type ServiceView } from '@rollcall/protocol'
import { seededRandom } from '@rollcall/runtime'
import { until } from '@rollcall/runtime/testing'
import { describe, expect, test } from 'vitest'
import { Bystander } from '../support/bystander.ts'
import { registerMany } from '../support/burst.ts'
import { complaintsIn } from '../support/complaints.ts'
import { Crowd } from '../support/crowd.ts'
import { leastFootprint, returnTo, startMeasuredServer } from '../support/footprint.ts'
import { call, callJson, instanceUrl, registration, serviceUrl } from '../support/http.ts'
import { LazySocket } from '../support/lazy-socket.ts'
import { untilMetric } from '../support/metrics.ts'
import { RawSocket } from '../support/raw-socket.ts'
import { startServer, type Server } from '../support/spawn-server.ts'
import { EventStream } from '../support/sse.ts'
import { answersIn } from '../support/wire-answers.ts'

/** Compiled code and caches, which grow when a node does something for the first time. */
const MORE_MIB = 6

/** One response with the large service, twice. A separate copy for each client would be fifty. */
const SHARED_MIB = 80

const TOO_SLOW = /^HTTP\/1\.1 408 [^]*not arrive completely in time/

describe.concurrent('does not delay other clients and releases all resources after', () => {
  test('200 slow requests', async () => {
    await using server = await startMeasuredServer()
    const before = await leastFootprint(server)
    await using bystander = new Bystander(server.url)
    const body = `PUT ${API_BASE}/services/shop/instances/slow HTTP/1.1\r\nhost: x\r\ncontent-type: application/json\r\ncontent-length: 900\r\n\r\n`
    using bodies = await Crowd.open(server.url, 200, () => body)
    using headers = await Crowd.open(server.url, 200, () => 'GET / HTTP/1.1\r\nx-slow: ')
    const stopping = new AbortController()
    const trickled = Promise.all([
      bodies.trickle(stopping.signal),
      headers.trickle(stopping.signal),
    ])
    await headers.allClosed()
    await headers.allReceive(TOO_SLOW)
    await bodies.allClosed()
    await bodies.allReceive(TOO_SLOW)
    stopping.abort()
    await trickled
    await bystander.stop()
    await returnTo(before, server, MORE_MIB)
    expect(await ended(server)).toEqual([])
  })

  test('10,000 idle connections', async () => {
    await using server = await startMeasuredServer()
    const before = await leastFootprint(server)
    await using bystander = new Bystander(server.url)
    using crowd = await Crowd.open(server.url, 10_000, () => '')
    // Without a response, since there was no request.
    await crowd.allClosed()
    expect(new Set(crowd.sockets.map(({ received }) => received))).toEqual(new Set(['']))
    await bystander.stop()
    await returnTo(before, server, MORE_MIB)
    expect(await ended(server)).toEqual([])
  })

  test('5,000 long polls, answered or aborted', async () => {
    await using server = await startMeasuredServer()
    await put(server, 'shop', 'a')
    const before = await leastFootprint(server)
    await using bystander = new Bystander(server.url)
    const poll = `GET ${await pollPath(server, 'shop')} HTTP/1.1\r\nhost: x\r\n\r\n`
    using crowd = await Crowd.open(server.url, 5_000, () => poll)
    await untilMetric(server.url, 'rollcall_long_polls', 5_000)
    await put(server, 'shop', 'b')
    await crowd.allReceive(/^HTTP\/1\.1 200 OK[^]*"id":"b"/)
    crowd[Symbol.dispose]()

    const again = `GET ${await pollPath(server, 'shop')} HTTP/1.1\r\nhost: x\r\n\r\n`
    // Including requests that are queued behind another on the same connection.
    using gone = await Crowd.open(server.url, 2_500, () => again + again)
    await untilMetric(server.url, 'rollcall_long_polls', 5_000)
    gone[Symbol.dispose]()
    await bystander.stop()
    await returnTo(before, server, MORE_MIB)
    expect(await ended(server)).toEqual([])
  })

  test('2,000 connections with invalid data', async () => {
    await using server = await startMeasuredServer()
    const before = await leastFootprint(server)
    await using bystander = new Bystander(server.url)
    const random = seededRandom(20)
    using noise = await Crowd.open(server.url, 500, () => noiseOf(random))
    await noise.allClosed()
    await noise.allReceive(/^HTTP\/1\.1 400 [^]*"code":"invalid_argument"/)
    using almost = await Crowd.open(server.url, 1_500, () => almostRequest(random))
    // Incomplete requests are closed later, like slow ones. Here only the others must be answered.
    const isAnswered = () => almost.sockets.filter(({ received }) => received !== '').length > 750
    await until('most were answered', () => isAnswered() || undefined)
    for (const { received } of almost.sockets) expect(received).not.toMatch(/^HTTP\/1\.1 5/m)
    almost[Symbol.dispose]()
    await bystander.stop()
    await returnTo(before, server, MORE_MIB)
    expect(await ended(server)).toEqual([])
  })

  test('10,000 concurrent registrations', async () => {
    await using server = await startMeasuredServer()
    const before = await leastFootprint(server)
    await using bystander = new Bystander(server.url)
    const bodyOf = () => registration({ metadata: { region: 'eu-west-1' } })
    await registerMany(server.url, {
      service: 'shop',
      count: 10_000,
      idOf: (n) => `i-${n}`,
      bodyOf,
    })
    const { instances } = await callJson<ServiceView>(serviceUrl(server.url, 'shop'))
    expect(instances).toHaveLength(10_000)
    await bystander.stop()
    // The instances stay, at about three kilobytes each including the encoded service.
    await returnTo(before, server, 30 + MORE_MIB)
    expect(await ended(server)).toEqual([])
  })

  test('20 watchers that do not read for 4,000 changes and then start over', async () => {
    const env = { ROLLCALL_LIMITS_WATCHER_QUEUE_MAX_BYTES: '65536' }
    await using server = await startMeasuredServer({ env })
    const change = async (count: number, version: string) => {
      const bodyOf = () => registration({ version, metadata: { text: 'x'.repeat(3_500) } })
      const burst = { service: 'shop', count, idOf: (n: number) => `i-${n % 100}` }
      await registerMany(server.url, {
        ...burst,
        bodyOf: (n) => ({ ...bodyOf(), weight: n % 997 }),
      })
    }
    await change(1_000, 'first')
    const before = await leastFootprint(server)
    await using bystander = new Bystander(server.url)
    const lazy: LazySocket[] = []
    for (let count = 0; count < 20; count += 1) {
      const socket = await LazySocket.open(server.url)
      socket.send(`GET ${API_BASE}/watch?service=shop HTTP/1.1\r\nhost: x\r\n\r\n`)
      lazy.push(socket)
    }
    await untilMetric(server.url, 'rollcall_watchers', 20)
    await change(4_000, 'last')
    // The node has sent three times as much to each of them.
    const { memoryMib } = await leastFootprint(server)
    expect(memoryMib - before.memoryMib).toBeLessThan(MORE_MIB)
    await bystander.stop()
    for (const socket of lazy) {
      socket.read()
      await socket.receives(/event: resync\ndata: {"reason":"slow"}[^]*event: snapshot/)
      await socket.receives(/"id":"i-99"[^}]*"version":"last"[^]*\n\n/)
    }
    for (const socket of lazy) socket[Symbol.dispose]()
    await returnTo(before, server, MORE_MIB)
    expect(await ended(server)).toEqual([])
  })

  test('clients that request large responses and read none', async () => {
    await using server = await startMeasuredServer()
    const bodyOf = () => registration({ metadata: { text: 'x'.repeat(3_500) } })
    // More than fits into the socket buffers of a client that does not read.
    await registerMany(server.url, { service: 'shop', count: 4_000, idOf: (n) => `i-${n}`, bodyOf })
    const plain = `GET ${API_BASE}/services/shop HTTP/1.1\r\nhost: x\r\n\r\n`
    const filtered = `GET ${API_BASE}/services/shop?status=up HTTP/1.1\r\nhost: x\r\n\r\n`
    await call(serviceUrl(server.url, 'shop'))
    await call(`${serviceUrl(server.url, 'shop')}?status=up`)
    const before = await leastFootprint(server)
    const clients: LazySocket[] = []
    const ask = async (text: string) => {
      const socket = await LazySocket.open(server.url)
      socket.send(text)
      clients.push(socket)
    }
    await using bystander = new Bystander(server.url)
    for (let count = 0; count < 50; count += 1) await ask([plain, filtered][count % 2] ?? '')
    await ask((plain + filtered).repeat(5_000))
    const { memoryMib } = await leastFootprint(server)
    expect(memoryMib - before.memoryMib).toBeLessThan(SHARED_MIB)
    await bystander.stop()
    for (const socket of clients.splice(0)) socket[Symbol.dispose]()
    await returnTo(before, server, SHARED_MIB)

    for (const text of [plain, filtered]) await ask(text)
    expect(await server.stop()).toMatchObject({ code: 0 })
    expect(complaintsIn(server.stderr)).toEqual([])
    for (const socket of clients) socket[Symbol.dispose]()
  })
})

describe.concurrent('on one connection', () => {
  test('answers 50 pipelined requests in order, regardless of their duration', async () => {
    await using server = await startServer()
    for (const id of ['a', 'b']) await put(server, `shop-${id}`, id)
    const wait = (await pollPath(server, 'shop-a')).replace('60s', '200ms')
    const rounds = Array.from({ length: 10 }, (_, round) => [
      { ask: `GET ${wait}`, status: 304, body: '' },
      { ask: `GET ${API_BASE}/services/shop-a`, status: 200, body: '"id":"a"' },
      { ask: `GET ${API_BASE}/services/none-${round}`, status: 404, body: `none-${round}` },
      { ask: `GET ${API_BASE}/services/shop-b?status=up`, status: 200, body: '"id":"b"' },
      { ask: `POST ${API_BASE}/services/shop-b/instances/b/heartbeat`, status: 204, body: '' },
    ]).flat()
    using socket = await RawSocket.open(server.url)
    socket.send(rounds.map(({ ask }) => `${ask} HTTP/1.1\r\nhost: x\r\n\r\n`).join(''))
    const all = () => {
      const answers = answersIn(socket.received)
      return answers.length === rounds.length ? answers : undefined
    }
    const answers = await until('all were answered', all)
    expect(answers).toEqual(
      rounds.map(({ status, body }) => ({ status, body: expect.stringContaining(body) })),
    )
  })

  test('answers a client that closes its sending side early', async () => {
    await using server = await startServer()
    const body = JSON.stringify(registration())
    const requests = Array.from({ length: 100 }, (_, n) => ({
      text: `PUT ${API_BASE}/services/shop/instances/i-${n} HTTP/1.1\r\nhost: x\r\ncontent-type: application/json\r\ncontent-length: ${body.length}\r\n\r\n${body}`,
      status: 201,
    }))
    for (const path of ['services/shop', 'services?limit=10', 'services/shop?status=up']) {
      requests.push({ text: `GET ${API_BASE}/${path} HTTP/1.1\r\nhost: x\r\n\r\n`, status: 200 })
    }
    for (const { text, status } of requests) {
      using socket = await LazySocket.open(server.url)
      socket.read()
      socket.send(text)
      socket.finish()
      await socket.ends()
      expect(answersIn(socket.received)).toMatchObject([{ status }])
    }
    await untilMetric(server.url, 'rollcall_instances', 101)
  })
})

describe.concurrent('the limit', () => {
  test('of watchers responds with its name, and admits others when a watcher leaves', async () => {
    await using server = await startServer({ env: { ROLLCALL_LIMITS_WATCHERS_MAX: '10' } })
    await put(server, 'shop', 'a')
    const watchUrl = `${server.url}${API_BASE}/watch?service=shop`
    const poll = await pollPath(server, 'shop')
    using polls = await Crowd.open(server.url, 9, () => `GET ${poll} HTTP/1.1\r\nhost: x\r\n\r\n`)
    await untilMetric(server.url, 'rollcall_long_polls', 9)
    await using watch = await EventStream.open(watchUrl)
    await watch.snapshot()
    for (const url of [watchUrl, `${server.url}${poll}`]) {
      const { status, headers, text } = await call(url)
      expect([status, JSON.parse(text) as Problem]).toMatchObject([
        429,
        { code: 'too_many_watchers', details: { limit: 10 } },
      ])
      expect(headers['retry-after']).toMatch(/^\d+$/)
    }
    await put(server, 'other', 'a')
    polls.sockets[0]?.[Symbol.dispose]()
    await untilMetric(server.url, 'rollcall_long_polls', 8)
    await using late = await EventStream.open(watchUrl)
    await late.snapshot()
  })

  test('of connections closes additional ones while all are busy, and admits others when a client leaves', async () => {
    await using server = await startServer({ env: { ROLLCALL_LIMITS_CONNECTIONS_MAX: '20' } })
    const watch = `GET ${API_BASE}/watch?service=shop HTTP/1.1\r\nhost: x\r\n\r\n`
    using inside = await Crowd.open(server.url, 20, () => watch)
    await inside.allReceive(/^HTTP\/1\.1 200 /)
    using outside = await Crowd.open(server.url, 20, () => 'GET / HTTP/1.1\r\nhost: x\r\n\r\n')
    await outside.allClosed()
    expect(outside.sockets.map(({ received }) => received)).toEqual(Array(20).fill(''))
    expect(inside.endedCount).toBe(0)
    inside.sockets[0]?.[Symbol.dispose]()
    const isLetIn = async () => (await call(`${server.url}/readyz`)).status === 200 || undefined
    await until('there is room again', isLetIn)
  })
})

/** Stops the node and returns its warnings and errors. */
async function ended(server: Server): Promise<readonly string[]> {
  expect(await server.stop()).toMatchObject({ code: 0 })
  return complaintsIn(server.stderr)
}

async function put(server: Server, service: string, id: string): Promise<void> {
  await call(instanceUrl(server.url, service, id), { method: 'PUT', body: registration() })
}

/** The URL of a long poll for the next change of a service. */
async function pollPath(server: Server, service: string): Promise<string> {
  const { headers } = await call(serviceUrl(server.url, service))
  const token = headers[HEADERS.token.toLowerCase()]
  return `${API_BASE}/services/${service}?after=${encodeURIComponent(String(token))}&wait=60s`
}

/** Bytes that cannot start a request. */
function noiseOf(random: () => number): Uint8Array {
  return Uint8Array.from(
    { length: 1 + Math.floor(random() * 2_000) },
    () => 128 + Math.floor(random() * 128),
  )
}

/** A request with a few changed bytes. */
function almostRequest(random: () => number): Uint8Array {
  const body = JSON.stringify(registration())
  const bytes = Buffer.from(
    `PUT ${API_BASE}/services/shop/instances/odd HTTP/1.1\r\nhost: x\r\ncontent-type: application/json\r\ncontent-length: ${body.length}\r\nconnection: close\r\n\r\n${body}`,
  )
  for (let changes = 0; changes < 3; changes += 1) {
    bytes[Math.floor(random() * bytes.length)] = Math.floor(random() * 256)
  }
  return bytes
}
