import { once } from 'node:events'
import { connect as connectHttp2 } from 'node:http2'
import { connect } from 'node:net'
import { connect as connectTls } from 'node:tls'
import { createAuthority } from '@rollcall/runtime/testing'
import { expect, test } from 'vitest'
import { parseTlsFiles } from '../../../security/index.ts'
import {
  accessText,
  memoryAudit,
  NacosClient,
  setUpApp,
  soon,
  setUpNacosGrpc,
  TestIssuer,
  type AppSetUp,
} from '../../../testing/index.ts'
import type { Connection, ConnectionEnd, GrpcPart } from './calls.ts'
import { CALL_PATH, STREAM_PATH } from './channel.ts'
import { encodePush } from './messages.ts'
import { encodePayload } from './payload.ts'

const LARGE = 'x'.repeat(900_000)
const READ = [{ area: 'services', prefix: 'pay', may: 'read' }] as const

async function setUp(given: AppSetUp = {}, backlogMaxBytes = 2 ** 30) {
  const ends: ConnectionEnd[] = []
  const seen: Connection[] = []
  /** Each function answers one `HeldRequest`. */
  const held: (() => void)[] = []
  const calls: GrpcPart['calls'] = {
    HeldRequest: {
      answer: 'HeldResponse',
      handle: () => new Promise((resolve) => held.push(() => resolve({}))),
    },
    LargeRequest: {
      answer: 'LargeResponse',
      handle({ connection }) {
        connection.onClose((end) => ends.push(end))
        return { text: LARGE }
      },
    },
    EchoRequest: {
      answer: 'EchoResponse',
      handle({ body, connection, operations }) {
        if (typeof body['service'] === 'string')
          operations.instances.snapshot({ env: 'default', service: body['service'] })
        if (!seen.includes(connection)) connection.onClose((end) => ends.push(end))
        seen.push(connection)
        return { ...body, principal: operations.caller.principal }
      },
    },
  }
  const t = await setUpApp({ fronts: ['nacos'], ...given })
  const grpc = await setUpNacosGrpc(t, {
    createParts: () => [{ calls }],
    detectsSilence: true,
    backlogMaxBytes,
  })
  return {
    t,
    grpc,
    ends,
    seen,
    held,
    async join(options: Parameters<typeof grpc.connect>[0] = {}) {
      const client = await grpc.connect(options)
      await client.ask('EchoRequest')
      return client
    },
    async [Symbol.asyncDispose]() {
      await grpc[Symbol.asyncDispose]()
      await t[Symbol.asyncDispose]()
    },
  }
}

test('answers calls of any size, and refuses bad ones in the way that clients know', async () => {
  await using s = await setUp()
  const client = await s.grpc.connect()
  const text = 'é'.repeat(300_000)
  expect(await client.ask('EchoRequest', { text })).toMatchObject({ text, errorCode: 0 })
  expect(await client.call('LockOperationRequest')).toMatchObject({
    type: 'LockOperationResponse',
    body: { errorCode: 302, message: expect.stringContaining('locks') as string },
  })
  expect((await client.call('QueryMcpServerRequest')).body['message']).toContain('AI registry')
  expect((await client.send(Buffer.from([0, 0, 0, 0, 2, 0x12, 9]))).body['errorCode']).toBe(400)
  await expect(client.send(Buffer.alloc(5), '/other')).rejects.toThrow('gRPC 12')

  await using early = new NacosClient({ port: s.grpc.port })
  expect((await early.call('EchoRequest')).body['errorCode']).toBe(301)
  await expect(early.call('HealthCheckRequest')).rejects.toThrow('gRPC 14')
  await expect(early.call('EchoRequest', { text: 'x'.repeat(3 << 20) })).rejects.toThrow(/./)
  await client.ask('HealthCheckRequest')
})

test('holds one push of a subject until it is acknowledged, and repeats the newest', async () => {
  await using s = await setUp()
  const client = await s.join({ acknowledges: false })
  const push = (n: number) => s.seen[0]?.push('web', encodePush('NewsRequest', { n }))
  for (const n of [1, 2, 3]) push(n)
  client.acknowledge(await client.nextPush('NewsRequest'))
  await client.nextPush('NewsRequest')
  push(4)
  await s.t.clock.advance(3_000)
  client.acknowledge(await client.nextPush('NewsRequest'))
  await client.ask('HealthCheckRequest')
  await client.ask('HealthCheckRequest')
  await s.t.clock.advance(10_000)
  await client.ask('HealthCheckRequest')
  expect(client.pushes.map(({ body }) => body['n'])).toEqual([1, 3, 4])
})

