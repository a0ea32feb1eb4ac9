import { once } from 'node:events'
import { createServer as createWebServer, get, type IncomingMessage } from 'node:http'
import { createServer, type Socket } from 'node:net'
import { json } from 'node:stream/consumers'
import { expect, test } from 'vitest'
import { PEER_VERSION, type PeerMessage } from '../../instances/index.ts'
import { completeFacts } from '../../instances/record/facts.ts'
import { contentOf, type InstanceRecord } from '../../instances/record/record.ts'
import { recordingLog, soon } from '../../testing/index.ts'
import { PEER_PATH } from './constants.ts'
import { Handshake } from './handshake.ts'
import { acceptRaw, dialRaw, drive, startNode, startPair } from './testing/set-up.ts'

const OPEN = { secret: undefined, isSecretRequired: false }
const OTHER = { node: 'b', zone: 'z1', inc: 1, address: 'b:1', version: PEER_VERSION }
const WEB_SOCKET = {
  connection: 'Upgrade',
  upgrade: 'websocket',
  'sec-websocket-version': '13',
  'sec-websocket-key': 'AAAAAAAAAAAAAAAAAAAAAA==',
}
const PING: PeerMessage = { kind: 'forward-ack', seq: 1 }

/** A message of about this many bytes. */
function big(bytes: number): PeerMessage {
  const missing = Array.from({ length: Math.floor(bytes / 6) }, () => 12_345)
  return { kind: 'ack', seq: 1, inc: 1, missing }
}

test.each([undefined, 'correct-horse'])(
  'two nodes exchange messages, each over its own channel, with the secret %s',
  async (secret) => {
    await using pair = await startPair(secret)
    const { a, b } = pair
    expect(a.events.connected).toEqual([[b.address, b.identity]])
    await soon('b has accepted a', () => b.events.accepted.length === 1)
    expect(b.events.accepted).toEqual([a.identity])

    expect(a.transport.send('b', PING)).toBe(true)
    await soon('b has received the message', () => b.events.received.length === 1)
    expect(b.events.received).toEqual([['a', PING]])

    expect(b.transport.send('a', PING)).toBe(false)
    await b.connect(a.address)
    await soon('b is connected', () => b.events.connected.length === 1)
    expect(b.transport.send('a', PING)).toBe(true)
    await soon('a has received the message', () => a.events.received.length === 1)
    expect([...a.events.counted, ...b.events.counted, ...a.events.refused]).toEqual([])
  },
)

test('delivers messages in order, also large ones', async () => {
  await using pair = await startPair()
  const { a, b } = pair
  const sent = [PING, big(90_000), { ...PING, seq: 2 }, big(10_000), { ...PING, seq: 3 }]
  for (const message of sent) expect(a.transport.send('b', message)).toBe(true)
  await soon('b has received all messages', () => b.events.received.length === sent.length)
  expect(b.events.received.map(([, message]) => message)).toEqual(sent)
})

test('reports a message that cannot be sent', async () => {
  const errors: string[] = []
  const log = {
    error: (_: unknown, message: string) => errors.push(message),
    warn() {},
    info() {},
    debug() {},
  }
  await using b = await startNode({ node: 'b' })
  await using a = await startNode({ node: 'a', log })
  await a.connect(b.address)
  await soon('a is connected', () => a.events.connected.length === 1)
  expect(a.transport.send('unknown', PING)).toBe(false)
  expect(a.transport.send('b', big(9 * 1_024 * 1_024))).toBe(false)
  expect(errors).toHaveLength(1)
  expect(a.transport.send('b', PING)).toBe(true)
  await soon('b has received the message', () => b.events.received.length === 1)
})

const DIFFERENT = 'the two nodes have different values of --cluster-secret'
const OTHER_LACKS = 'the other node has no --cluster-secret and this node has one'
const SELF_LACKS = 'this node has no --cluster-secret and the other node has one'
const BOTH_LACK = 'neither node has a --cluster-secret'

