import { get, type IncomingMessage } from 'node:http'
import type { KeyWatchers, ServiceConsumers } from '@rollcall/protocol'
import { until } from '@rollcall/runtime/testing'
import { expect, test } from 'vitest'
import { accessText, as, memoryAudit, setUpApp } from '../testing/index.ts'
import { openEvents } from '../testing/connections/watch-reader.ts'

const named = (service: string, principal = 'root') => ({
  headers: { ...as(principal).headers, 'x-rollcall-consumer': service },
})

test('only writers see consumers, without the names that they may not read', async () => {
  const rule = (prefix: string, may: 'read' | 'write') => ({
    area: 'services' as const,
    prefix,
    may,
  })
  const access = accessText({
    shop: [rule('orders', 'write'), rule('web', 'read')],
    reader: [rule('', 'read')],
    outsider: [rule('other', 'read')],
  })
  const auditLog = memoryAudit()
  await using t = await setUpApp({ fronts: ['consul'], token: 'root', access, auditLog })
  for (const name of ['web', 'hr-secret']) {
    await t.api('GET /services/orders', named(name))
    await t.api(`GET /services/${name}`, named('orders'))
  }
  const explain = async (who: string) => (await t.api('GET /explain?service=orders', as(who))).body

  expect((await explain('shop'))['sentence']).toMatch(
    / This service is looked up by web and 1 other caller\.$/,
  )
  expect(JSON.stringify(await explain('reader'))).not.toMatch(/askedBy|web/)
  expect(auditLog.lines).toEqual([])

  await t.ask('GET /v1/health/service/orders', as('outsider'))
  const consumers = await t.api('GET /services/orders/consumers', as('shop'))
  const dependencies = await t.api('GET /services/orders/dependencies', as('shop'))
  expect(consumers.body).toMatchObject({ total: 2, unnamed: 1, services: [{ service: 'web' }] })
  expect(dependencies.body).toMatchObject({ dependencies: [{ service: 'web' }] })
  expect(consumers.text + dependencies.text).not.toContain('hr-secret')
})

test('lists the watches of a key in all protocols, until they end', async () => {
  await using t = await setUpApp({ fronts: ['consul'] })
  const { port } = await t.listen()
  await t.api('PUT /kv/config/db', { body: '1' })
  const seen = async () =>
    ((await t.api('GET /kv-watchers/config/db')).body as KeyWatchers).watchers
      .map(({ services, protocol, prefix = '-', watching }) =>
        [services[0]?.service, protocol, prefix, watching].join(' '),
      )
      .sort()
  await t.api('GET /kv/config/db', named('plain'))
  await t.api('GET /kv/config/d?wait=0', named('other-key'))
  const polls = [
    t.api('GET /kv/config/db?after=99&wait=1m', named('a')),
    t.api('GET /kv?prefix=conf&after=1&wait=1m', named('b')),
    t.ask('GET /v1/kv/config/db?index=1', named('c')),
    t.ask('GET /v1/kv/?recurse&index=1', named('d')),
  ]
  const events = await openEvents(port, '/watch?kv=config/&kv=x&key=config/db', named('e').headers)
  await t.untilWaiting(5)

  const all = [
    'a native -',
    'b native conf',
    'c consul -',
    'd consul ',
    'e native -',
    'e native config/',
  ]
  expect(await seen()).toEqual(all.map((one) => `${one} true`))

  t.waiters.drain()
  await Promise.all([...polls, events.ended])
  await until('no watch is open', async () => !(await seen()).join().includes('true') || undefined)
  expect(await seen()).toHaveLength(all.length)
})

test('the fast path counts, also a 304 and the client behind a proxy', async () => {
  await using t = await setUpApp({ trustedProxies: ['127.0.0.1'] })
  t.register({ id: 'a' })
  const { url } = await t.listen()
  let slowCount = 0
  t.app.server.prependListener('request', () => (slowCount += 1))
  const read = (headers: Record<string, string>) =>
    new Promise<IncomingMessage>((resolve) => {
      get(`${url}/registry/v1/services/web`, { headers }, (answer) => resolve(answer.resume()))
    })
  const first = await read({ 'x-forwarded-for': '10.0.0.8' })
  const second = await read({
    'x-forwarded-for': '10.0.0.9',
    'if-none-match': String(first.headers['etag']),
  })

  expect([second.statusCode, slowCount]).toEqual([304, 0])
  const { consumers } = (await t.api('GET /services/web/consumers')).body as ServiceConsumers
  expect(consumers.map(({ address }) => address)).toEqual(['10.0.0.8', '10.0.0.9'])
})
