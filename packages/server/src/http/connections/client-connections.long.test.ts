import { once } from 'node:events'
import { connect, type Socket } from 'node:net'
import { Duplex } from 'node:stream'
import { setImmediate } from 'node:timers/promises'
import { connect as connectTls, type ConnectionOptions, type TLSSocket } from 'node:tls'
import { callbackify } from 'node:util'
import { API_BASE } from '@rollcall/protocol'
import { createAuthority, type TestCertificate } from '@rollcall/runtime/testing'
import { expect, test } from 'vitest'
import { issueCertificate, parseTlsFiles, tlsToNode } from '../../security/index.ts'
import { recordingLog, setUpApp, soon } from '../../testing/index.ts'
import { requestNode } from '../members/request-node.ts'

const node = await issueCertificate('the secret of this cluster', ['127.0.0.1'])
const [servers, clients, others] = await Promise.all([
  createAuthority('Servers'),
  // The subject of the authority of every cluster.
  createAuthority('Rollcall cluster'),
  createAuthority('Others'),
])
const own = await servers.server()
const pay = await clients.client('Rollcall node', { names: ['pay.example.org'] })
const ACCESS = `principals:
  pay: { certificate: pay.example.org, policies: [reader] }
  shop: { certificate: 'spiffe://example.org/shop', policies: [reader] }
  old: { certificate: old, policies: [reader] }`
const READ = `GET ${API_BASE}/services/web HTTP/1.1\r\nhost: x\r\n\r\n`
const LIST = `GET ${API_BASE}/services HTTP/1.1\r\nhost: x\r\n\r\n`
const RESTRICTED = `GET ${API_BASE}/backup HTTP/1.1\r\nhost: x\r\n\r\n`
const UPGRADE = 'GET /up HTTP/1.1\r\nhost: x\r\nconnection: upgrade\r\nupgrade: x\r\n\r\n'

function filesOf({ cert, key }: TestCertificate, ca: string) {
  const file = (text: string) => ({ option: '', path: '', text })
  return parseTlsFiles({ cert: file(cert), key: file(key), clientCa: file(ca) })
}

async function setUp(ca: string = clients.ca, allowsPlain: boolean = false) {
  const { log, lines } = recordingLog()
  const listeners: (() => void)[] = []
  const files = { current: filesOf(own, ca), onChange: (act: () => void) => listeners.push(act) }
  const accept = (_: unknown, socket: Duplex) => socket.end('HTTP/1.1 101 Switching\r\n\r\n')
  const t = await setUpApp({
    access: ACCESS,
    certificate: () => Promise.resolve(node),
    tls: { files, allowsPlain },
    peers: [{ path: '/up', accept, close() {}, cutOff() {} }],
    log,
  })
  const { port } = await t.listen()
  const at = { host: '127.0.0.1', port }
  return Object.assign(t, {
    at,
    lines,
    open: (options: ConnectionOptions = {}) => connectTls({ ...at, ca: servers.ca, ...options }),
    replace(...next: Parameters<typeof filesOf>) {
      files.current = filesOf(...next)
      for (const listener of listeners) listener()
    },
  })
}

/** Returns the start of the answer, or `closed`. */
function ask(socket: Socket, request: string): Promise<string> {
  return new Promise((resolve) => {
    const closed = () => {
      resolve('closed')
    }
    if (socket.destroyed) closed()
    socket.on('error', closed).once('close', closed)
    socket.once('data', (chunk: Buffer) => {
      resolve(chunk.toString())
    })
    socket.write(request)
  })
}

async function statusOf(socket: Socket, request: string = LIST): Promise<string> {
  return (await ask(socket, request)).replace(/^HTTP\/1.1 (\d+)[^]*/, '$1')
}

async function sessionOf(socket: TLSSocket): Promise<Buffer> {
  const [session] = (await once(socket, 'session')) as [Buffer]
  // Node.js emits the event inside a read of OpenSSL, which must end before the next write.
  await setImmediate()
  return session
}

test('a verified certificate identifies its principal by a DNS name, a URI or the common name', async () => {
  await using t = await setUp()
  const shop = await clients.client('x', { names: ['10.0.0.1', 'spiffe://example.org/shop'] })
  const both = await clients.client('old', { names: ['pay.example.org'] })
  const named = { pay: both, shop, old: await clients.client('old') }
  for (const [principal, certificate] of Object.entries(named)) {
    expect(await ask(t.open(certificate), RESTRICTED)).toMatch(RegExp(`403[^]*"${principal}\\\\"`))
  }
})

