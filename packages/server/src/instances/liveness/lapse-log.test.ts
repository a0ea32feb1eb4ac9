import type { LogFields } from '@rollcall/runtime'
import { expect, test } from 'vitest'
import { setUpPlane } from '../../testing/index.ts'

const TTL_MS = 90_000

function setUp() {
  const lines: [level: string, message: string, facts: LogFields][] = []
  const at = (level: string) => (facts: LogFields, message: string) => {
    lines.push([level, message, facts])
  }
  const log = { error: at('error'), warn: at('warn'), info: at('info'), debug: at('debug') }
  const it = setUpPlane({ log })
  const taken = () => lines.splice(0)
  return Object.assign(it, { taken })
}

test('logs one eviction with its instance, and what the service has left', () => {
  const it = setUp()
  it.registerMany(3)
  it.keepAlive(['i0', 'i1'], TTL_MS + 10_000)
  const services = [{ env: 'default', service: 'web', id: 'i2', count: 1, visible: 2 }]
  expect(it.taken()).toEqual([
    [
      'info',
      'evicted instances that were not renewed',
      { count: 1, services, since: expect.any(String) },
    ],
  ])
})

test('summarizes evictions of many services in one line, the largest first', () => {
  const it = setUp()
  for (let at = 0; at < 7; at += 1) {
    it.registerMany(at + 1, 'i', { service: `s${at}` })
    it.run(2_000)
  }
  it.registerMany(200, 'other', { service: 'large' })
  it.keepAlive(
    Array.from({ length: 200 }, (_, at) => `other${at}`),
    TTL_MS + 10_000,
    { service: 'large' },
  )
  const [[level, , facts] = [], ...more] = it.taken()
  expect([level, facts]).toMatchObject(['info', { count: 28, otherServices: 2 }])
  expect(facts?.['services']).toMatchObject([
    { service: 's6', count: 7, visible: 0 },
    {},
    {},
    {},
    {},
  ])
  expect(more).toEqual([])
})

test('logs the begin and the end of protection once for each service', () => {
  const it = setUp()
  const ids = it.registerMany(20)
  it.run(TTL_MS + 30_000)
  const [begun, ...more] = it.taken()
  expect(begun).toMatchObject([
    'warn',
    'protection holds instances that were not renewed',
    { count: 20, services: [{ service: 'web', count: 20, visible: 20 }] },
  ])
  expect(more).toEqual([])
  it.keepAlive(ids, 20_000)
  for (const id of ids) it.renew({ id })
  it.run(10_000)
  expect(it.taken()).toMatchObject([
    ['info', 'protection ended', { count: 20, lastedMs: expect.any(Number) }],
  ])
})

test('logs stalls only after the start of the node', () => {
  const it = setUp()
  it.stall(3_000)
  it.run(10_000)
  expect(it.taken()).toEqual([])
  it.plane.registerSelf({ addresses: ['http://10.0.0.1:7070'] })
  it.stall(3_000)
  it.stall(2_000)
  it.run(10_000)
  expect(it.taken()).toMatchObject([
    ['warn', 'the event loop stalled; extended all deadlines', { stalls: 2, longestMs: 2_750 }],
  ])
})
