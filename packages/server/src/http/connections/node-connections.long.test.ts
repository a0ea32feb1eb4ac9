import { once } from 'node:events'
import { createServer } from 'node:http'
import { connect, type AddressInfo, type Socket } from 'node:net'
import { Duplex } from 'node:stream'
import { connect as connectTls } from 'node:tls'
import { API_BASE } from '@rollcall/protocol'
import { expect, test } from 'vitest'
import { issueCertificate, tlsBetweenNodes } from '../../security/index.ts'
import { recordingLog, setUpApp, soon } from '../../testing/index.ts'
import { requestNode } from '../members/request-node.ts'
import { foreign, GET, HOSTS, other, own, setUp } from './testing/set-up.ts'

/** Waits for the end of a connection, also after an error. */
function closed(socket: Socket): Promise<void> {
  return new Promise((resolve) => {
    socket
      .on('error', () => {})
      .once('close', () => {
        resolve()
      })
  })
}

test('answers nodes over TLS without a token, and clients as before', async () => {
  await using t = await setUp({ token: 'secret' })
  const { address } = t
  const put = { method: 'PUT', path: `${API_BASE}/kv/a`, body: { any: 'value' } } as const
  expect(await requestNode({ address, certificate: other }, put)).toMatchObject({ status: 200 })
  const read = await requestNode({ address, certificate: other }, { ...GET, path: put.path })
  expect(read).toEqual({ status: 200, body: put.body })
  expect(await requestNode({ address }, GET)).toMatchObject({ status: 401 })
  expect(t.lines).toEqual([expect.stringContaining('refused a request')])
})

test('refuses a node with another secret, and both ends log the reason', async () => {
  await using t = await setUp()
  const asked = requestNode({ address: t.address, certificate: foreign }, GET)
  await expect(asked).rejects.toMatchObject({
    code: 'unavailable',
    message: expect.stringContaining('different values of --cluster-secret') as string,
  })
  await soon('it is logged', () => t.lines.length === 1)
  expect(t.lines[0]).toMatch(/refused a peer connection.*start both with the same --cluster-secret/)
})

/** Starts a handshake, and closes the connection after `meanwhile`, without finishing it. */
async function abandonHandshake(port: number, meanwhile: () => unknown): Promise<void> {
  const wire = connect({ host: '127.0.0.1', port })
  const write = (hello: Buffer, _: unknown, done: () => void) => void wire.write(hello, done)
  const socket = new Duplex({ read() {}, write })
  connectTls({ socket, ...tlsBetweenNodes(other) })
  await once(wire, 'data')
  await meanwhile()
  wire.end()
}

test.each([
  ['this node has stalled', 5_000, 'this node was paused'],
  ['the handshake is slow', 500, 'the handshake was slow'],
])('logs that a peer gave up waiting if %s', async (_, gapMs, reason) => {
  await using t = await setUp()
  await abandonHandshake(t.port, () => {
    for (let ms = 0; ms < 5_000; ms += gapMs) {
      t.clock.stall(gapMs)
      t.plane.sinceStallMs()
    }
  })
  await soon('it is logged', () => t.lines.some((line) => line.includes('TLS handshake')))
  const logged = t.lines.filter((line) => line.includes('TLS handshake'))
  expect(logged).toEqual([expect.stringMatching(`a peer gave up waiting.*${reason}.*127.0.0.1`)])
})

test('does not blame a slow start for a peer with another secret', async () => {
  const { log, lines } = recordingLog()
  await using t = await setUpApp({ certificate: () => Promise.resolve(own), log })
  t.clock.stall(5_000)
  await abandonHandshake((await t.listen()).port, () => {})
  await soon('it is logged', () => lines.some((line) => line.includes('TLS handshake')))
  expect(lines.join()).toContain('start both with the same --cluster-secret')
})

test('refuses a client with the certificate of another authority, even if it accepts every server', async () => {
  await using t = await setUp()
  const tls = { ...tlsBetweenNodes(foreign), rejectUnauthorized: false }
  const client = connectTls({ host: '127.0.0.1', port: t.port, ...tls })
  client.write('GET /healthz HTTP/1.1\r\nhost: x\r\n\r\n')
  let text = ''
  client.on('data', (chunk: Buffer) => (text += chunk.toString()))
  await closed(client)
  expect(text).toBe('')
  expect(t.lines[0]).toMatch(/refused a peer connection.*different values of --cluster-secret/)
})

test('refuses a client without a certificate', async () => {
  await using t = await setUp()
  const client = connectTls({ host: '127.0.0.1', port: t.port, rejectUnauthorized: false })
  await closed(client)
  expect(t.lines[0]).toMatch(/refused a peer connection.*use http:\/\/ instead of https/)
})

test('a node without a secret refuses TLS, and both ends report the reason', async () => {
  await using t = await setUp({ certificate: undefined })
  const asked = requestNode({ address: t.address, certificate: other }, GET)
  await expect(asked).rejects.toThrow('the other node has no --cluster-secret')
  expect(t.lines[0]).toMatch(/refused a peer connection.*this node has none/)
})

test('a node whose secret is too short for certificates refuses TLS', async () => {
  await using t = await setUp({ certificate: () => issueCertificate('short', HOSTS) })
  const asked = requestNode({ address: t.address, certificate: other }, GET)
  await expect(asked).rejects.toThrow('different values of --cluster-secret')
  expect(t.lines[0]).toMatch(/refused a peer connection.*rollcall access secret/)
})

test('a release without TLS has to be upgraded first', async () => {
  const older = createServer().listen(0, '127.0.0.1')
  await once(older, 'listening')
  const { port } = older.address() as AddressInfo
  const asked = requestNode({ address: `127.0.0.1:${port}`, certificate: own }, GET)
  await expect(asked).rejects.toThrow('upgrade the other node to this release first')
  older.close()
})

test('closes connections of nodes with the port, before and after the handshake', async () => {
  const t = await setUp()
  const starting = connect({ host: '127.0.0.1', port: t.port })
  starting.write(Buffer.from([0x16]))
  const secure = connectTls({ host: '127.0.0.1', port: t.port, ...tlsBetweenNodes(other) })
  await once(secure, 'secureConnect')
  const ends = [closed(starting), closed(secure)]
  await t[Symbol.asyncDispose]()
  await Promise.all(ends)
})

test('two nodes with old secrets connect exactly if they share a secret', async () => {
  const secretOf = (letter: string) => letter.repeat(16)
  const nodes = await Promise.all(
    ['a', 'b', 'ba', 'ab', 'ca', 'cd'].map(async (name) => {
      const [secret = '', old] = name.split('').map(secretOf)
      return { name, certificate: await issueCertificate(secret, HOSTS, old) }
    }),
  )
  for (const server of nodes) {
    await using t = await setUp({ certificate: () => Promise.resolve(server.certificate) })
    for (const { name, certificate } of nodes) {
      const isShared = name.split('').some((letter) => server.name.includes(letter))
      const result = await requestNode({ address: t.address, certificate }, GET).then(
        ({ status }) => String(status),
        String,
      )
      expect(result, `${name} asks ${server.name}`).toContain(isShared ? '200' : 'different values')
    }
  }
})
