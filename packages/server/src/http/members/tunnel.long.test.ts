import { createHash, randomBytes } from 'node:crypto'
import { once } from 'node:events'
import { existsSync, mkdtempSync, rmSync } from 'node:fs'
import { request } from 'node:http'
import { connect, createServer, type AddressInfo, type Socket } from 'node:net'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { buffer } from 'node:stream/consumers'
import { FakeClock, until } from '@rollcall/runtime/testing'
import { expect, onTestFinished, test } from 'vitest'
import { issueCertificate } from '../../security/index.ts'
import { recordingLog, setUpApp, soon } from '../../testing/index.ts'
import { TUNNEL_PATH, TUNNEL_PROTOCOL, type TunnelPlace } from './dial-tunnel.ts'
import { TunnelAcceptor, type TunnelAcceptorOptions } from './tunnel-acceptor.ts'
import { Tunnel } from './tunnel.ts'

const certificate = await issueCertificate('the secret of this cluster', ['127.0.0.1'])
const secure = { certificate: () => Promise.resolve(certificate) }
const clock = new FakeClock()

/** A server at a unix socket, in place of a member of etcd. */
async function startMember(serve: (socket: Socket) => void) {
  const folder = mkdtempSync(join(tmpdir(), 'rollcall-member-'))
  const path = join(folder, 'member.sock')
  const sockets: Socket[] = []
  const server = createServer({ allowHalfOpen: true }, (socket) => {
    sockets.push(socket)
    serve(socket.on('error', () => {}))
  }).listen(path)
  await once(server, 'listening')
  onTestFinished(() => {
    for (const socket of sockets) socket.destroy()
    server.close()
    rmSync(folder, { recursive: true, force: true })
  })
  return { url: `unix:${path}`, sockets }
}

const echo = () => startMember((socket) => socket.pipe(socket))
const greet = (text: string) => startMember((socket) => socket.end(text))

/** A node that accepts tunnels to its member. */
async function startNode(url: string | undefined, options: Partial<TunnelAcceptorOptions> = {}) {
  const { log, lines } = recordingLog()
  const acceptor = new TunnelAcceptor({
    node: 'far',
    place: () => ({ zone: 'z1', cluster: 'one' }),
    member: () => url,
    isCertificateRequired: true,
    clock,
    log,
    ...options,
  })
  const node = await setUpApp({ fronts: 'all', ...secure, peers: [acceptor] })
  const { port } = await node.listen()
  const stop = () => node[Symbol.asyncDispose]()
  return { address: `127.0.0.1:${port}`, port, acceptor, lines, stop }
}

async function openTunnel(
  addresses: readonly string[],
  isSecure = true,
  place: Partial<TunnelPlace> = {},
) {
  const { log, lines } = recordingLog()
  const folder = mkdtempSync(join(tmpdir(), 'rollcall-tunnel-'))
  onTestFinished(() => {
    rmSync(folder, { recursive: true, force: true })
  })
  const tunnel = await Tunnel.open({
    folder,
    addresses: () => addresses,
    place: () => ({ zone: 'z1', cluster: '', ...place }),
    certificate: isSecure ? certificate : undefined,
    clock,
    log,
  })
  const path = tunnel.url.replace('unix:', '')
  const dial = () => connect({ path, allowHalfOpen: true }).on('error', () => {})
  return {
    path,
    lines,
    dial,
    read: async () => (await buffer(dial())).toString(),
    /** Returns what the tunnel logs if it cannot connect for ten seconds. */
    warningsOfFailure: async () => {
      for (const _ of [1, 2, 3]) {
        expect((await buffer(dial())).toString()).toBe('')
        expect(lines.length).toBeLessThan(2)
        await clock.advance(10_000)
      }
      return lines
    },
    [Symbol.asyncDispose]: () => tunnel[Symbol.asyncDispose](),
  }
}

test.each([true, false])(
  'carries large data both ways and half-closed connections (TLS: %s)',
  async (isSecure) => {
    const member = await echo()
    const far = await startNode(member.url, { isCertificateRequired: isSecure })
    await using tunnel = await openTunnel([far.address], isSecure)
    const sent = randomBytes(16 * 1_024 * 1_024)
    const client = tunnel.dial()
    client.end(sent)
    const received = await buffer(client)
    const digest = (bytes: Buffer) => createHash('sha256').update(bytes).digest('hex')
    expect(digest(received)).toBe(digest(sent))
    await soon('both ends are closed', () => member.sockets.every(({ destroyed }) => destroyed))
    await far.stop()
  },
)

test('closes the connection when the member crashes while data arrives', async () => {
  const { url } = await startMember((socket) => {
    socket.once('data', () => socket.destroy())
  })
  const far = await startNode(url)
  await using tunnel = await openTunnel([far.address])
  const client = tunnel.dial()
  client.write(Buffer.alloc(16 * 1_024 * 1_024))
  await new Promise((resolve) => client.once('close', resolve).resume())
  await far.stop()
})

test('stops reading from a member while the client does not read', async () => {
  const chunk = Buffer.alloc(1_024 * 1_024)
  const member = await startMember((socket) => {
    for (let n = 0; n < 64; n += 1) socket.write(chunk)
  })
  const far = await startNode(member.url)
  await using tunnel = await openTunnel([far.address])
  const client = tunnel.dial()
  await once(client, 'readable')
  const waiting = () => member.sockets[0]?.writableLength ?? 0
  let last = 0
  await soon('the member cannot write', () => {
    const isSame = waiting() === last
    last = waiting()
    return isSame && last > 0
  })
  expect(waiting()).toBeGreaterThan(32 * chunk.length)
  client.destroy()
  await soon('the member is released', () => member.sockets[0]?.destroyed === true)
  await far.stop()
})