test.each([
  { ours: 'one', theirs: 'other', dialler: DIFFERENT, accepter: DIFFERENT, kind: 'wrong_secret' },
  { ours: 'one', dialler: OTHER_LACKS, accepter: SELF_LACKS, kind: 'secret_missing' },
  { theirs: 'one', dialler: SELF_LACKS, accepter: OTHER_LACKS, kind: 'secret_missing' },
  { isRequired: true, dialler: BOTH_LACK, accepter: BOTH_LACK, kind: 'secret_missing' },
  {
    ours: 'one',
    isRequired: true,
    dialler: OTHER_LACKS,
    accepter: SELF_LACKS,
    kind: 'secret_missing',
  },
])(
  'with the secrets $ours and $theirs (required: $isRequired), both nodes report the missing one',
  async ({ ours, theirs, isRequired = false, dialler, accepter, kind }) => {
    const { log, lines } = recordingLog()
    await using a = await startNode({ node: 'a', ...(ours !== undefined && { secret: ours }) })
    await using b = await startNode({
      node: 'b',
      isSecretRequired: isRequired,
      log,
      ...(theirs !== undefined && { secret: theirs }),
    })
    await a.connect(b.address)
    await soon('a is refused', () => a.events.refused.length === 1)
    expect(a.events.refused).toEqual([[b.address, expect.stringContaining(dialler)]])
    expect([a.events.connected, b.events.accepted, a.events.counted]).toEqual([[], [], []])
    expect(b.events.counted).toEqual([kind])
    expect(lines).toHaveLength(1)
    expect(lines[0]).toContain(`warn: refused a peer connection {"reason":"${accepter}`)
    expect(lines[0]).toContain('"from":"127.0.0.1"')
  },
)

test.each([
  { origin: 'http://evil.example' },
  { origin: 'null' },
  { 'sec-fetch-site': 'same-origin' },
])('rejects a request with the header %j with 403, also from a valid node', async (headers) => {
  const { log, lines } = recordingLog()
  await using b = await startNode({ node: 'b', log })
  const request = get(`http://${b.address}${PEER_PATH}`, {
    headers: { ...WEB_SOCKET, ...headers, 'user-agent': 'Mozilla/5.0' },
  })
  const [response] = (await once(request, 'response')) as [IncomingMessage]
  expect(response.statusCode).toBe(403)
  expect(response.headers['content-type']).toBe('application/problem+json')
  expect(await json(response)).toMatchObject({ code: 'forbidden' })
  expect(b.events.counted).toEqual(['browser'])
  expect(lines).toHaveLength(1)
  expect(lines[0]).toMatch(/refused a peer connection.*browsers.*Mozilla/)
})

test('reports a repeated refusal once, and connects when its cause is gone', async () => {
  await using a = await startNode({ node: 'a', secret: 'one' })
  const { log, lines } = recordingLog()
  const wrong = await startNode({ node: 'b', secret: 'other', log })
  await a.connect(wrong.address)
  const driver = drive(a.clock)
  await soon('a has dialled again', () => wrong.events.counted.length > 2)
  expect(a.events.refused).toHaveLength(1)
  expect(lines).toEqual([expect.stringContaining('refused a peer connection')])
  await wrong[Symbol.asyncDispose]()
  await using right = await startNode({ node: 'b', secret: 'one', port: wrong.port })
  await soon('a is connected', () => a.events.connected.length > 0)
  driver.stop()
  expect(right.events.accepted[0]).toEqual(a.identity)
})

test.each([
  { sends: 'text', what: 'hello', code: 4_004, reason: 'garbage' },
  {
    sends: 'a valid greeting as bytes',
    what: Buffer.from(new Handshake('dialler', OTHER, OPEN).greeting()),
    code: 4_004,
    reason: 'garbage',
  },
  {
    sends: 'another protocol version',
    what: '{"protocol":"rollcall-peer/1"}',
    code: 4_001,
    reason: 'other_version',
  },
  {
    sends: 'a message above the limit of the handshake',
    what: 'x'.repeat(20_000),
    code: 1_009,
    reason: 'too_big',
  },
  {
    sends: 'a message above the limit of all messages',
    what: 'x'.repeat(9 * 1_024 * 1_024),
    code: 1_009,
    reason: 'too_big',
  },
])('refuses an unknown client that sends $sends', async ({ what, code, reason }) => {
  await using b = await startNode({ node: 'b' })
  const client = await dialRaw(b.address)
  client.socket.send(what)
  await soon('the connection is refused', () => b.events.counted.length === 1)
  expect(b.events.counted).toEqual([reason])
  await soon('the client is disconnected', () => client.code() !== undefined)
  // A client with unsent data may see a broken connection instead of the close.
  expect([code, 1_006]).toContain(client.code())
  expect([b.events.accepted, b.events.received]).toEqual([[], []])
})

