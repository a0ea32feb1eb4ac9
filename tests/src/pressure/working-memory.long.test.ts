/**
 * Readers fill the memory of a node with a small heap, and the node still accepts every write.
 *
 * @module
 */

import { once } from 'node:events'
import { connect, type Socket } from 'node:net'
import { API_BASE } from '@rollcall/protocol'
import { until } from '@rollcall/runtime/testing'
import { expect, test } from 'vitest'
import { call, instanceUrl, registration } from '../support/http.ts'
import { metric } from '../support/metrics.ts'
import { startServer } from '../support/spawn-server.ts'

const MIB = 1_024 ** 2

async function setUp(heapMib: number) {
  const server = await startServer({ env: { NODE_OPTIONS: `--max-old-space-size=${heapMib}` } })
  const { url } = server
  const sockets: Socket[] = []
  const put = (key: string, body: string) =>
    call(`${url}${API_BASE}/kv/${key}`, { method: 'PUT', body })
  return {
    url,
    put,
    /** Sends a request on a new connection, which reads nothing. */
    async send(path: string) {
      const socket = connect(Number(new URL(url).port), '127.0.0.1').on('error', () => {})
      sockets.push(socket)
      await once(socket, 'connect')
      socket.write(`GET ${path} HTTP/1.1\r\nHost: 127.0.0.1\r\n\r\n`)
      return socket
    },
    /** The live memory is that after a collection, so the node has judged its use by then. */
    untilLive: (bytes: number) =>
      until('the node has measured its memory', async () => {
        const liveBytes = (await metric(url, 'rollcall_memory_live_bytes')) ?? 0
        return liveBytes > bytes || undefined
      }),
    async expectWrites() {
      const answers = [
        await put('new', 'x'),
        await call(`${url}/v1/session/create`, { method: 'PUT' }),
        await call(instanceUrl(url, 'web', 'a'), { method: 'PUT', body: registration() }),
      ]
      expect(answers.map(({ status }) => status)).toEqual([200, 200, 201])
      expect(server.stderr.join('\n')).not.toContain('memory is full')
    },
    async [Symbol.asyncDispose]() {
      for (const socket of sockets) socket.destroy()
      await server[Symbol.asyncDispose]()
    },
  }
}

test('40 slow readers of a changing prefix of 4 MB stop no write', async () => {
  await using t = await setUp(256)
  for (let n = 0; n < 10; n += 1) await t.put(`big/${n}`, 'x'.repeat(400_000))
  for (let n = 0; n < 40; n += 1) {
    expect((await t.put('big/changing', 'x'.repeat(n + 1))).status).toBe(200)
    await once(await t.send('/v1/kv/big/?recurse'), 'readable')
  }
  await t.untilLive(128 * MIB)
  await t.expectWrites()
})

test('4,000 blocking queries are served, and 12,000 stop no write', async () => {
  await using t = await setUp(160)
  await t.put('watched', 'x')
  const index = (await fetch(`${t.url}/v1/kv/watched`)).headers.get('x-consul-index')
  const query = () => t.send(`/v1/kv/watched?index=${index}`)
  for (let n = 0; n < 4_000; n += 1) await query()
  const waiting = async () => (await metric(t.url, 'rollcall_long_polls')) ?? 0
  await until('all queries wait', async () => (await waiting()) === 4_000 || undefined)

  // Each measurement of the stored data may leave room, so even the last query may get to wait.
  const refusals: string[] = []
  let closed = 0
  for (let n = 0; n < 8_000; n += 1) {
    const socket = await query()
    socket.once('data', (answer) => refusals.push(answer.toString()))
    socket.once('close', () => (closed += 1))
  }
  await until(
    'each query waits or is refused',
    async () => (await waiting()) + closed === 12_000 || undefined,
  )
  expect(refusals.length).toBeGreaterThan(0)
  expect(refusals.filter((answer) => !answer.includes('no memory for more watchers'))).toEqual([])
  await t.untilLive(100 * MIB)
  await t.expectWrites()
})
