import { once } from 'node:events'
import type { Socket } from 'node:net'
import { gzipSync } from 'node:zlib'
import { API_BASE } from '@rollcall/protocol'
import { until } from '@rollcall/runtime/testing'
import { expect, test } from 'vitest'
import { fileOf } from '../testing/catalog/backup-files.ts'
import { dial, setUpApp, soon } from '../testing/index.ts'

const FILE = fileOf([{ k: 'k/a', v: 'MQ==' }])
const LIMIT_MS = 50

/** A node with timeouts that are short enough for tests. */
async function setUp() {
  const t = await setUpApp({ fronts: 'all' })
  const server = Object.assign(t.app.server, {
    headersTimeout: LIMIT_MS,
    requestTimeout: LIMIT_MS,
    connectionsCheckingInterval: 5,
  })
  let timeouts = 0
  server.prependListener('clientError', ({ code }: NodeJS.ErrnoException) => {
    if (code === 'ERR_HTTP_REQUEST_TIMEOUT') timeouts += 1
  })
  const { port } = await t.listen()
  return Object.assign(t, { port, timeouts: () => timeouts })
}

test.each([
  ['POST', `${API_BASE}/restore`, ''],
  ['POST', `${API_BASE}/restore`, 'gzip'],
  ['POST', '/api/v1/restore', ''],
  ['PUT', '/api/v1/db/restore', 'gzip'],
])(
  '%s %s accepts an upload (%s) that exceeds the timeout of other requests',
  async (method, path, by) => {
    await using t = await setUp()
    await using wire = await dial(t.port)
    const body = by === 'gzip' ? gzipSync(FILE) : FILE
    const encoding = by === '' ? '' : `Content-Encoding: ${by}\r\n`
    const half = body.length >> 1
    wire.send(
      `${method} ${path} HTTP/1.1\r\nHost: x\r\n${encoding}Content-Length: ${body.length}\r\n\r\n`,
    )
    wire.send(body.subarray(0, half))
    await soon('its time is over', () => t.timeouts() > 0)
    wire.send(body.subarray(half))
    const answered = async () => {
      await t.catalog.clock.advance(100)
      return wire.text().includes('\r\n\r\n') || undefined
    }
    await until('it is answered', answered, { everyMs: 1 })
    expect(wire.text()).toMatch(/^HTTP\/1.1 200 /)
    expect((await t.api('GET /kv/a')).text).toBe('1')
  },
)

test('ends a stalled upload with 408, without changes', async () => {
  await using t = await setUp()
  const accepted = once(t.app.server, 'connection') as Promise<[Socket]>
  await using wire = await dial(t.port)
  wire.send(
    `POST ${API_BASE}/restore HTTP/1.1\r\nHost: x\r\nContent-Length: ${FILE.length}\r\n\r\n`,
  )
  wire.send(FILE.subarray(0, 40))
  await soon('its time is over', () => t.timeouts() > 0)
  const [socket] = await accepted
  expect(socket.timeout).toBe(30_000)
  // As the system's clock would have it, much later.
  socket.emit('timeout')
  await wire.ended
  expect(wire.text()).toMatch(/^HTTP\/1.1 408 Request Timeout\r\n.*"code":"request_timeout"/s)
  const isIdle = async () => (await t.api('GET /restore')).body['state'] === 'idle' || undefined
  await until('the restore is over', isIdle, { everyMs: 1 })
})

test.each([
  ['headers', 'GET /healthz HTTP/1.1\r\nHo'],
  ['a body', `PUT ${API_BASE}/kv/a HTTP/1.1\r\nHost: x\r\nContent-Length: 9\r\n\r\nab`],
])('ends a request with 408 if its client sends %s too slowly', async (_, start) => {
  await using t = await setUp()
  await using wire = await dial(t.port)
  wire.send(start)
  // The fast path waits for a body by the clock of the node.
  const isLate = async () => {
    await t.clock.advance(1_000)
    return t.timeouts() > 0 || undefined
  }
  await until('its time is over', isLate, { everyMs: 1 })
  await wire.ended
  expect(wire.text()).toMatch(/^HTTP\/1.1 408 Request Timeout\r\n.*"code":"request_timeout"/s)
})

test('ends a rejected request without a second answer', async () => {
  await using t = await setUp()
  await using wire = await dial(t.port)
  wire.send('POST /nowhere HTTP/1.1\r\nHost: x\r\nContent-Length: 9\r\n\r\nab')
  await wire.ended
  expect(wire.text().match(/HTTP\/1.1 \d+/g)).toEqual(['HTTP/1.1 404'])
})