test('refuses a silent client after five seconds, and disconnects it if it never reads', async () => {
  await using b = await startNode({ node: 'b' })
  const client = await dialRaw(b.address)
  const paused = await dialRaw(b.address)
  paused.socket.pause()
  await b.clock.advance(4_999)
  expect(client.socket.readyState).toBe(client.socket.OPEN)
  await b.clock.advance(1)
  await soon('the connection is refused', () => client.code() !== undefined)
  expect(client.code()).toBe(4_005)
  await b.clock.advance(1_000)
  await soon('both refusals are counted', () => b.events.counted.length === 2)
  expect(b.events.counted).toEqual(['silent', 'silent'])
  paused.socket.terminate()
})

test.each([
  ['sends nothing', () => {}, 'not complete in time'],
  [
    'sends invalid data',
    (socket: { send(text: string): void }) => {
      socket.send('hello')
    },
    'that no node sends',
  ],
  [
    'sends another protocol version',
    (socket: { send(text: string): void }) => {
      socket.send('{"protocol":"rollcall-peer/7"}')
    },
    'another version',
  ],
  [
    'sends a message that is too large',
    (socket: { send(text: string): void }) => {
      socket.send('x'.repeat(100_000))
    },
    'too big',
  ],
])('refuses an accepter that %s', async (_, answer, reason) => {
  await using accepter = await acceptRaw((_text, socket) => {
    answer(socket)
  })
  await using a = await startNode({ node: 'a', secret: 'one' })
  await a.connect(accepter.address)
  await soon(
    'the accepter has received the greeting',
    () => accepter.connections[0]?.received.length === 1,
  )
  const driver = reason === 'not complete in time' ? drive(a.clock) : undefined
  await soon('the connection is refused', () => a.events.refused.length === 1)
  driver?.stop()
  expect(a.events.refused[0]?.[1]).toContain(reason)
  expect(a.events.counted.length).toBeGreaterThan(0)
  // It never received a proof.
  expect(accepter.connections[0]?.received.join('')).not.toContain('"proof"')
})

test('reports an address without a node, and an invalid address', async () => {
  await using a = await startNode({ node: 'a' })
  const web = createWebServer((_request, response) => {
    response.writeHead(404).end()
  })
  web.listen(0, '127.0.0.1')
  await once(web, 'listening')
  const { port } = web.address() as { port: number }
  await a.connect(`127.0.0.1:${port}`)
  await soon('it is events', () => a.events.refused.length === 1)
  expect(a.events.refused[0]?.[1]).toContain('404')
  for (const address of [
    '',
    'host',
    'host:',
    'host:99999',
    'a b:1',
    'h:1/x',
    'u@h:1',
    'http://h:1',
  ]) {
    a.events.refused.length = 0
    await a.connect(address)
    expect(a.events.refused).toEqual([[address, 'the address does not have the form HOST:PORT']])
  }
  web.closeAllConnections()
  web.close()
})

test('retries an accepter that never answers', async () => {
  const connections: Socket[] = []
  const silent = createServer((socket) => connections.push(socket))
  silent.listen(0, '127.0.0.1')
  await once(silent, 'listening')
  const { port } = silent.address() as { port: number }
  const a = await startNode({ node: 'a' })
  await a.connect(`127.0.0.1:${port}`)
  await soon('a has dialled', () => connections.length === 1)
  await a.clock.advance(4_999)
  expect(connections[0]?.destroyed).toBe(false)
  const driver = drive(a.clock)
  await soon('a has dialled again', () => connections.length > 1)
  driver.stop()
  expect([a.events.connected, a.events.refused]).toEqual([[], []])
  await a[Symbol.asyncDispose]()
  for (const connection of connections) connection.destroy()
  silent.close()
})

