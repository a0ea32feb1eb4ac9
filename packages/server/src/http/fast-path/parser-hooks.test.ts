import { once } from 'node:events'
import { Server } from 'node:http'
import type { Socket } from 'node:net'
import { connect } from 'node:tls'
import { API_BASE } from '@rollcall/protocol'
import { silentLog } from '@rollcall/runtime'
import { createAuthority } from '@rollcall/runtime/testing'
import { expect, test } from 'vitest'
import { parseTlsFiles } from '../../security/index.ts'
import { dial, setUpApp, soon, type AppSetUp } from '../../testing/index.ts'
import { findOtherInternals } from './parser-hooks.ts'

const BEAT = `POST ${API_BASE}/services/web/instances/w-1/heartbeat HTTP/1.1\r\nHost: a\r\n\r\n`
const RARE = `GET ${API_BASE}/nothing HTTP/1.1\r\nHost: a\r\n\r\n`

const statusesIn = (text: string) => text.match(/(?<=HTTP\/1\.1 )\d+/g) ?? []
const oneMoreListener = (socket: Socket) => socket.on('data', () => {})

/** Until it is disposed, new HTTP servers also do this with each socket, as another Node.js might. */
function otherNode(change: (socket: Socket) => unknown): Disposable {
  const inherited = Object.getPrototypeOf(Server.prototype) as NodeJS.EventEmitter
  function on(this: Server, event: string, listener: (socket: Socket) => void) {
    const isOwn = event === 'connection' && listener.name === 'connectionListener'
    const changed = (socket: Socket) => (listener.call(this, socket), change(socket))
    return inherited.on.call(this, event, isOwn ? changed : listener)
  }
  Object.defineProperty(Server.prototype, 'on', { value: on, configurable: true })
  return { [Symbol.dispose]: () => void Reflect.deleteProperty(Server.prototype, 'on') }
}

async function setUp(given: AppSetUp = {}) {
  const warnings: string[] = []
  const log = { ...silentLog, warn: (_: object, message: string) => void warnings.push(message) }
  const t = await setUpApp({ ...given, log })
  t.register({ id: 'w-1' })
  const { port } = await t.listen()
  const parsed: unknown[] = []
  t.app.server.prependListener('request', ({ method }) => parsed.push(method))
  /** Sends each text when the earlier ones are answered. */
  const talk = async (...texts: string[]) => {
    const wire = await dial(port)
    let count = 0
    for (const text of texts) {
      wire.send(text)
      count += text.split('\r\n\r\n').length - 1
      await soon('it is answered', () => statusesIn(wire.text()).length === count)
    }
    return wire
  }
  return Object.assign(t, { port, warnings, parsed, talk })
}

test(`the fast path is in use on Node.js ${process.version}, also after the parser`, async () => {
  await using t = await setUp()
  await using wire = await t.talk(BEAT, RARE, BEAT, BEAT)
  expect(statusesIn(wire.text())).toEqual(['204', '404', '204', '204'])
  expect([t.parsed, t.warnings]).toEqual([['GET'], []])
})

test.each<[string, (socket: Socket) => unknown]>([
  ['other listeners', oneMoreListener],
  ['other listeners', (socket) => socket.on('end', () => {})],
  ['does not notice', (socket) => Reflect.deleteProperty(socket, 'on')],
  ['at once', (socket) => socket.removeAllListeners('data').on('data', () => {})],
  ['does not mark', (socket) => Object.defineProperty(socket, '_paused', { get() {}, set() {} })],
  ['does not end', (socket) => socket.removeAllListeners('end').on('end', () => {})],
  ['has thrown', (socket) => Object.defineProperty(socket, '_paused', { writable: false })],
])('finds other internals: %s', (words, change) => {
  using _ = otherNode(change)
  expect(findOtherInternals()).toContain(words)
})

test('with other internals, the parser alone answers, and the log has one line', async () => {
  using _ = otherNode(oneMoreListener)
  await using t = await setUp()
  await using wire = await t.talk(BEAT, RARE, BEAT + RARE + BEAT)
  await using second = await t.talk(BEAT + BEAT)
  expect(statusesIn(wire.text())).toEqual(['204', '404', '204', '404', '204'])
  expect([t.parsed.length, t.warnings]).toEqual([7, ['serving HTTP without the fast path']])
  await Promise.all([t.app.close(), wire.ended, second.ended])
})

test('the parser alone also serves TLS', async () => {
  const authority = await createAuthority('Test')
  const { cert, key } = await authority.server()
  const file = (text: string) => ({ option: '', path: '', text })
  const current = parseTlsFiles({ cert: file(cert), key: file(key) })
  using _ = otherNode(oneMoreListener)
  await using t = await setUp({ tls: { files: { current, onChange() {} }, allowsPlain: false } })
  const socket = connect({ host: '127.0.0.1', port: t.port, ca: authority.ca })
  for (const request of [BEAT, BEAT]) {
    socket.write(request)
    expect(statusesIn(String(await once(socket, 'data')))).toEqual(['204'])
  }
  socket.destroy()
  expect(t.parsed).toEqual(['POST', 'POST'])
})
