import { once } from 'node:events'
import { mkdtempSync, rmSync, writeFileSync } from 'node:fs'
import { createServer, type ServerOptions } from 'node:https'
import type { AddressInfo } from 'node:net'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { setImmediate } from 'node:timers/promises'
import type { TLSSocket } from 'node:tls'
import { silentLog, type Logger } from '@rollcall/runtime'
import { createAuthority, FakeClock, StandIn } from '@rollcall/runtime/testing'
import { afterAll, expect, onTestFinished, test, vi } from 'vitest'
import { connect, RollcallClient, type ClientOptions } from '../index.ts'
import { problem } from '../testing/stand-in.ts'
import { followTokenFile } from './token-file.ts'

const authority = await createAuthority()
const { ca } = authority
const [own, pay, renewed] = await Promise.all([
  authority.server(),
  authority.client('pay'),
  authority.client('renewed'),
])
const PAST = { notAfter: new Date('2021-01-01') }
const folder = mkdtempSync(join(tmpdir(), 'rollcall-tls-'))
afterAll(() => {
  rmSync(folder, { recursive: true })
})

function file(name: string, content: string | Uint8Array): string {
  writeFileSync(join(folder, name), content)
  return join(folder, name)
}

/** Answers with the name in a valid certificate and closes the connection, or else refuses and keeps it. */
async function serve(options: ServerOptions = {}, connection = 'close'): Promise<string> {
  const settings = { ...own, ca, requestCert: true, rejectUnauthorized: false, ...options }
  const server = createServer(settings, ({ socket }, response) => {
    const { subject } = (socket as TLSSocket).getPeerCertificate() as { subject?: { CN: string } }
    if (!(socket as TLSSocket).authorized) problem(response, 401, { code: 'unauthenticated' })
    else
      response.setHeader('connection', connection).end(JSON.stringify({ principal: subject?.CN }))
  }).listen(0, '127.0.0.1')
  await once(server, 'listening')
  onTestFinished(() => server.close().closeAllConnections())
  return `https://127.0.0.1:${(server.address() as AddressInfo).port}`
}

function open(options: ClientOptions) {
  const warnings: string[] = []
  const log: Logger = {
    ...silentLog,
    warn: ({ reason }, message) => warnings.push(`${message}: ${String(reason)}`),
  }
  const client = new RollcallClient({ ...options, log })
  onTestFinished(() => client.close())
  return { client, warnings, name: async () => (await client.whoami()).principal }
}

test('takes PEM as text, as bytes, from files and from variables', async () => {
  const server = await serve()
  const indented = ca.replaceAll(/^/gm, '  ').replaceAll('\n', '\r\n')
  for (const tls of [
    { ca, clientCert: pay.cert, clientKey: Buffer.from(pay.key) },
    { ca: indented, clientCert: file('both.pem', pay.key + pay.cert) },
    { ca: file('ca.pem', Buffer.from(`\uFEFF${ca}`, 'utf16le')), clientCert: pay.cert + pay.key },
  ]) {
    expect(await open({ servers: [server], ...tls }).name()).toBe('pay')
  }
  onTestFinished(() => void vi.unstubAllEnvs())
  vi.stubEnv('ROLLCALL_CA', ca)
  vi.stubEnv('ROLLCALL_CLIENT_CERT', file('pay.pem', pay.cert))
  vi.stubEnv('ROLLCALL_CLIENT_KEY', file('pay.key', pay.key))
  await using registry = connect({ server })
  expect(await registry.client.whoami()).toEqual({ principal: 'pay' })
})

test('the next connection has a renewed certificate, but not half of one', async () => {
  const files = { clientCert: file('a.pem', pay.cert), clientKey: file('a.key', pay.key) }
  const { name, warnings } = open({ servers: [await serve()], ca, ...files })
  expect(await name()).toBe('pay')
  file('a.pem', renewed.cert)
  expect(await name()).toBe('pay')
  expect(warnings).toEqual([expect.stringMatching(/last good one: The client key is unusable/)])
  file('a.key', renewed.key)
  expect(await name()).toBe('renewed')
})

test('a connection that stays open does not hide a renewed certificate', async () => {
  const clock = new FakeClock()
  const clientCert = file('kept.pem', pay.cert + pay.key)
  const { name } = open({ servers: [await serve({}, 'keep-alive')], ca, clientCert, clock })
  expect(await name()).toBe('pay')
  file('kept.pem', renewed.cert + renewed.key)
  await clock.advance(1_000)
  expect(await name()).toBe('renewed')
})

