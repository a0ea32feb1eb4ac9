import { once } from 'node:events'
import { mkdtempSync, rmSync } from 'node:fs'
import { connect, createServer, type AddressInfo, type Socket } from 'node:net'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { connect as connectTls } from 'node:tls'
import { seededRandom, silentLog, start } from '@rollcall/runtime'
import { collectGarbage, FakeClock } from '@rollcall/runtime/testing'
import { expect, onTestFinished, test } from 'vitest'
import { issueCertificate, tlsBetweenNodes } from '../../security/index.ts'
import { createHandles } from '../../telemetry/metrics/all-metrics.ts'
import { recordingLog, soon } from '../../testing/index.ts'
import { dialTunnel } from '../members/dial-tunnel.ts'
import { RaftRelays } from '../members/raft-relays.ts'
import { requestNode } from '../members/request-node.ts'
import { Dial, type DialListener } from '../peers/dial.ts'
import { NodeConnections } from './node-connections.ts'

const certificate = await issueCertificate('the secret of this cluster', ['127.0.0.1'])
const LIMIT_MS = 300
/** The head of a record of 16,000 bytes. */
const RECORD_HEAD = Buffer.from([0x16, 3, 1, 0x3e, 0x80])

async function listen(accept: (socket: Socket) => void) {
  const sockets: Socket[] = []
  const server = createServer((socket) => {
    sockets.push(socket.on('error', () => {}))
    accept(socket)
  }).listen(0, '127.0.0.1')
  onTestFinished(() => {
    server.close()
    for (const socket of sockets) socket.destroy()
  })
  await once(server, 'listening')
  const { port } = server.address() as AddressInfo
  return { port, address: `127.0.0.1:${port}`, sockets }
}

async function setUpNode(handshakeWithinMs = LIMIT_MS) {
  const { log, lines } = recordingLog()
  const time = { clock: new FakeClock(), catchUp: { isUnderWay: false } }
  const options = {
    certificate: () => Promise.resolve(certificate),
    handshakeWithinMs,
    log,
    ...time,
  }
  const nodes = new NodeConnections(options, (socket) => socket.pipe(socket))
  const listening = await listen((socket) => {
    nodes.accept(socket)
  })
  return { ...listening, lines }
}

test.each([
  ['stops after its first bytes', false],
  ['sends its handshake byte by byte', true],
])('closes an incoming connection that %s', async (_, isDripping) => {
  const { port, sockets, lines } = await setUpNode()
  const client = connect({ host: '127.0.0.1', port }).on('error', () => {})
  client.resume().write(RECORD_HEAD)
  await soon('it is closed', () => {
    if (isDripping) client.write('\0')
    return client.closed && sockets[0]?.closed === true
  })
  expect(lines).toEqual([expect.stringContaining('the TLS handshake was not complete in time')])
})

test('keeps a connection whose handshake was complete in time', async () => {
  const { port, lines } = await setUpNode(2_000)
  const client = connectTls({ host: '127.0.0.1', port, ...tlsBetweenNodes(certificate) })
  client.write('a')
  await once(client, 'data')
  connect({ host: '127.0.0.1', port }).resume().write(RECORD_HEAD)
  await soon('a later handshake has timed out', () => lines.length === 1)
  client.write('b')
  expect(String(await once(client, 'data'))).toBe('b')
  client.destroy()
})

type Caller = (address: string, clock: FakeClock) => Promise<unknown>

const CALLERS: Readonly<Record<string, Caller>> = {
  request: (address) =>
    requestNode({ address, certificate }, { method: 'GET', path: '/', timeoutMs: 1_000 }),
  tunnel: (address, clock) =>
    dialTunnel({ address, certificate }, { zone: 'z', cluster: '' }, clock),
  relay: async (address) => {
    const folder = mkdtempSync(join(tmpdir(), 'rollcall-'))
    const relays = new RaftRelays({ folder, certificate, handshakeWithinMs: 1_000, log: silentLog })
    onTestFinished(() => {
      relays[Symbol.dispose]()
      rmSync(folder, { recursive: true })
    })
    relays.set(new Map([['member', address]]))
    await once(connect(join(folder, 'member')).resume().end('a request'), 'close')
  },
  channel: async (address, clock) => {
    const identity = () => ({ node: 'a', zone: 'z', inc: 1, address: 'a:1', version: 3 })
    const ignore = () => {}
    const listener: DialListener = {
      identity,
      reached: ignore,
      connected: ignore,
      disconnected: ignore,
      refused: ignore,
      takenAt: () => undefined,
      idTaken: ignore,
    }
    const dial = new Dial(address, {
      secret: 's',
      isSecretRequired: true,
      certificate: () => Promise.resolve(certificate),
      listener,
      clock,
      random: seededRandom(1),
      log: silentLog,
      metrics: createHandles(),
    })
    const running = start(dial)
    onTestFinished(async () => {
      await Promise.all([running[Symbol.asyncDispose](), clock.advance(5_000)])
    })
    await clock.advance(0)
  },
}

test.each(
  Object.entries(CALLERS).flatMap(([name, call]) => [
    { name, call, what: 'nothing', answer: Buffer.alloc(0) },
    { name, call, what: 'a part of its handshake', answer: RECORD_HEAD },
  ]),
)('closes an outgoing $name if the other end sends $what', async ({ call, answer }) => {
  const { address, sockets } = await listen((socket) => socket.resume().write(answer))
  const clock = new FakeClock()
  const called = call(address, clock).catch(() => {})
  await soon('the handshake has begun', () => (sockets[0]?.bytesRead ?? 0) > 0)
  await collectGarbage()
  await clock.advance(5_000)
  await soon('it is closed', () => sockets[0]?.closed === true)
  await called
  expect(sockets[0]?.bytesWritten).toBe(answer.length)
})
