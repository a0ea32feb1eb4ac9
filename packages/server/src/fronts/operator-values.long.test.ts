import { start } from '@rollcall/runtime'
import { expect, test } from 'vitest'
import { register } from './eureka/testing/calls.ts'
import { formOf, FORM, setUpNacos, type NacosHarness } from './nacos/testing/calls.ts'

type Metadata = Readonly<Record<string, string>>
type Register = (t: NacosHarness, metadata: Metadata) => Promise<{ readonly status: number }>

const NATIVE = { addresses: ['http://10.0.0.5:8080'] }
const BILIBILI = { env: 'default', zone: 'z1', appid: 'orders', hostname: 'a', status: 1 }

/** The ways in which a client without a session registers an instance of `orders`. */
const CLIENTS: Readonly<Record<string, Register>> = {
  native: (t, metadata) =>
    t.api('PUT /services/orders/instances/a', { body: { ...NATIVE, metadata } }),
  'native, in bulk': (t, metadata) =>
    t.api('PUT /instances', {
      body: { instances: [{ ...NATIVE, service: 'orders', id: 'a', metadata }] },
    }),
  Eureka: (t, metadata) => register(t, { metadata }),
  Nacos: (t, metadata) => t.enter({ metadata }),
  'Nacos, persistent': (t, metadata) => t.enter({ ephemeral: false, metadata }),
  Consul: (t, Meta) =>
    t.ask('PUT /v1/agent/service/register', { body: { Name: 'orders', Port: 8080, Meta } }),
  bilibili: (t, metadata) =>
    t.ask('POST /discovery/register', {
      headers: FORM,
      body: formOf({ ...BILIBILI, addrs: 'http://10.0.0.5:8080', metadata }),
    }),
}

test.for(Object.entries(CLIENTS))(
  'a new release replaces only those values of an operator that it changes: %s',
  async ([, send]) => {
    await using t = await setUpNacos({ fronts: ['bilibili', 'eureka', 'consul', 'nacos'] })
    await using _ = start(t.persistent)
    const shown = async () => {
      const { body } = await t.api('GET /services/orders')
      const [instance] = body['instances'] as { id: string; metadata: Metadata }[]
      return instance ?? expect.unreachable()
    }
    const afterRelease = async (version: string) => {
      expect((await send(t, { version, lane: 'blue' })).status).toBeLessThan(300)
      return shown()
    }
    const { id } = await afterRelease('1')
    const metadata = { version: '1-canary', lane: 'green' }
    await t.api(`PATCH /services/orders/instances/${id}`, { body: { metadata } })

    expect(await afterRelease('1')).toMatchObject({ metadata })
    expect(await afterRelease('2')).toMatchObject({ metadata: { version: '2', lane: 'green' } })
    expect(await shown()).toHaveProperty('clientValues', { metadata: { lane: 'blue' } })
  },
)
