import { once } from 'node:events'
import { connect, type Socket } from 'node:net'
import { text } from 'node:stream/consumers'
import { API_BASE } from '@rollcall/protocol'
import { expect, test } from 'vitest'
import { setUpApp, soon } from '../../testing/index.ts'
import { unlisten } from './listener.ts'

/** Closes the port of a node that has one connection, and has read `sent`. Its clock stands still. */
async function setUp(sent = '') {
  const t = await setUpApp()
  t.register({ id: 'a' })
  const { port } = await t.listen()
  const client = connect({ host: '127.0.0.1', port })
  const [accepted] = (await once(t.app.server, 'connection')) as [Socket]
  const received = text(client)
  client.write(sent)
  await soon('the node has read it', () => accepted.bytesRead === sent.length)
  const closed = unlisten(t.app, t.clock, 3_000)
  await soon('the port is closed', () => !t.app.server.listening)
  return Object.assign(t, { client, accepted, received, closed })
}

test.each([
  ['the fast path', `${API_BASE}/services/web`],
  ['the parser', `${API_BASE}/services/web?wait=0s`],
])('%s answers a first request that arrives after the port has closed', async (_, path) => {
  await using t = await setUp()
  t.client.write(`GET ${path} HTTP/1.1\r\nhost: x\r\n\r\n`)
  expect(await t.received).toMatch(/^HTTP\/1.1 200 /)
  await t.closed
})

test('a connection that sends nothing delays the stop by only a second', async () => {
  await using t = await setUp()
  expect(t.accepted.timeout).toBe(1_000)
  await t.closed
  expect(await t.received).toBe('')
})

test('closes a connection immediately after it has been used', async () => {
  await using t = await setUp(`GET ${API_BASE}/services/web HTTP/1.1\r\nhost: x\r\n\r\n`)
  await t.closed
  // A timeout would destroy the socket without ending it.
  expect(t.accepted.writableEnded).toBe(true)
  expect(await t.received).toMatch(/^HTTP\/1.1 200 /)
})

test('answers a request that has only partly arrived', async () => {
  await using t = await setUp('GET /healthz HTTP/1.1\r\n')
  t.client.write('host: x\r\n\r\n')
  expect(await t.received).toMatch(/^HTTP\/1.1 200 /)
  await t.closed
})

test('answers the connections that still wait in the kernel', async () => {
  await using t = await setUpApp()
  const { port } = await t.listen()
  const answers = Array.from({ length: 20 }, () => {
    const client = connect({ host: '127.0.0.1', port })
    client.write('GET /healthz HTTP/1.1\r\nhost: x\r\nconnection: close\r\n\r\n')
    return text(client)
  })
  await unlisten(t.app, t.clock, 3_000)
  for (const answer of await Promise.all(answers)) expect(answer).toMatch(/^HTTP\/1.1 200 /)
})

test('closes the port although connections keep arriving', async () => {
  await using t = await setUpApp()
  const { port } = await t.listen()
  const open = () =>
    connect({ host: '127.0.0.1', port })
      .on('error', () => {})
      .end()
  let nowMs = 0
  t.app.server.on('connection', () => {
    nowMs += 50
    open()
  })
  open()
  await unlisten(t.app, { after: () => () => {}, monotonicMs: () => nowMs }, 3_000)
  expect(t.app.server.listening).toBe(false)
})
