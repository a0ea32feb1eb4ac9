import { once } from 'node:events'
import { createServer, type AddressInfo } from 'node:net'
import { expect, test } from 'vitest'
import { systemClock } from './clock.ts'
import { freePort } from './testing/index.ts'
import { tryPort } from './try-port.ts'

const TRIAL = { clock: systemClock, withinMs: 30_000 }

test('tells an open port from one at which nothing listens', async () => {
  const server = createServer((socket) => socket.on('error', () => {})).listen(0, '127.0.0.1')
  await once(server, 'listening')
  const { port } = server.address() as AddressInfo
  expect(await tryPort(`127.0.0.1:${port}`, TRIAL)).toBe('open')
  server.close()
  expect(await tryPort(`127.0.0.1:${await freePort()}`, TRIAL)).toBe('refused')
})

test.for(['', 'no port', 'host', 'host:99999'])(
  'the address "%s" leads nowhere',
  async (address) => {
    expect(await tryPort(address, TRIAL)).toBe('unresolved')
  },
)

test.for([
  ['127.0.0.1', 'timed_out'],
  ['localhost', 'unresolved'],
])('when the time for %s is over at once, the result is %s', async ([host, state]) => {
  const after = (_ms: number, act: () => void) => {
    queueMicrotask(act)
    return () => {}
  }
  expect(await tryPort(`${host}:${await freePort()}`, { clock: { after }, withinMs: 0 })).toBe(
    state,
  )
})
