import { escapeName, type RollEvent } from '@rollcall/protocol'
import { expect, test } from 'vitest'
import { setUpApp, type AppHarness } from '../../../testing/index.ts'
import { openEvents } from '../../../testing/connections/watch-reader.ts'

const LONG = { ttlMs: 86_400_000 }

async function follow(t: AppHarness) {
  const stream = await openEvents((await t.listen()).port, '/overview')
  const next = async (kind: string): Promise<unknown> => {
    const { event, data } = await t.withTurns(stream.next())
    return event === kind ? data : next(kind)
  }
  return { stream, next }
}

test('groups instances by state, and keeps one that is gone for 15 minutes', async () => {
  await using t = await setUpApp()
  t.register({ id: 'a' }, { ...LONG, version: '9' })
  for (const id of ['b', 'c']) t.register({ id }, { ...LONG, version: '10' })
  const { next } = await follow(t)
  const older = { state: 'older', count: 1, ids: ['a'] }
  expect(await next('services')).toMatchObject({
    more: false,
    services: [{ versions: ['10', '9'], groups: [older, { state: 'up', count: 2 }] }],
  })
  await t.api('DELETE /services/web/instances/c')
  t.run(50)
  expect(await next('services')).toMatchObject({
    services: [
      {
        groups: [older, { ids: ['b'] }, { state: 'gone' }],
        gone: [{ id: 'c', reason: 'cancelled' }],
      },
    ],
  })
  t.run(15 * 60_000 + 1_000)
  expect(await next('services')).toMatchObject({
    services: [{ groups: [older, { ids: ['b'] }], gone: [] }],
  })
})

test('sends many services in pages, limits the ids of each, and finds the other instances', async () => {
  await using t = await setUpApp({ limits: { instancesMax: 10_000 } })
  for (let at = 0; at < 150; at += 1) t.register({ id: `Big-${at}` })
  for (let at = 0; at < 2_000; at += 1) t.register({ service: `s${at}` })
  const { next } = await follow(t)
  const pages: RollEvent[] = []
  while (pages.at(-1)?.more !== false) pages.push((await next('services')) as RollEvent)
  const services = pages.flatMap((page) => page.services)
  expect([pages.length > 1, services.length]).toEqual([true, 2_001])
  expect(services[0]?.groups.map(({ count, ids }) => [count, ids.length])).toEqual([[150, 100]])
  expect((await t.api('GET /instances?q=bIG-149')).body).toMatchObject({
    instances: [{ id: 'Big-149' }],
  })
  expect((await t.api('GET /instances?q=big')).body['instances']).toHaveLength(20)
})

test('finds an instance by the original of its escaped id', async () => {
  await using t = await setUpApp()
  const id = escapeName('pay-订单 v2')
  t.register({ id })
  const { body } = await t.api(`GET /instances?q=${encodeURIComponent('单 V2')}`)
  expect(body).toMatchObject({ instances: [{ id }] })
})

test('names the machines and the reasons of failing instances only', async () => {
  await using t = await setUpApp()
  t.register({ id: 'well' }, { hostname: 'web-9' })
  for (const [at, statusReason] of ['a', 'a', 'b', 'c', 'd'].entries())
    t.register({ id: `i${at}` }, { hostname: `web-${at % 2}`, status: 'down', statusReason })
  const { services } = (await (await follow(t)).next('services')) as RollEvent
  expect(services[0]?.groups.map(({ hostnames, reasons }) => [hostnames, reasons])).toEqual([
    [undefined, undefined],
    [
      ['web-0', 'web-1'],
      ['a', 'b', 'c'],
    ],
  ])
})

test('lists the instances of one machine, and says when there are more', async () => {
  await using t = await setUpApp({ limits: { instancesMax: 10_000 } })
  t.register({ service: 'db' }, { hostname: 'Web-1' })
  for (let at = 0; at < 1_001; at += 1) t.register({ id: `i${at}` }, { hostname: 'web-10' })
  expect((await t.api('GET /instances?hostname=wEB-1')).body).toMatchObject({
    instances: [{ service: 'db' }],
    more: false,
  })
  expect((await t.api('GET /instances?hostname=web-10')).body).toMatchObject({
    instances: { length: 1_000 },
    more: true,
  })
  for (const query of ['', '?q=a&hostname=b'])
    expect((await t.api(`GET /instances${query}`)).status).toBe(400)
})

test('reports changes of the catalog within a limit, and stops its timers with the last viewer', async () => {
  await using t = await setUpApp()
  const { stream, next } = await follow(t)
  const { kv, leases } = t.catalog.catalog
  for (let at = 0; at < 103; at += 1) await kv.put(`k${at}`, Buffer.alloc(300, 'v'))
  await leases.grant({ ttlMs: 5_000 })
  t.run(50)
  expect(await next('catalog')).toMatchObject({
    parts: ['keys', 'leases'],
    omitted: 3,
    keys: { length: 100, 0: { key: 'k0', preview: 'v'.repeat(200) } },
  })
  const timers = t.clock.pending
  await stream[Symbol.asyncDispose]()
  await t.untilWaiting(0)
  expect(t.clock.pending).toBe(timers - 2)
})
