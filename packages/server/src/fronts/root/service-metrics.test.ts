import { storedName } from '@rollcall/protocol'
import { expect, test } from 'vitest'
import { HORIZON_MS } from '../../instances/constants.ts'
import { accessText, as } from '../../testing/security/access.ts'
import { setUpApp, type AppHarness } from '../../testing/index.ts'

const up = (service: string, count: number, env = 'default') =>
  `instances{service="${service}",env="${env}",state="up"} ${count}`
const idle = (service: string, seconds: number) =>
  `idle_seconds{service="${service}",env="default"} ${seconds}`

async function scrape(t: AppHarness, token?: string): Promise<string[]> {
  const { text } = await t.ask('GET /metrics/services', token === undefined ? {} : as(token))
  return text.match(/(?<=^rollcall_service_).*/gm) ?? []
}

test('counts the instances of each service, env and state', async () => {
  await using t = await setUpApp()
  for (const id of ['a', 'b']) t.register({ id })
  t.register({ id: 'c' }, { weight: 0 })
  t.register({ env: 'prod' }, { status: 'down' })
  expect(await scrape(t)).toEqual([
    up('web', 2),
    'instances{service="web",env="default",state="zero_weight"} 1',
    up('web', 0, 'prod'),
    'instances{service="web",env="prod",state="down"} 1',
  ])
  const { headers, text } = await t.ask('GET /metrics/services')
  expect(headers['content-type']).toMatch(/^text\/plain; version=0.0.4/)
  expect(text).toContain('\n# TYPE rollcall_service_instances gauge\n')
})

test('says 0 for two hours after the last instance has gone', async () => {
  await using t = await setUpApp()
  t.register({ id: 'a' })
  expect(await scrape(t)).toEqual([up('web', 1)])
  t.plane.cancel(t.ref({ id: 'a' }))
  expect(await scrape(t)).toEqual([up('web', 0)])
  t.run(HORIZON_MS - 60_000)
  expect(await scrape(t)).toEqual([up('web', 0)])
  t.run(120_000)
  expect(await scrape(t)).toEqual([])
})

test('keeps a lost service as long as a consumer remembers it, and omits a mistyped one', async () => {
  await using t = await setUpApp()
  t.register({ id: 'a' })
  for (const name of ['web', 'wbe']) await t.api(`GET /services/${name}`)
  t.plane.cancel(t.ref({ id: 'a' }))
  t.run(HORIZON_MS + 60_000)
  expect(await scrape(t)).toEqual([up('web', 0), idle('web', 7_260)])
})

test('shows names as commands do, and escapes them', async () => {
  await using t = await setUpApp()
  const broken = storedName('a\nb')
  for (const service of [storedName('订单 "x" \\'), broken]) t.register({ service })
  expect((await scrape(t)).sort()).toEqual([up(broken, 1), up('订单 \\"x\\" \\\\', 1)].sort())
})

test('gives each caller only the services that it may read, also lost ones', async () => {
  const access = accessText({
    all: [{ area: 'services', prefix: '', may: 'read' }],
    pay: [{ area: 'services', prefix: 'pay', may: 'read' }],
    scraper: [{ area: 'metrics', prefix: '', may: 'read' }],
  })
  await using t = await setUpApp({ access })
  t.register({ service: 'lost', id: 'a' })
  await t.api('GET /services/lost', as('all'))
  t.plane.cancel(t.ref({ service: 'lost', id: 'a' }))
  t.run(HORIZON_MS + 60_000)
  for (const service of ['pay', 'web']) t.register({ service }, { tags: ['blue'] })
  expect(await scrape(t, 'all')).toEqual([
    up('pay', 1),
    up('web', 1),
    up('lost', 0),
    idle('lost', 7_260),
  ])
  expect(await scrape(t, 'pay')).toEqual([up('pay', 1)])
  expect((await t.ask('GET /metrics/services', as('scraper'))).status).toBe(403)
  expect((await t.api('GET /services?tag=blue', as('pay'))).body['services']).toMatchObject([
    { service: 'pay' },
  ])
})

test('answers an error instead of counts that may be too low', async () => {
  await using t = await setUpApp()
  const status = async () => (await t.ask('GET /metrics/services')).status
  const { completeness, time } = t.plane.core
  expect(await status()).toBe(200)
  completeness.startOver(time.nowMs())
  expect(await status()).toBe(503)
  completeness.complete()
  expect(await status()).toBe(200)
  t.readiness.block('test', 'starting')
  expect(await status()).toBe(503)
})

test('a scrape is no use of a service, and the idle time grows without a change', async () => {
  await using t = await setUpApp()
  t.register({ id: 'a' })
  await t.api('GET /services/web')
  expect(await scrape(t)).toContain(idle('web', 0))
  t.run(3_000)
  expect(await scrape(t)).toContain(idle('web', 3))
})