test('every other client is anonymous, also in a resumed session', async () => {
  await using t = await setUp()
  const strangers = [
    {},
    { cert: node.cert, key: node.key },
    await others.client('old'),
    await clients.client('old', { notAfter: new Date('2021-01-01') }),
    await clients.server({ name: 'old' }),
    await clients.client('x', { names: ['x, DNS:pay.example.org'] }),
  ]
  for (const certificate of strangers) {
    const first = t.open(certificate)
    const session = await sessionOf(first)
    const resumed = t.open({ ...certificate, session })
    expect([await statusOf(first), await statusOf(resumed)]).toEqual(['401', '401'])
    expect(resumed.isSessionReused()).toBe(true)
  }
})

test('logs once why it ignores a certificate, and nothing for a valid or a missing one', async () => {
  await using t = await setUp()
  for (const certificate of [{}, pay]) await statusOf(t.open(certificate))
  expect(t.lines.filter((line) => line.includes('ignored'))).toEqual([])
  const expired = await clients.client('old', { notAfter: new Date('2021-01-01') })
  const foreign = await others.client('x'.repeat(65))
  for (const certificate of [expired, expired, foreign]) await statusOf(t.open(certificate))
  expect(t.lines.filter((line) => line.startsWith('warn: ignored a client certificate'))).toEqual([
    expect.stringMatching(/CERT_HAS_EXPIRED.*--tls-client-ca.*"name":"old","from":"127.0.0.1"/),
    expect.stringMatching(/UNABLE_TO_.*"name":"x{64}"/),
  ])
})

test('serves frequent calls on the fast path, between requests for the framework', async () => {
  await using t = await setUp()
  t.register({ service: 'web' })
  let parsed = 0
  t.app.server.on('request', () => (parsed += 1))
  const socket = t.open(pay)
  for (const request of [READ, LIST, READ, READ])
    expect(await statusOf(socket, request)).toBe('200')
  expect(parsed).toBe(1)
})

test('a client certificate never counts as that of a node', async () => {
  await using t = await setUp(clients.ca + node.ca)
  const asNode = tlsToNode(node)
  expect(await statusOf(t.open(asNode), RESTRICTED)).toBe('200')
  expect(await statusOf(t.open(asNode), UPGRADE)).toBe('101')
  expect(await statusOf(t.open(pay), RESTRICTED)).toBe('403')
  expect(await statusOf(t.open(pay), UPGRADE)).toBe('403')
  expect(await statusOf(t.open(), UPGRADE)).toBe('403')
  expect(await statusOf(t.open({ ...asNode, ...pay }), UPGRADE)).toBe('closed')
  const client = t.open(pay)
  const session = await sessionOf(client)
  expect(await statusOf(t.open({ ...asNode, ...pay, session }), UPGRADE)).toBe('closed')
})

test('recognizes a node whose first record arrives in pieces', async () => {
  await using t = await setUp()
  const tcp = connect({ ...t.at, noDelay: true })
  const writeInPieces = async (chunk: Buffer) => {
    for (const piece of [chunk.subarray(0, 2), chunk.subarray(2, 40), chunk.subarray(40)]) {
      tcp.write(piece)
      await t.ask('GET /healthz')
      await setImmediate()
    }
  }
  const slow = new Duplex({
    read() {},
    write: (chunk: Buffer, _, done) => callbackify(writeInPieces)(chunk, done),
  })
  tcp.on('data', (chunk: Buffer) => slow.push(chunk)).on('error', () => {})
  expect(await statusOf(connectTls({ socket: slow, ...tlsToNode(node) }), UPGRADE)).toBe('101')
})

test('closes a connection whose first record stays incomplete', async () => {
  await using t = await setUp()
  const stalled = connect(t.at)
  const answer = ask(stalled, '\u0016\u0003\u0001\u0001\u0001')
  await statusOf(t.open())
  await t.clock.advance(15_000)
  expect(await answer).toBe('closed')
})

