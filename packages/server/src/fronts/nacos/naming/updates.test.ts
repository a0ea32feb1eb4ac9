import { start } from '@rollcall/runtime'
import { expect, test } from 'vitest'
import { accessText } from '../../../testing/security/access.ts'
import { setUpOnce } from '../../../testing/set-up-once.ts'
import { ORDERS, setUpNacos } from '../testing/calls.ts'

const UPDATE = 'PUT /v1/ns/instance'
const shared = setUpOnce(setUpNacos)

test.each([true, false])(
  'an update replaces the metadata of the one before, and no other; ephemeral=%s',
  async (ephemeral) => {
    await using t = await setUpNacos()
    await using _ = start(t.persistent)
    const after = async (line: string, fields: object) => {
      await t.nacos(line, { ...ORDERS, ...fields })
      await t.clock.advance(2_000)
      return (await t.hosts())[0]?.metadata
    }
    const patch = (metadata: object) =>
      t.api('PATCH /services/orders/instances/10.0.0.5:8080', { body: { metadata } })
    await t.enter({ ephemeral, metadata: { lane: 'blue' } })
    await patch({ owner: 'ann' })
    const own = { lane: 'blue', owner: 'ann' }
    const canary = { canary: 'true', lane: 'green' }

    expect(await after(UPDATE, { metadata: canary })).toEqual({ ...own, ...canary })
    expect(await after('PATCH /v1/ns/instance', { weight: 2 })).toEqual({ ...own, ...canary })
    expect(await after(UPDATE, { metadata: { lane: 'red' } })).toEqual({ ...own, lane: 'red' })
    expect(await after(UPDATE, {})).toEqual(own)
    await after(UPDATE, { metadata: canary })
    await patch({ lane: 'grey' })
    expect(await after('PATCH /v2/ns/instance', { metadata: {} })).toEqual({ ...own, lane: 'grey' })
  },
)

test('an update of a persistent instance is taken back after its client has registered again', async () => {
  await using t = await setUpNacos()
  await using _ = start(t.persistent)
  await t.enter({ ephemeral: false, metadata: { lane: 'blue' } })
  await t.nacos(UPDATE, { ...ORDERS, metadata: { canary: 'true', lane: 'green' } })
  await t.enter({ ephemeral: false, metadata: { lane: 'red' } })
  await t.nacos(UPDATE, ORDERS)

  expect((await t.hosts())[0]?.metadata).toEqual({ lane: 'red' })
})

test("an update cannot claim the maintenance of Consul's node with the right for one service", async () => {
  const access = accessText({ team: [{ area: 'services', prefix: 'orders', may: 'write' }] })
  await using t = await setUpNacos({ access })
  const at = { ...ORDERS, accessToken: 'team' }
  await t.enter(at)
  const update = async (key: string) =>
    (await t.nacos(UPDATE, { ...at, metadata: { [key]: 'a' } })).status

  expect([await update('lane'), await update('rollcall.node-maintenance')]).toEqual([200, 403])
})

type Step = 'disable' | 'enable' | 'drain' | 'undrain' | 'register' | 'label' | 'crash'

test.each<[Step[], boolean]>([
  [['disable', 'register'], true],
  [['disable', 'crash', 'register'], true],
  [['disable', 'label'], true],
  [['drain', 'enable', 'disable'], true],
  [['disable', 'drain'], false],
  [['drain', 'disable'], false],
  [['disable', 'undrain', 'drain', 'label'], false],
])('after %j and a deregistration, the next process gets traffic: %s', async (steps, isUp) => {
  const t = await shared()
  const at = { ...ORDERS, serviceName: steps.join('-') }
  const path = `/services/${at.serviceName}/instances/10.0.0.5:8080`
  const actions = {
    disable: () => t.nacos(UPDATE, { ...at, enabled: false }),
    enable: () => t.nacos(UPDATE, { ...at, enabled: true }),
    drain: () => t.api(`PATCH ${path}`, { body: { statusOverride: 'out_of_service' } }),
    undrain: () => t.api(`PATCH ${path}`, { body: { statusOverride: null } }),
    label: () => t.api(`PATCH ${path}`, { body: { metadata: { a: 'b' } } }),
    register: () => t.enter(at),
    crash: () => t.api(`DELETE ${path}`),
  }
  await t.enter(at)
  for (const step of steps) expect((await actions[step]()).status).toBeLessThan(300)
  expect(await t.hosts(at)).toEqual([])
  await t.nacos('DELETE /v1/ns/instance', at)
  await t.enter(at)

  expect(await t.hosts(at)).toHaveLength(Number(isUp))
})
