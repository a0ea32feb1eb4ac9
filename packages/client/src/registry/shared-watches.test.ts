import { RegistryError, type SnapshotEvent } from '@rollcall/protocol'
import { instanceOf, until } from '@rollcall/runtime/testing'
import { expect, test } from 'vitest'
import type { WatchEvent, WatchQuery } from '../services/watch.ts'
import { SharedWatches, type ServiceEvent } from './shared-watches.ts'

/** A connection to the registry. */
interface Opened {
  readonly query: WatchQuery
  readonly send: (event: WatchEvent) => void
  readonly fail: (error: Error) => void
}

function setUp() {
  const opened: Opened[] = []
  async function* watch(query: WatchQuery): AsyncGenerator<WatchEvent> {
    const events: (WatchEvent | Error)[] = []
    let ring = () => {}
    const push = (event: WatchEvent | Error) => {
      events.push(event)
      ring()
    }
    query.signal.addEventListener('abort', () => {
      ring()
    })
    opened.push({ query, send: push, fail: push })
    while (!query.signal.aborted) {
      const event = events.shift()
      if (event instanceof Error) throw event
      if (event) yield event
      else await new Promise<void>((resolve) => (ring = resolve))
    }
  }
  const watches = new SharedWatches({ client: { watch }, filters: {} })
  const received: [string, ServiceEvent['kind']][] = []
  const follow = (service: string) =>
    watches.follow({
      service,
      known: () => [instanceOf({ service })],
      take: ({ kind }) => received.push([service, kind]),
    })
  const open = () => opened.filter(({ query }) => !query.signal.aborted)
  const services = () => open().map(({ query }) => query.services)
  return { opened, open, services, follow, received, watches }
}

const snapshot = (service: string): WatchEvent => ({
  kind: 'snapshot',
  data: { service, env: 'prod', instances: [] } as unknown as SnapshotEvent,
})
const change = (service: string): WatchEvent => ({
  kind: 'change',
  data: { ...snapshot(service).data, upserted: [], removed: [] } as never,
})

test('follows services that are added at the same time with one connection', async () => {
  const { follow, received, opened, watches } = setUp()
  const ends = [follow('a'), follow('b')]
  await until('the connection is open', () => opened[0])
  opened[0]?.send(snapshot('b'))
  await until('b has its list', () => received[0])
  expect(received).toEqual([['b', 'snapshot']])
  expect(opened).toHaveLength(1)
  watches.close()
  await Promise.all(ends)
})

test('joins the connections of services that are added one by one', async () => {
  const { follow, received, opened, services } = setUp()
  for (const name of ['a', 'b', 'c', 'd', 'e']) {
    void follow(name)
    await until('its connection is open', () => services().flat().includes(name) || undefined)
  }
  await until('a connection for all is open', () => opened[5])
  expect(services()).toEqual([['a'], ['b'], ['c'], ['d'], ['e'], ['a', 'b', 'c', 'd', 'e']])
  expect(opened[5]?.query.known?.map(({ service }) => service)).toEqual(['a', 'b', 'c', 'd', 'e'])

  // Until a service has its list there, it uses the earlier connection.
  opened[5]?.send(change('a'))
  opened[0]?.send(snapshot('a'))
  await until('a has a list', () => received[0])
  for (const name of ['a', 'b', 'c', 'd']) opened[5]?.send(snapshot(name))
  await until('four have moved', () => services().length === 2 || undefined)
  opened[5]?.send(snapshot('e'))
  await until('only the new connection is left', () => services().length === 1 || undefined)
  opened[5]?.send(change('a'))
  await until('its change arrives', () => received[6])
  expect(received.map(([service]) => service)).toEqual(['a', 'a', 'b', 'c', 'd', 'e', 'a'])
})

test('opens few connections for many services, each with at most 256', async () => {
  const { follow, open, services } = setUp()
  for (let at = 0; at < 600; at += 1) {
    void follow(`s-${at}`)
    await Promise.resolve() // the connection is opened in a microtask
  }
  expect(services()).toHaveLength(601)
  await until('the connections are joined', () => {
    for (const { query, send } of open()) query.services.forEach((name) => send(snapshot(name)))
    return services().length <= 8 || undefined
  })
  expect(new Set(services().flat()).size).toBe(600)
  expect(Math.max(...services().map(({ length }) => length))).toBeLessThanOrEqual(256)
})

test('rejects for the services of a connection that fails for good, and for no others', async () => {
  const { follow, opened } = setUp()
  const first = follow('a')
  await until('the first is open', () => opened[0])
  let hasEnded = false
  void follow('b').finally(() => (hasEnded = true))
  await until('the second is open', () => opened[1])
  opened[0]?.fail(new RegistryError('unauthenticated', 'no'))
  await expect(first).rejects.toMatchObject({ code: 'unauthenticated' })
  expect(hasEnded).toBe(false)
})