test('new files apply to new connections, and end only those of a removed authority', async () => {
  const below = await others.intermediate('Below')
  await using t = await setUp(clients.ca + others.ca)
  const removed = t.open(pay)
  const session = await sessionOf(removed)
  const open = [removed, t.open(await below.client('old')), t.open()]
  const statuses = () => Promise.all(open.map((socket) => statusOf(socket)))
  expect(await statuses()).toEqual(['200', '200', '401'])
  const next = await servers.server({ name: 'Next' })
  t.replace(next, others.ca + clients.ca)
  expect(await statuses()).toEqual(['200', '200', '401'])
  t.replace(next, others.ca)
  expect(await statuses()).toEqual(['closed', '200', '401'])
  const again: TLSSocket = t.open({ ...pay, session })
  expect(await statusOf(again)).toBe('401')
  expect(again.getPeerCertificate().subject.CN).toBe('Next')
})

test('an intermediate authority is trusted without its root and its siblings', async () => {
  const [team, sibling] = await Promise.all([others.intermediate('A'), others.intermediate('B')])
  const ours = await team.client('old')
  await using t = await setUp(ours.cert.split(/(?=-----BEGIN)/)[1])
  expect(await statusOf(t.open(ours))).toBe('200')
  expect(await statusOf(t.open(await sibling.client('old')))).toBe('401')
})

test('plain HTTP reaches only the probes, unless it is allowed', async () => {
  await using t = await setUp()
  const probe = (path: string) => statusOf(connect(t.at), `GET ${path} HTTP/1.0\r\n\r\n`)
  expect([await probe('/healthz'), await probe('/readyz?catalog=1')]).toEqual(['200', '200'])
  expect(await probe('/healthz/../metrics')).toBe('400')
  for (const request of [READ, LIST, UPGRADE]) {
    expect(await ask(connect(t.at), request)).toMatch(/^HTTP\/1.1 400[^]*use https:\/\/ instead/)
  }
  await using both = await setUp(clients.ca, true)
  expect(await statusOf(connect(both.at))).toBe('401')
  expect(await statusOf(connect(both.at), UPGRADE)).toBe('101')
  const address = `127.0.0.1:${both.at.port}`
  const list = { method: 'GET', path: `${API_BASE}/services` } as const
  expect(await requestNode({ address, certificate: node }, list)).toMatchObject({ status: 200 })
})

test('logs a handshake that has failed', async () => {
  await using t = await setUp()
  expect(await statusOf(t.open({ maxVersion: 'TLSv1.2', ciphers: 'AES128-SHA' }))).toBe('closed')
  await soon('it is logged', () => t.lines.length === 1)
  expect(t.lines[0]).toMatch(/refused a connection.*The TLS handshake failed \(no shared cipher\)/)
  connect(t.at).end(Buffer.from([0x16, 3, 1, 0, 1, 1]))
  await soon('it is logged', () => t.lines.length === 2)
  expect(t.lines[1]).toMatch(/must trust the CA.*"from":"127.0.0.1"/)
})

test('logs that a client gave up waiting after a stall, without advice about certificates', async () => {
  await using t = await setUp()
  const wire = connect(t.at).resume()
  t.clock.stall(5_000)
  const write = (hello: Buffer) => void wire.end(hello)
  connectTls({ socket: new Duplex({ read() {}, write }) })
  await soon('it is logged', () => t.lines.some((line) => line.includes('TLS handshake')))
  expect(t.lines.join()).toMatch(/a client gave up waiting.*this node was paused/)
  expect(t.lines.join()).not.toContain('--tls-cert')
})

test('a connection ends with its certificate, and its session is not resumed', async () => {
  await using t = await setUp()
  const notAfter = new Date('2100-01-01')
  const certificate = await clients.client('old', { notAfter })
  const [first, other] = [t.open(certificate), t.open(pay)]
  const session = await sessionOf(first)
  expect([await statusOf(first), await statusOf(other)]).toEqual(['200', '200'])

  t.clock.bendWall(notAfter.getTime() - t.clock.wallMs())
  await t.clock.advance(1_000)

  expect([await statusOf(first, READ), await statusOf(other)]).toEqual(['closed', '200'])
  const renewed = t.open({ ...pay, session })
  expect([await statusOf(renewed), renewed.isSessionReused()]).toEqual(['200', false])
})

test('a session does not outlive its certificate, also without an open connection', async () => {
  await using t = await setUp()
  const notAfter = new Date('2100-01-01')
  const first = t.open(await clients.client('old', { notAfter }))
  const session = await sessionOf(first)
  first.destroy()
  t.clock.bendWall(notAfter.getTime() - t.clock.wallMs())
  expect(await statusOf(t.open({ session }))).toBe('closed')
  expect(await statusOf(t.open({ session }))).toBe('401')
})
