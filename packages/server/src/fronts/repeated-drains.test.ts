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