test('each request has the token of the file, or the last good one', async () => {
  await using server = await StandIn.open((_, response) => void response.end('{}'))
  const tokenFile = file('token', 'one\n')
  const { client, warnings } = open({ servers: [server.url], tokenFile })
  for (const content of ['one\n', '\uFEFFtwo\r\n', '', '', 'three']) {
    file('token', content)
    await client.whoami()
  }
  const sent = server.seen.map(({ headers }) => headers.authorization?.slice('Bearer '.length))
  expect(sent).toEqual(['one', 'two', 'two', 'two', 'three'])
  expect(warnings).toEqual([expect.stringContaining('must contain only the token')])
  expect(() => open({ tokenFile: 's3cret' })).toThrow('The token file cannot be read (ENOENT)')
  expect(() => open({ tokenFile: folder })).toThrow('is not a small regular file')
})

test('a token file holds the longest token that a node accepts', () => {
  const token = 'x'.repeat(32_768)
  const inUtf16 = Buffer.from(`\uFEFF${token}\r\n`, 'utf16le')
  for (const content of [token, inUtf16])
    expect(followTokenFile(file('long', content), silentLog)()).toBe(token)
  expect(() => open({ tokenFile: file('long', token.repeat(5)) })).toThrow('at most 128 KiB')
})

test('a connection whose certificate is refused does not hide a renewed one', async () => {
  const { cert, key } = await authority.client('old', PAST)
  const { name } = open({ servers: [await serve()], ca, clientCert: file('b.pem', cert + key) })
  const attempt = async () => {
    // The pool reuses a connection only from the next turn on.
    await setImmediate()
    return await name().catch(() => 'refused')
  }
  expect(await attempt()).toBe('refused')
  file('b.pem', renewed.cert + renewed.key)
  await attempt()
  expect(await attempt()).toBe('renewed')
})

test.each([
  [{ ca: join(folder, 'none') }, /CA .*none cannot be read \(ENOENT\)/],
  [{ ca: folder }, /not a small regular file/],
  [{ ca: pay.key }, /CA contains no certificate/],
  [{ ca: ca.replace('MII', 'AAA') }, /damaged/],
  [{ clientCert: pay.cert }, /has no key/],
  [{ clientKey: pay.key }, /has no certificate/],
  [{ clientCert: pay.cert, clientKey: pay.cert }, /no private key/],
  [{ clientCert: pay.cert, clientKey: renewed.key }, /must be the key of/],
  [{ clientCert: pay.cert, clientKey: btoa(pay.key) }, /^The client key cannot be read/],
])('rejects unusable options at once, case %#', (tls, message) => {
  expect(() => new RollcallClient(tls)).toThrow(message)
})

test('a failed handshake says what to do, and leaves no doubt about a write', async () => {
  await using plain = await StandIn.open(() => {})
  for (const [server, tls, advice] of [
    [await serve(), {}, 'unknown CA; set ROLLCALL_CA'],
    [await serve(await authority.server({ names: ['other'] })), { ca }, 'for other names'],
    [await serve(await authority.server(PAST)), { ca }, 'has expired'],
    [plain.url.replace('http', 'https'), {}, 'does not speak TLS'],
  ] as const) {
    const { client, warnings } = open({ servers: [server], ...tls })
    await expect(client.kv.put('a', 'b')).rejects.toMatchObject({
      code: 'unavailable',
      message: expect.stringContaining(advice),
    })
    expect([await client.ready(), warnings]).toEqual([false, [expect.stringContaining(advice)]])
  }
  expect(plain.seen).toEqual([])
})

test('names https for a port that serves TLS', async () => {
  const { name } = open({ servers: [(await serve()).replace('https', 'http')] })
  await expect(name()).rejects.toThrow('if it serves TLS, use https://')
})

test('warns about a skipped server, an expired certificate and a server without TLS', async () => {
  const { cert, key } = await authority.client('old', PAST)
  const servers = [await serve(await authority.server(PAST)), await serve(), 'http://127.0.0.1:1']
  const { name, warnings } = open({ servers, ca, clientCert: cert, clientKey: key })
  await expect(name()).rejects.toMatchObject({ code: 'unauthenticated' })
  expect(warnings).toEqual([
    expect.stringContaining('Calls to http://127.0.0.1:1 are not encrypted'),
    expect.stringContaining('client certificate has expired: It was valid until 2021'),
  ])
  const other = open({ servers: servers.slice(0, 2), ca, clientCert: pay.cert + pay.key })
  expect([await other.name(), other.warnings]).toEqual([
    'pay',
    [expect.stringContaining(`cannot use a registry server: The certificate of ${servers[0]}`)],
  ])
})
