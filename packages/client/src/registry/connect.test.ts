import { HEADERS, NO_CONSUMER } from '@rollcall/protocol'
import { silentLog } from '@rollcall/runtime'
import { instanceOf, StandIn, until } from '@rollcall/runtime/testing'
import { afterEach, expect, test, vi } from 'vitest'
import { connect as connectInBrowser } from '../browser/registry.ts'
import { deadPort, json, send } from '../testing/stand-in.ts'
import { connect } from './connect.ts'

afterEach(() => vi.unstubAllEnvs())

const openStore = () => StandIn.open((_, response) => json(response, 200, { modRevision: 7 }))

const openOrders = () =>
  StandIn.open((_, response) => {
    const data = { service: 'orders', env: 'prod', instances: [instanceOf({ id: 'o-1' })] }
    send(response, { event: 'snapshot', id: '1', data })
  })

function recordingLog() {
  const reasons: unknown[] = []
  const record = ({ reason }: { reason?: unknown }) => reasons.push(reason)
  return { reasons, log: { ...silentLog, warn: record, error: record } }
}

test.for([
  ['Node.js', connect],
  ['a browser', connectInBrowser],
] as const)('in %s, a URL object names the server', async ([, open]) => {
  await using far = await openStore()
  vi.stubEnv('ROLLCALL_SERVER', `http://127.0.0.1:${await deadPort()}`)
  const url = new URL('/prefix', far.url)
  for (const given of [url, [url], { server: url }, { server: [url] }, url.href]) {
    await using registry = open(given)
    await registry.client.kv.put('a', 'b')
  }
  expect(far.seen.map((request) => request.path)).toEqual(Array(5).fill('/prefix/registry/v1/kv/a'))
})

test('warns of options that were not awaited', async () => {
  const { log, reasons } = recordingLog()
  await connect(Object.assign(Promise.resolve({}), { log })).close()
  expect(reasons).toEqual([
    'connect() takes an object of options, not an instance of Promise. It has: server, token, env, zone, consumer, observer, spillBelow, timeoutMs, log, tokenFile, ca, clientCert, clientKey.',
  ])
})

test.for([
  [{ spillBelow: -0.1 }, '"spillBelow" must be a share from 0 to 1, not -0.1.'],
  [{ spillBelow: 1.1 }, '"spillBelow" must be a share from 0 to 1, not 1.1.'],
  [{ timeoutMs: 0 }, '"timeoutMs" must be a positive number, not 0.'],
  [{ timeoutMs: Infinity }, '"timeoutMs" must be a positive number'],
  [{ observe: true }, 'connect() has no option "observe". Did you mean "observer"?'],
] as const)('refuses %j', ([options, message]) => {
  expect(() => connect(options as never)).toThrow(message)
})

test('an observer is not a consumer, even with a name', async () => {
  await using far = await openOrders()
  await using registry = connect({ server: far.url, observer: true, consumer: 'shop' })
  await registry.service('orders').instances()
  expect(far.seen[0]?.headers[HEADERS.consumer.toLowerCase()]).toBe(NO_CONSUMER)
})

test('the error of a listener is logged, and the other listeners are called', async () => {
  await using far = await openOrders()
  const { log, reasons } = recordingLog()
  await using registry = connect({ server: far.url, log })
  const orders = registry.service('orders')
  const rejecting: () => unknown = () => Promise.reject(new Error('rejected'))
  orders.on('change', rejecting)
  orders.on('change', () => {
    throw new Error('thrown')
  })
  await until('both are logged', () => reasons[1])
  expect(new Set(reasons)).toEqual(new Set(['rejected', 'thrown']))
})

test('a listener for errors gets no instances, but a misnamed one for changes does', async () => {
  await using far = await openOrders()
  const { log, reasons } = recordingLog()
  await using registry = connect({ server: far.url, log })
  const orders = registry.service('orders')
  const called: string[] = []
  const events = ['error', 'problem', 'changed']
  for (const event of events) orders.on(event as never, () => called.push(event))
  await orders.instances()
  expect(called).toEqual(['changed'])
  expect(reasons).toEqual(
    events.map(
      (event) => `A service has only the event "change", not "${event}". Its errors go to the log.`,
    ),
  )
})

test('a put warns once about each kind of value that would empty the key', async () => {
  await using far = await openStore()
  const { log, reasons } = recordingLog()
  await using registry = connect({ server: far.url, log })
  const values = ['', Buffer.from('a'), undefined, undefined, null, 0]
  for (const value of values) await registry.client.kv.put('a', value as never)
  expect(far.seen).toHaveLength(values.length)
  expect(reasons).toEqual(
    ['undefined', 'null', 'a number'].map(
      (type) => `kv.put() takes a string or a Uint8Array as the value, not ${type}.`,
    ),
  )
})

test('a signal ends the wait for a setting, even with a default', async () => {
  await using far = await StandIn.open(() => {})
  await using registry = connect(far.url)
  const stop = new AbortController()
  const open = () => registry.setting('a', { default: 1, signal: stop.signal })
  const waiting = open()
  await until('the watch has arrived', () => far.seen[0])
  stop.abort(new Error('stopped'))
  await expect(waiting).rejects.toThrow('stopped')
  await expect(open()).rejects.toThrow('stopped')
})

test('a signal ends the watch of a setting, which keeps its value', async () => {
  let isClosed = false
  await using far = await StandIn.open((_, response) => {
    response.on('close', () => (isClosed = true))
    send(response, { event: 'kv-snapshot', data: { entries: [], more: false, revision: 1 } })
  })
  await using registry = connect(far.url)
  const stop = new AbortController()
  const setting = await registry.setting('a', { default: 1, signal: stop.signal })
  stop.abort()
  await until('the watch is closed', () => isClosed || undefined)
  expect([setting.value, setting.problem]).toEqual([1, undefined])
})