test('refuses a peer that sends invalid data on both sides, and lets it reconnect', async () => {
  await using pair = await startPair()
  const { a, b } = pair
  // No node sends this: the encoder accepts a value that the decoder rejects.
  a.transport.send('b', { kind: 'ack', seq: -1, inc: 1, missing: [] })
  await soon('a is events', () => a.events.refused.length === 1)
  expect(b.events.counted).toEqual(['garbage'])
  expect(a.events.disconnected).toEqual([[b.address, 'b']])
  await a.clock.advance(2_000)
  await soon('a is connected again', () => a.events.connected.length === 2)
})

test('refuses an accepter that sends messages over a channel of the dialler', async () => {
  const handshakes = new Map<unknown, Handshake>()
  await using b = await acceptRaw((text, socket) => {
    const handshake = handshakes.get(socket) ?? new Handshake('accepter', OTHER, OPEN)
    handshakes.set(socket, handshake)
    const step = handshake.take(text)
    if (step.kind !== 'refuse' && step.text !== undefined) socket.send(step.text)
    if (step.kind === 'open') socket.send('{"proof":""}')
  })
  await using a = await startNode({ node: 'a' })
  await a.connect(b.address)
  await soon('the connection is refused', () => a.events.refused.length === 1)
  expect(a.events.connected).toEqual([[b.address, OTHER]])
  expect(a.events.disconnected).toEqual([[b.address, 'b']])
  expect(a.events.counted).toEqual(['garbage'])
})

test('refuses a peer that sends a message above the size limit', async () => {
  await using b = await startNode({ node: 'b' })
  const peer = await dialRaw(b.address)
  const handshake = new Handshake('dialler', { ...b.identity, node: 'a' }, OPEN)
  peer.socket.on('message', (data: Buffer) => {
    const step = handshake.take(data.toString())
    if (step.kind === 'send') peer.socket.send(step.text)
  })
  peer.socket.send(handshake.greeting())
  await soon('the client is accepted', () => b.events.accepted.length === 1)
  peer.socket.send('x'.repeat(8 * 1_024 * 1_024 + 1))
  await soon('the connection is refused', () => b.events.counted.length === 1)
  expect(b.events.counted).toEqual(['too_big'])
})

test('limits the data for a peer that never reads', async () => {
  await using pair = await startPair()
  const { a, b } = pair
  await soon('b has accepted a', () => b.events.accepted.length === 1)
  // The other process is suspended, so it neither reads nor answers.
  for (const socket of b.sockets) socket.pause()
  const message = big(100_000)
  let sent = 0
  while (sent < 1_000 && a.transport.send('b', message)) sent += 1
  expect(sent).toBeGreaterThan(10)
  expect(sent).toBeLessThan(150)
  expect(a.transport.send('b', PING)).toBe(false)
  for (const socket of b.sockets) socket.resume()
  await soon('b has received all messages', () => b.events.received.length === sent)
  await soon('the channel accepts messages again', () => a.transport.send('b', PING))
})

test('detects a silent connection and dials again', async () => {
  await using pair = await startPair()
  const { a, b } = pair
  for (const socket of b.sockets) socket.pause()
  await a.clock.advance(9_000)
  expect(a.events.disconnected).toEqual([])
  await a.clock.advance(12_000)
  await soon('a is disconnected', () => a.events.disconnected.length === 1)
  await a.clock.advance(2_000)
  await soon('a is connected again', () => a.events.connected.length === 2)
})

test('keeps a connection that carries only pings', async () => {
  await using pair = await startPair()
  const { a, b } = pair
  for (let turn = 0; turn < 12; turn += 1) {
    const [socket] = b.sockets
    const before = socket?.bytesRead ?? 0
    await a.clock.advance(5_000)
    await b.clock.advance(5_000)
    await soon('b has received the ping', () => (socket?.bytesRead ?? 0) > before)
  }
  expect(a.events.disconnected).toEqual([])
})

