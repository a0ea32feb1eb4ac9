import { once } from 'node:events'
import { connect } from 'node:net'
import { API_BASE } from '@rollcall/protocol'
import { expect, test } from 'vitest'
import { dial, setUpApp, soon } from '../../testing/index.ts'

const TOKEN = 'secret'
const INSTANCE = `${API_BASE}/services/web/instances/a`
const BEARER = `Authorization: Bearer ${TOKEN}\r\n`
const JSON_BODY = 'Content-Type: application/json\r\n'
const PIECE = Buffer.alloc(1_024 * 1_024, 'x')
const PIECES = 50

/** Sends a whole upload before it reads, like many HTTP clients. Returns the answer. */
async function uploadThenRead(port: number, head: string, piece = PIECE): Promise<string> {
  const socket = connect(port, '127.0.0.1').pause()
  await once(socket, 'connect')
  socket.write(head)
  for (let sent = 0; sent < PIECES; sent += 1) {
    await new Promise<void>((resolve, reject) => {
      socket.write(piece, (error) => {
        if (error) reject(error)
        else resolve()
      })
    })
  }
  let received = ''
  socket.on('data', (chunk) => (received += chunk.toString())).resume()
  await once(socket, 'end')
  socket.destroy()
  return received
}

const LENGTH = `Content-Length: ${PIECES * PIECE.length}\r\n`

interface Refused {
  readonly status: number
  readonly line: string
  readonly headers: string
  readonly isReady?: boolean
}

test.each<Refused>([
  { status: 401, line: `POST ${API_BASE}/restore`, headers: LENGTH },
  { status: 401, line: 'POST /api/v1/restore', headers: LENGTH },
  { status: 401, line: `PUT ${API_BASE}/kv/a`, headers: `${LENGTH}Connection: close\r\n` },
  { status: 404, line: 'POST /nowhere', headers: BEARER + LENGTH },
  { status: 413, line: `PUT ${INSTANCE}`, headers: BEARER + JSON_BODY + LENGTH },
  { status: 413, line: `PUT ${API_BASE}/kv/a`, headers: BEARER + LENGTH },
  { status: 413, line: `POST ${API_BASE}/restore`, headers: BEARER + LENGTH },
  { status: 415, line: `PUT ${INSTANCE}`, headers: `${BEARER}Content-Type: text/x\r\n${LENGTH}` },
  { status: 503, line: `PUT ${INSTANCE}`, headers: BEARER + JSON_BODY + LENGTH, isReady: false },
])('a client that reads only after the upload receives $status: $line', async (refused) => {
  const { status, line, headers, isReady = true } = refused
  await using t = await setUpApp({
    fronts: 'all',
    token: TOKEN,
    limits: { restoreBodyMaxBytes: 1_000_000 },
  })
  const { port } = await t.listen()
  if (!isReady) t.readiness.block('test', 'on purpose')
  const answer = await uploadThenRead(port, `${line} HTTP/1.1\r\nHost: x\r\n${headers}\r\n`)
  expect(answer).toMatch(new RegExp(`^HTTP/1.1 ${status} `))
  expect(answer).toMatch(/^connection: close\r$/im)
  expect(answer).toMatch(new RegExp(`"(status|httpstatus)":${status}\\b`))
})

test('a client receives 413 when a route stops reading a chunked upload', async () => {
  await using t = await setUpApp({ fronts: 'all' })
  const { port } = await t.listen()
  const head = `PUT ${API_BASE}/kv/a HTTP/1.1\r\nHost: x\r\nTransfer-Encoding: chunked\r\n\r\n`
  const chunk = Buffer.concat([Buffer.from('100000\r\n'), PIECE, Buffer.from('\r\n')])
  expect(await uploadThenRead(port, head, chunk)).toMatch(/^HTTP\/1.1 413 /)
})

test('a connection error reaches a client that reads only after an upload', async () => {
  await using t = await setUpApp({ fronts: 'all' })
  const { port } = await t.listen()
  expect(await uploadThenRead(port, 'NONSENSE\r\n\r\n')).toMatch(/^HTTP\/1.1 400 .*"status":400/s)
})

test('keeps the connection if the rest of a rejected body is short', async () => {
  await using t = await setUpApp({ fronts: 'all' })
  const { port } = await t.listen()
  await using wire = await dial(port)
  wire.send('POST /nowhere HTTP/1.1\r\nHost: x\r\nContent-Length: 6\r\n\r\nabc')
  await soon('it is refused', () => wire.text().includes('404 Not Found'))
  wire.send('defGET /healthz HTTP/1.1\r\nHost: x\r\n\r\n')
  await soon('the next is answered', () => wire.text().includes('200 OK'))
  expect(wire.text()).not.toMatch(/connection: close/i)
})

test('ignores requests after a rejected upload on the same connection', async () => {
  await using t = await setUpApp({ fronts: 'all' })
  const { port } = await t.listen()
  await using wire = await dial(port, { allowHalfOpen: true })
  const length = 1_000_000
  wire.send(`POST /nowhere HTTP/1.1\r\nHost: x\r\nContent-Length: ${length}\r\n\r\n`)
  await soon('it is refused', () => wire.text().includes('404 Not Found'))
  const put = `PUT ${API_BASE}/kv/a HTTP/1.1\r\nHost: x\r\nContent-Length: 1\r\n\r\n1`
  wire.send('x'.repeat(length) + put)
  wire.end()
  await wire.ended
  expect((await t.api('GET /kv/a')).status).toBe(404)
})

test('closes the connection eventually if the client continues to send after a rejection', async () => {
  await using t = await setUpApp({ fronts: 'all' })
  const { port } = await t.listen()
  await using wire = await dial(port, { allowHalfOpen: true })
  wire.send(`POST /nowhere HTTP/1.1\r\nHost: x\r\n${LENGTH}\r\n`)
  await soon('it is refused', () => wire.text().includes('404 Not Found'))
  let isOver = false
  void wire.ended.then(() => (isOver = true))
  await soon('it is cut off', () => {
    wire.send('x')
    void t.clock.advance(1_000)
    return isOver
  })
})

const EXPECTING = 'Expect: 100-continue\r\nContent-Length: 1\r\n\r\n'

test('answers Expect: 100-continue when a route reads the body', async () => {
  await using t = await setUpApp({ fronts: 'all' })
  const { port } = await t.listen()
  await using wire = await dial(port)
  wire.send(`PUT ${API_BASE}/kv/a HTTP/1.1\r\nHost: x\r\n${EXPECTING}`)
  await soon('it is invited', () => wire.text() === 'HTTP/1.1 100 Continue\r\n\r\n')
  wire.send('1')
  await soon('it is answered', () => wire.text().includes('200 OK'))
  expect(wire.text()).toMatch(/connection: keep-alive/i)
  expect((await t.api('GET /kv/a')).text).toBe('1')
})

test('rejects a request with Expect: 100-continue before its body is sent', async () => {
  await using t = await setUpApp({ fronts: 'all', token: TOKEN })
  const { port } = await t.listen()
  await using wire = await dial(port)
  wire.send(`PUT ${API_BASE}/kv/a HTTP/1.1\r\nHost: x\r\n${EXPECTING}`)
  await wire.ended
  expect(wire.text()).toMatch(/^HTTP\/1.1 401 /)
  // The node cannot know whether the next bytes are the body or another request.
  expect(wire.text()).toMatch(/connection: close/i)
})
