import { expect, test } from 'vitest'
import { setUpApp } from '../../../testing/index.ts'

const FLOW = [{ resource: 'a', count: 5 }]

test('adopts the kinds of which a machine has rules, and replaces only on request', async () => {
  await using t = await setUpApp({ fronts: ['sentinel'] })
  t.cluster.hidesOthers = true
  const adopt = async (body = {}) => (await t.api('POST /sentinel/apps/shop/adopt', { body })).body
  expect(await adopt()).toMatchObject({ code: 'instance_not_found' })
  const machine = await t.sentinelMachine()
  machine.rules.set('flow', FLOW).set('degrade', [{ resource: 'a' }])
  machine.rules.set('authority', [{ resource: '\uFFFD', limitApp: 'b' }])
  machine.hasParamModule = false

  const because = (text: string): unknown => expect.stringContaining(text)
  expect(await adopt()).toMatchObject({
    machine: machine.id,
    adopted: [{ kind: 'flow', rules: FLOW }],
    skipped: [
      { kind: 'degrade', reason: because('"count" is missing'), failed: true },
      { kind: 'system', reason: 'the machine has none', failed: false },
      { kind: 'authority', reason: because('garbles'), failed: true },
      { kind: 'param', reason: because('no parameter rules'), failed: false },
    ],
  })
  machine.rules.set('flow', [])
  expect(await adopt({ kinds: ['flow'] })).toMatchObject({
    skipped: [{ reason: because('already stored'), failed: false }],
  })
  expect(await adopt({ kinds: ['flow'], replace: true })).toMatchObject({
    adopted: [{ rules: [] }],
  })
  expect((await t.api('GET /sentinel/apps/shop')).body).toMatchObject({
    rules: [{ kind: 'flow', count: 0 }],
    machines: [{ id: machine.id, healthy: true, node: 'n1', delivery: 'pending' }],
  })

  machine.behavior = 'garbage'
  expect(await adopt()).toMatchObject({ code: 'unavailable' })
  await t.ask(`GET ${machine.heartbeat('shop')}`, { headers: { 'x-forwarded-for': '127.0.0.1' } })
  expect(await adopt()).toMatchObject({ code: 'invalid_argument', detail: because('a proxy') })
})

test('adopts the rules of a gateway, and says only on request that a machine is none', async () => {
  await using t = await setUpApp({ fronts: ['sentinel'] })
  t.cluster.hidesOthers = true
  const adopt = async (body = {}) => (await t.api('POST /sentinel/apps/shop/adopt', { body })).body
  const machine = await t.sentinelMachine()
  machine.script = (name) => (name.startsWith('gateway/') ? [401, 'Log in.'] : undefined)
  expect(await adopt()).toMatchObject({ skipped: { length: 5 } })
  expect(await adopt({ kinds: ['api'] })).toMatchObject({ skipped: [{ failed: false }] })
  await t.ask(`GET ${machine.heartbeat('shop')}&app_type=1`)
  expect(await adopt({ kinds: ['api'] })).toMatchObject({ skipped: [{ failed: true }] })

  const api = [{ apiName: 'a', predicateItems: [{ pattern: '/a' }] }]
  machine.script = () => undefined
  machine.hasGatewayAdapter = true
  machine.rules.set('api', api).set('gateway', [{ ...FLOW[0], paramItem: { index: 0 } }])
  expect(await adopt()).toHaveProperty('adopted', [
    expect.objectContaining({ kind: 'gateway', rules: [{ ...FLOW[0], paramItem: {} }] }),
    expect.objectContaining({ kind: 'api', rules: api }),
  ])
  expect((await t.api('GET /sentinel/apps/shop')).body).toMatchObject({
    machines: [{ gateway: true }],
  })
})

test('reads the rules that a machine holds, and stores nothing', async () => {
  await using t = await setUpApp({ fronts: ['sentinel'] })
  t.cluster.hidesOthers = true
  const get = async (path: string) => (await t.api(`GET /sentinel/apps/shop/rules/${path}`)).body
  const machine = await t.sentinelMachine()
  machine.rules.set('flow', FLOW)
  machine.hasParamModule = false
  expect(await get('flow/held')).toMatchObject({ machine: machine.id, rules: FLOW })
  expect(await get('flow')).toMatchObject({ revision: 0 })
  const refusal = await get('param/held')
  expect(refusal['code']).toBe('unavailable')
  expect(refusal['detail']).toContain('no parameter rules')
})