test('a client that ends its stream has left', async () => {
  await using s = await setUp()
  await (await s.join()).close()
  await soon('the close is seen', () => s.ends.length === 1)
  expect(s.ends).toEqual(['left'])
})

test('a dead or silent client is lost, and one that the node sends away is not', async () => {
  await using s = await setUp()
  ;(await s.join()).destroy()
  await soon('the death is seen', () => s.ends.length === 1)
  await s.join({ acknowledges: false })
  await s.t.clock.advance(29_000)
  expect(s.ends).toEqual(['lost'])
  await s.t.clock.advance(3_000)
  const client = await s.join()
  await s.grpc.stop()
  await client.closed
  expect(s.ends).toEqual(['lost', 'lost', 'reset'])
})

test('keeps a client that only checks its connection, also through a stall of the node', async () => {
  await using s = await setUp()
  const client = await s.join({ acknowledges: false })
  for (const stallMs of [0, 0, 0, 120_000, 0]) {
    s.t.clock.stall(stallMs)
    await s.t.clock.advance(10_000)
    await client.ask('HealthCheckRequest')
  }
  expect(s.ends).toEqual([])
})

test('a stopping node answers the running calls, and closes without asking clients to move', async () => {
  await using s = await setUp()
  const [idle, busy] = [await s.join(), await s.join()]
  const calls = [busy.ask('HeldRequest'), busy.ask('HeldRequest')]
  await soon('both calls run', () => s.held.length === 2)

  const stopping = s.grpc.stop()
  await idle.closed
  for (const [index, answer] of s.held.entries()) {
    answer()
    expect(await calls[index]).toMatchObject({ success: true })
  }
  await Promise.all([busy.closed, stopping])
  expect([...idle.pushes, ...busy.pushes]).toEqual([])
  expect(s.ends).toEqual(['reset', 'reset'])
})

test('a call that hangs delays the stop of a node by one second', async () => {
  await using s = await setUp()
  const client = await s.join()
  const failure = client.ask('HeldRequest').catch(String)
  await soon('the call runs', () => s.held.length === 1)

  const stopping = s.grpc.stop()
  await s.t.clock.advance(999)
  expect(s.ends).toEqual([])
  await s.t.clock.advance(1)
  await stopping
  expect(await failure).toContain('closed')
  expect(s.ends).toEqual(['reset'])
})

test('beyond its share, a new connection replaces one without a set-up, or is refused', async () => {
  await using s = await setUp({ limits: { connectionsMax: 4 } })
  const clients = [await s.join(), await s.join()]
  const mute = connect(s.grpc.port, '127.0.0.1').resume()
  mute.write('PRI')
  await once(mute, 'data')
  // A younger connection may be about to set itself up.
  await s.t.clock.advance(1_000)
  clients.push(await s.join())
  await soon('the one without a set-up is closed', () => mute.closed)
  const refused = connect(s.grpc.port, '127.0.0.1').resume()
  await soon('the fifth is closed', () => refused.closed)
  expect(refused.bytesRead).toBe(0)
  for (const client of clients) await client.ask('HealthCheckRequest')
})

test('closes connections that are not set up in time', async () => {
  await using s = await setUp()
  const client = await s.join()
  const mute = connect(s.grpc.port, '127.0.0.1').resume()
  mute.write('PRI')
  await once(mute, 'data')
  await using early = new NacosClient({ port: s.grpc.port })
  await early.ask('ServerCheckRequest')
  await s.t.clock.advance(14_000)
  await early.ask('ServerCheckRequest')
  await s.t.clock.advance(2_000)
  await soon('both are closed', () => mute.closed && early.socket.destroyed)
  await s.join()
  await client.ask('HealthCheckRequest')
})

test('cuts off a client that takes no answers when memory is short, and serves the others', async () => {
  await using s = await setUp({}, 300_000)
  const client = await s.join()
  const session = connectHttp2(`http://127.0.0.1:${s.grpc.port}`).on('error', () => {})
  const post = (path: string) =>
    session.request({ ':method': 'POST', ':path': path }).on('error', () => {})
  const stream = post(STREAM_PATH)
  stream.write(encodePayload('ConnectionSetupRequest', ['{"abilityTable":{}}']))
  await once(stream, 'data')
  await once(post(CALL_PATH).end(encodePayload('LargeRequest', ['{}'])), 'response')
  await client.ask('EchoRequest')
  await s.t.clock.advance(3_000)
  await soon('the client is cut off', () => s.ends.length > 0)
  expect(s.ends).toEqual(['reset'])
  expect(await client.ask('LargeRequest')).toMatchObject({ text: LARGE })
  session.destroy()
})