test('dials a restarted peer again', async () => {
  await using a = await startNode({ node: 'a' })
  const b = await startNode({ node: 'b', inc: 1 })
  await a.connect(b.address)
  await soon('a is connected', () => a.events.connected.length === 1)
  await b[Symbol.asyncDispose]()
  await soon('a is disconnected', () => a.events.disconnected.length === 1)
  expect(a.transport.send('b', PING)).toBe(false)
  await using again = await startNode({ node: 'b', inc: 2, port: b.port })
  const driver = drive(a.clock)
  await soon('a is connected again', () => a.events.connected.length > 1)
  driver.stop()
  expect(a.events.connected[1]).toEqual([b.address, again.identity])
  expect(a.events.refused).toEqual([])
})

test('does not dial an address again after disconnect', async () => {
  await using pair = await startPair()
  const { a, b } = pair
  a.transport.disconnect(b.address)
  expect(a.transport.send('b', PING)).toBe(false)
  await a.clock.advance(60_000)
  expect(a.events.connected).toHaveLength(1)
  expect(a.events.disconnected).toEqual([])
  a.transport.disconnect(b.address)
  await a.connect(b.address)
  await soon('a is connected again', () => a.events.connected.length === 2)
})

test('a node that dials itself learns its own identity, and gets no messages from itself', async () => {
  await using a = await startNode({ node: 'a', secret: 'one' })
  await a.connect(a.address)
  await soon('the node is connected to itself', () => a.events.connected.length === 1)
  expect(a.events.connected).toEqual([[a.address, a.identity]])
  expect(a.transport.send('a', PING)).toBe(true)
  await using b = await startNode({ node: 'b', secret: 'one' })
  await b.connect(a.address)
  await soon('b is connected', () => b.events.connected.length === 1)
  b.transport.send('a', PING)
  await soon('a has received the message', () => a.events.received.length === 1)
  expect(a.events.received).toEqual([['b', PING]])
  expect(a.events.accepted).toEqual([b.identity])
})

test('a node that stops closes all channels, whatever the other end does', async () => {
  const silent = createServer(() => {})
  silent.listen(0, '127.0.0.1')
  await once(silent, 'listening')
  const { port } = silent.address() as { port: number }
  const a = await startNode({ node: 'a' })
  const b = await startNode({ node: 'b' })
  await a.connect(b.address)
  await b.connect(a.address)
  await a.connect(`127.0.0.1:${port}`)
  await soon(
    'both are connected',
    () => a.events.connected.length + b.events.connected.length === 2,
  )
  const client = await dialRaw(a.address)
  client.socket.pause()
  for (const socket of b.sockets) socket.pause()
  await a[Symbol.asyncDispose]()
  for (const socket of b.sockets) socket.resume()
  await soon('b is disconnected', () => b.events.disconnected.length === 1)
  expect(a.events.disconnected).toEqual([])
  a.transport.connect(b.address)
  await a.clock.advance(5_000)
  expect(a.events.connected).toHaveLength(1)
  expect(a.transport.send('b', PING)).toBe(false)
  await b[Symbol.asyncDispose]()
  client.socket.terminate()
  silent.close()
})

test.each([
  [2, []],
  [3, ['later']],
])('sends a node with version %d the later facts %j', async (version, unknownFacts) => {
  await using a = await startNode({ node: 'a' })
  await using b = await startNode({ node: 'b', version })
  await a.connect(b.address)
  await soon('a is connected', () => a.events.connected.length === 1)
  a.transport.send('b', batchOf({ life: null, content: CONTENT, override: null }))
  await soon('b has received the message', () => b.events.received.length === 1)
  const record = { life: null, content: { ...CONTENT, unknownFacts }, override: null }
  expect(b.events.received).toEqual([['a', batchOf(record)]])
})

const STAMP = { at: 1, by: { node: 'a', inc: 1 } }
const CONTENT = contentOf(completeFacts({ addresses: [] }, 90_000), {
  lifetime: STAMP,
  contentVersion: STAMP,
  clientVersion: STAMP,
  registeredAtMs: 1,
  upSinceMs: 1,
  unknownFacts: ['later'],
})

function batchOf(record: InstanceRecord): PeerMessage {
  const key = { env: 'default', service: 'web', zone: 'z1', id: 'web-1' }
  const records = [{ key, record }]
  return { kind: 'batch', seq: 1, inc: 1, wallMs: 1, beats: [], direct: [], root: [0, 0], records }
}
