import { until } from '@rollcall/runtime/testing'
import { expect, test } from 'vitest'
import { accessText, as } from '../../../testing/security/access.ts'
import { setUpConsulAgent, spring } from '../../../testing/protocols/consul-agent-harness.ts'

async function setUp(options = {}) {
  const t = await setUpConsulAgent(options)
  const restore = async (body: Buffer, query = '') => {
    let isOver = false
    const answer = t.api(`POST /restore${query}`, { body }).finally(() => (isOver = true))
    const look = () => t.catalog.clock.advance(10).then(() => isOver || undefined)
    await until('the restore is over', look, { everyMs: 1 })
    return answer
  }
  return { ...t, restore }
}

test('a restore leaves running services in traffic, with their checks and maintenance', async () => {
  await using t = await setUp()
  const [retired, running, drained] = [t.from('10.0.0.4'), t.from('10.0.0.5'), t.from('10.0.0.6')]
  await retired.register(spring('10.0.0.4', { Check: undefined }))
  const { bytes } = await t.api('GET /backup')
  await retired.deregister()
  await running.register(spring('10.0.0.5', { Check: { CheckID: 'alive', TTL: '60s' } }))
  await running.put('agent/check/warn/alive?note=disk')
  await drained.register(spring('10.0.0.6'))
  await drained.put('agent/service/maintenance/orders-8080?enable=true&reason=repair')
  await t.pass(15_000)
  const shown = async () =>
    (await t.health()).map(({ Service, Checks }) => [
      Service.Address,
      ...Checks.map(({ CheckID, Status, Output, Notes }) => [CheckID, Status, Output, Notes]),
    ])
  const before = await shown()
  expect(t.stored()).toEqual(['orders-8080:10.0.0.5 up', 'orders-8080:10.0.0.6 out_of_service'])

  const { body } = await t.restore(bytes)
  expect(body['consulServices']).toEqual({ kept: 2, restored: 0, skipped: 1 })
  for (let passedMs = 0; passedMs < 3_000; passedMs += 20) {
    expect(await shown()).toEqual(before)
    await t.pass(20)
  }

  await t.restore(bytes, '?consulServices=1')
  await t.pass(2_000)
  expect(t.stored()).toHaveLength(3)
  await running.deregister()
  await t.pass(2_000)
  expect(t.stored()).toEqual(['orders-8080:10.0.0.4 up', 'orders-8080:10.0.0.6 out_of_service'])
})

test('the restore of a subtree rejects the request for services', async () => {
  await using t = await setUp()
  const { bytes } = await t.api('GET /backup')
  const { status, body } = await t.restore(bytes, '?ns=pool&consulServices=1')
  expect([status, body['details']]).toEqual([400, { field: 'consulServices' }])
})

test('a restore on request brings the service of a team whose id another team uses', async () => {
  const rule = (prefix: string) => [{ area: 'services', prefix, may: 'write' } as const]
  const anonymous = [{ area: 'operator', prefix: '', may: 'write' } as const]
  await using t = await setUp({
    access: accessText({ pay: rule('pay'), hr: rule('hr'), anonymous }),
  })
  const [pay, hr] = [t.from('10.0.0.4', as('pay').headers), t.from('10.0.0.4', as('hr').headers)]
  await hr.register({ ID: 'web', Name: 'hr' })
  const { bytes } = await t.api('GET /backup')
  await hr.deregister('web')
  await pay.register({ ID: 'web', Name: 'pay' })
  const { body } = await t.restore(bytes, '?consulServices=1')
  expect(body['consulServices']).toEqual({ kept: 1, restored: 1, skipped: 0 })
})

test.for([
  { isDrained: false, status: 'up' },
  { isDrained: true, status: 'out_of_service' },
])(
  'after a restore into a new registry, a redeployment ends a maintenance but no drain: %j',
  async ({ isDrained, status }) => {
    const service = spring('10.0.0.4', { Check: undefined })
    await using old = await setUp()
    await old.from('10.0.0.4').register(service)
    await old.from('10.0.0.4').put('agent/service/maintenance/orders-8080?enable=true')
    const body = { statusOverride: 'out_of_service' }
    if (isDrained) await old.api('PATCH /services/orders/instances/orders-8080:10.0.0.4', { body })
    await old.pass(2_000)
    await using t = await setUp()
    await t.restore((await old.api('GET /backup')).bytes)
    await t.pass(2_000)
    expect(t.stored()).toEqual(['orders-8080:10.0.0.4 out_of_service'])
    await t.from('10.0.0.4').deregister()
    await t.from('10.0.0.4').register(service)

    expect(t.stored()).toEqual([`orders-8080:10.0.0.4 ${status}`])
  },
)