test('a node that is not ready turns clients away', async () => {
  await using s = await setUp()
  const client = await s.join({ acknowledges: false })
  s.t.readiness.block('test', 'loading')
  await expect(s.grpc.connect()).rejects.toThrow('gRPC 14')
  expect((await client.call('EchoRequest')).body['errorCode']).toBe(301)
  await s.t.clock.advance(1_000)
  expect(s.ends).toEqual(['reset'])
})

test('takes tokens and JWTs, audits refusals, and resets a caller whose rights change', async () => {
  await using idp = await TestIssuer.start()
  const auditLog = memoryAudit()
  await using s = await setUp({ access: accessText({ pay: READ, shop: READ }, idp), auditLog })
  const pay = await s.join({ token: 'pay' })
  const shop = await s.join({ token: await idp.sign({ sub: 'u', groups: ['shop'] }) })
  const refused = { type: 'EchoResponse', body: { resultCode: 500, errorCode: 403 } }
  expect(await pay.call('EchoRequest', { service: 'other' })).toMatchObject(refused)
  expect(await pay.call('EchoRequest', {}, { accessToken: 'wrong' })).toMatchObject(refused)
  expect(auditLog.lines.map(({ result }) => result)).toEqual(['forbidden', 'unauthenticated'])

  const accessToken = await idp.sign({ sub: 'u', groups: ['shop'], aud: 'other' })
  expect(await pay.call('EchoRequest', {}, { accessToken })).toMatchObject(refused)
  const { body } = await pay.call('EchoRequest', {}, { accessToken: '' })
  expect(body['message']).toContain('the token as password')

  s.t.accessFile?.write(accessText({ shop: READ }, idp))
  await pay.closed
  await soon('the close is seen', () => s.ends.length === 1)
  expect(s.ends).toEqual(['reset'])
  expect(await shop.ask('EchoRequest')).toMatchObject({ principal: 'shop' })
})

test('knows a client by its certificate, and refuses one without TLS', async () => {
  const authority = await createAuthority('Test')
  const { cert, key } = await authority.server()
  const file = (text: string) => ({ option: '', path: '', text })
  const current = parseTlsFiles({ cert: file(cert), key: file(key), clientCa: file(authority.ca) })
  await using s = await setUp({
    access: 'principals: { pay: { certificate: pay.example.org, policies: [reader] } }',
    tls: { files: { current, onChange() {} }, allowsPlain: false },
  })
  const own = await authority.client('pay', { names: ['pay.example.org'] })
  const client = await s.grpc.connect({ tls: { ca: authority.ca, cert: own.cert, key: own.key } })
  expect(await client.ask('EchoRequest')).toMatchObject({ principal: 'pay' })
  await expect(s.grpc.connect()).rejects.toThrow('accepts only TLS')
})

test('on a port with TLS, sees the death of any client, and needs no ALPN', async () => {
  const authority = await createAuthority('Test')
  const { cert, key } = await authority.server()
  const file = (text: string) => ({ option: '', path: '', text })
  const current = parseTlsFiles({ cert: file(cert), key: file(key) })
  await using s = await setUp({ tls: { files: { current, onChange() {} }, allowsPlain: true } })
  for (const client of [await s.join(), await s.join({ tls: { ca: authority.ca } })])
    client.destroy()
  await soon('the deaths are seen', () => s.ends.length === 2)
  expect(s.ends).toEqual(['lost', 'lost'])

  const at = { host: '127.0.0.1', port: s.grpc.port, ca: authority.ca }
  const session = connectHttp2('https://127.0.0.1', { createConnection: () => connectTls(at) })
  const call = session.request({ ':method': 'POST', ':path': CALL_PATH })
  const [answer] = await once(call.end(encodePayload('ServerCheckRequest', ['{}'])), 'data')
  expect(String(answer)).toContain('ServerCheckResponse')
  session.destroy()
  for (const socket of [connect(at), connectTls(at)]) {
    socket.on('error', () => {}).write('GET /nacos/ HTTP/1.1\r\nHost: a\r\n\r\n')
    await soon('a client of HTTP/1 is closed', () => socket.resume().closed)
  }
})