test('uses the node that worked last, and another when that one stops', async () => {
  const one = await startNode((await greet('one')).url)
  const two = await startNode((await greet('two')).url)
  const without = await startNode(undefined)
  await using tunnel = await openTunnel([without.address, one.address, two.address])
  expect(await tunnel.read()).toBe('one')
  await one.stop()
  expect(await tunnel.read()).toBe('two')
  await two.stop()
  expect(await tunnel.read()).toBe('')
  expect(tunnel.lines).toEqual([])
  expect(await tunnel.warningsOfFailure()).toEqual([
    expect.stringMatching(/no other node connects.*it has no running member of etcd.*ECONNREFUSED/),
  ])
  await without.stop()
})

test('uses another node when one accepts the connection but does not answer', async () => {
  const accepted: Socket[] = []
  const silent = createServer((socket) => accepted.push(socket)).listen(0, '127.0.0.1')
  await once(silent, 'listening')
  const far = await startNode((await greet('far')).url)
  const { port } = silent.address() as AddressInfo
  await using tunnel = await openTunnel([`127.0.0.1:${port}`, far.address])
  const read = tunnel.read()
  await soon('the first node is asked', () => accepted.length === 1)
  await clock.advance(3_000)
  expect(await read).toBe('far')
  for (const socket of accepted) socket.destroy()
  silent.close()
  await far.stop()
})

test('uses another node when the member of one stops answering', async () => {
  const stuck = await startMember((socket) => {
    socket.on('data', (bytes) => bytes.toString() === 'a' && socket.write(bytes))
  })
  const one = await startNode(stuck.url)
  const two = await startNode((await greet('two')).url)
  await using tunnel = await openTunnel([one.address, two.address])
  const client = tunnel.dial()
  client.write('a')
  await once(client, 'data')
  client.write('b')
  await soon('the member has received it', () => stuck.sockets[0]?.bytesRead === 2)
  await clock.advance(2_000)
  client.destroy()
  await soon('the end has arrived', () => stuck.sockets[0]?.readableEnded === true)
  expect(await tunnel.read()).toBe('two')
  expect(one.acceptor.count).toBe(1)
  await clock.advance(10_000)
  await soon('the connection is closed', () => one.acceptor.count === 0)
  await one.stop()
  await two.stop()
})

test('closes its connections when the member no longer serves, and when the node stops', async () => {
  let url: string | undefined
  const member = await echo()
  url = member.url
  const far = await startNode(undefined, { member: () => url })
  await using tunnel = await openTunnel([far.address])
  const client = tunnel.dial()
  client.write('a')
  await once(client, 'data')
  await clock.advance(10_000)
  expect(client.destroyed).toBe(false)
  url = undefined
  const closed = once(client, 'end')
  await clock.advance(1_000)
  await closed
  url = member.url
  const other = tunnel.dial()
  other.write('a')
  await once(other, 'data')
  await Promise.all([once(other, 'end'), far.stop()])
})

/** Asks for an upgrade without TLS. Returns the status. */
async function statusOf(port: number, headers: Readonly<Record<string, string>> = {}) {
  const upgrade = { connection: 'Upgrade', upgrade: TUNNEL_PROTOCOL }
  const asked = request({ port, path: TUNNEL_PATH, headers: { ...upgrade, ...headers } }).end()
  return new Promise<number | undefined>((resolve, reject) => {
    asked.once('error', reject).once('upgrade', (_, socket) => {
      socket.destroy()
      resolve(101)
    })
    asked.once('response', (answer) => {
      answer.resume()
      resolve(answer.statusCode)
    })
  })
}

test('only accepts nodes, and never browsers', async () => {
  const { url } = await echo()
  const far = await startNode(url)
  expect(await statusOf(far.port)).toBe(403)
  expect(far.lines[0]).toMatch(/refused a request.*--cluster-secret/)
  await using tunnel = await openTunnel([far.address], false)
  expect((await tunnel.warningsOfFailure())[0]).toMatch(/refuses nodes without the certificate/)
  const open = await startNode(url, { isCertificateRequired: false })
  expect(await statusOf(open.port)).toBe(101)
  expect(await statusOf(open.port, { origin: 'http://127.0.0.1' })).toBe(403)
  expect(await statusOf(open.port, { 'sec-fetch-site': 'same-origin' })).toBe(403)
  expect(await statusOf(open.port, { upgrade: 'websocket' })).toBe(400)
  await far.stop()
  await open.stop()
})

test('refuses more than 256 connections', async () => {
  const far = await startNode((await echo()).url, { isCertificateRequired: false })
  await using tunnel = await openTunnel([far.address], false)
  const clients = Array.from({ length: 256 }, () => tunnel.dial())
  for (const client of clients) client.write('a')
  await Promise.all(clients.map((client) => once(client, 'data')))
  expect(await statusOf(far.port)).toBe(503)
  for (const client of clients.slice(1)) client.destroy()
  await until('there is room', async () => (await statusOf(far.port)) === 101 || undefined)
  clients[0]?.destroy()
  await far.stop()
})

test('the socket is removed at the end', async () => {
  const tunnel = await openTunnel([])
  expect(existsSync(tunnel.path)).toBe(true)
  await tunnel[Symbol.asyncDispose]()
  expect(existsSync(tunnel.path)).toBe(false)
})

test('does not connect nodes of different clusters or zones', async () => {
  const far = await startNode((await greet('far')).url)
  await using same = await openTunnel([far.address], true, { cluster: 'one' })
  expect(await same.read()).toBe('far')
  for (const place of [{ cluster: 'other' }, { zone: 'z2' }]) {
    await using other = await openTunnel([far.address], true, place)
    expect((await other.warningsOfFailure())[0]).toMatch(/it is in another cluster or site/)
  }
  await far.stop()
})
