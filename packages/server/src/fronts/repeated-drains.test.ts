import { expect, test } from 'vitest'
import { instanceAt, register } from './eureka/testing/calls.ts'
import { ORDERS, setUpNacos, type NacosHarness } from './nacos/testing/calls.ts'

interface Client {
  register(t: NacosHarness): Promise<unknown>
  enable(t: NacosHarness, enabled: boolean): Promise<unknown>
}

const CLIENTS: Readonly<Record<'Eureka' | 'Nacos', Client>> = {
  Eureka: {
    register,
    enable: (t, enabled) =>
      t.ask(`PUT /eureka/apps/ORDERS/a/status?value=${enabled ? 'UP' : 'OUT_OF_SERVICE'}`),
  },
  Nacos: {
    register: (t) => t.enter(),
    enable: (t, enabled) => t.nacos('PUT /v1/ns/instance', { ...ORDERS, enabled }),
  },
}

test.for([
  ['Eureka', [true, true, true, true]],
  ['Nacos', [true, true, true, false]],
] as const)('a repeated drain of %s gets a later stamp', async ([name, expected]) => {
  await using t = await setUpNacos({ fronts: ['eureka', 'nacos'] })
  await CLIENTS[name].register(t)
  const [{ id }] = (await t.api('GET /services/orders')).body['instances'] as [{ id: string }]
  const override = () =>
    t.planes.instances.instance({ env: 'default', service: 'orders', id }).instance.record.override

  const areStamped = []
  for (const enabled of [false, false, true, true]) {
    const before = override()?.over.at ?? 0
    await CLIENTS[name].enable(t, enabled)
    expect(override()?.value).toBe(enabled ? null : 'out_of_service')
    areStamped.push((override()?.over.at ?? 0) > before)
  }
  expect(areStamped).toEqual(expected)
})

test("a Eureka status that equals the client's own does not outlast it", async () => {
  await using t = await setUpNacos({ fronts: ['eureka', 'nacos'] })
  await register(t, { status: 'DOWN' })
  await t.ask('PUT /eureka/apps/ORDERS/a/status?value=DOWN')
  await register(t, { status: 'UP' })

  expect(await instanceAt(t)).toMatchObject({ status: 'UP' })
})

test.for<[string, (t: NacosHarness) => Promise<unknown>, string | null]>([
  ['a new weight', (t) => nacosUpdate(t, { weight: 5 }), null],
  ['new metadata', (t) => nacosUpdate(t, { metadata: '{"a":"1"}' }), null],
  ['the same weight', (t) => nacosUpdate(t, { weight: 1 }), 'out_of_service'],
  ['the weight 0', (t) => nacosUpdate(t, { weight: 0 }), 'out_of_service'],
  ['a registration', (t) => register(t, { overriddenStatus: 'OUT_OF_SERVICE' }), null],
])("after a machine's drain is written back with %s, its undo leaves %s", async (row) => {
  const [what, writeBack, expected] = row
  await using t = await setUpNacos({ fronts: ['eureka', 'nacos'] })
  await CLIENTS[what === 'a registration' ? 'Eureka' : 'Nacos'].register(t)
  const [{ id }] = (await t.api('GET /services/orders')).body['instances'] as [{ id: string }]
  const ref = { env: 'default', service: 'orders', id }
  t.planes.instances.set(ref, { machineDrain: { machine: 'abc' } })

  await writeBack(t)

  expect(t.planes.instances.set(ref, { machineDrain: null }).record.override?.value).toBe(expected)
})

function nacosUpdate(t: NacosHarness, fields: Record<string, string | number>) {
  return t.nacos('PUT /v1/ns/instance', { ...ORDERS, enabled: false, ...fields })
}
