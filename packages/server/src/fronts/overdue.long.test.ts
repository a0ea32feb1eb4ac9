import type { OverdueList, RollEvent } from '@rollcall/protocol'
import { expect, test } from 'vitest'
import { setUpConsulAgent } from '../testing/protocols/consul-agent-harness.ts'
import { accessText, as, setUpApp, type AppHarness } from '../testing/index.ts'
import { openEvents } from '../testing/connections/watch-reader.ts'

async function late(t: AppHarness, service: string): Promise<string[]> {
  const { body } = await t.api(`GET /services/${service}/overdue`)
  return (body as OverdueList).instances.map(({ id }) => id)
}

test('a TTL check of Consul is a heartbeat, and other persistent instances need none', async () => {
  await using t = await setUpConsulAgent()
  const agent = t.from('10.0.0.1')
  await agent.register({ ID: 'ttl', Name: 'orders', Check: { TTL: '30s' } })
  await agent.register({ ID: 'plain', Name: 'orders' })
  const body = { addresses: ['tcp://10.0.0.2:5432'], persistent: true, ttlMs: 10_000 }
  await t.api('PUT /services/orders/instances/fixed', { body })
  // As Spring does it.
  for (let round = 0; round < 2; round += 1) {
    await agent.put('agent/check/pass/service:ttl')
    await t.pass(20_000)
    expect(await late(t, 'orders')).toEqual([])
  }
  await t.pass(8_000)
  expect(await late(t, 'orders')).toEqual(['ttl:10.0.0.1'])
  await t.pass(5_000)
  expect([await late(t, 'orders'), t.stored()]).toEqual([
    [],
    ['fixed up', 'plain:10.0.0.1 up', 'ttl:10.0.0.1 down'],
  ])
})

test('explain keeps its verdict, and has the times', async () => {
  await using t = await setUpApp()
  t.register()
  const lastRenewedAt = t.clock.wallMs()
  t.run(80_000)
  expect((await t.api('GET /explain?service=web')).body).toMatchObject({
    verdict: 'visible',
    overdue: { id: 'a', lastRenewedAt, expiresAt: lastRenewedAt + 90_000 },
  })
})

test('the overview shows overdue heartbeats, and then the lost service for two hours', async () => {
  await using t = await setUpApp()
  t.register()
  t.run(50_000)
  const stream = await openEvents((await t.listen()).port, '/overview')
  const until = async (holds: (roll: RollEvent['services'][number]) => unknown) => {
    for (;;) {
      const { event, data } = await t.withTurns(stream.next())
      const roll = event === 'services' && (data as unknown as RollEvent).services.find(holds)
      if (roll) return roll
    }
  }
  t.run(50)
  expect(await until(({ overdue }) => overdue)).toMatchObject({
    groups: [{ state: 'up', count: 1 }],
    overdue: { count: 1, instances: [{ id: 'a' }] },
  })
  t.run(45_000)
  const lost = await until(({ lostAt }) => lostAt)
  expect([lost.overdue, lost.groups]).toMatchObject([undefined, [{ state: 'gone' }]])
  t.run(3_600_000)
  expect(t.plane.roll(t.ref()).lostAt).toBe(lost.lostAt)
  t.register({ id: 'b' })
  await t.api('DELETE /services/web/instances/b')
  expect(t.plane.roll(t.ref()).lostAt).toBeUndefined()
})

test('a caller learns only of the services that it may read', async () => {
  const access = accessText({ pay: [{ area: 'services', prefix: 'pay', may: 'read' }] })
  const callers: Parameters<AppHarness['operationsOf']>[0][] = []
  await using t = await setUpApp({
    access,
    observe: (operations) => (callers.push(operations.caller), operations),
  })
  for (const service of ['pay', 'web']) t.register({ service })
  t.run(80_000)
  expect((await t.api('GET /services/web/overdue', as('pay'))).status).toBe(403)
  const seen = await t.operationsOf(callers.at(-1) ?? expect.unreachable()).overdue.all()
  expect(seen.map(({ service }) => service)).toEqual(['pay'])
})
