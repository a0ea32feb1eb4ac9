/** Eureka and Consul clients get the weight in the metadata, where Spring's balancer reads it. */

import { expect, test } from 'vitest'
import { setUpApp } from '../testing/index.ts'
import { AS_JSON, register } from './eureka/testing/calls.ts'

async function setUp() {
  const t = await setUpApp({ fronts: ['eureka', 'consul'] })
  t.cluster.hidesOthers = true
  const weightAt = async (line: string) => {
    const { status, text } = await t.ask(line, AS_JSON)
    expect(status).toBe(200)
    return /"weight":"(.*?)"/.exec(text)?.[1]
  }
  return Object.assign(t, {
    /** Returns the metadata `weight` of the only instance, for Eureka and for Consul. */
    weights: async () => [
      await weightAt('GET /eureka/apps/ORDERS'),
      await weightAt('GET /v1/health/service/orders'),
    ],
    patch: (body: object) => t.api('PATCH /services/orders/instances/a', { body }),
  })
}

test.each([
  [{}, undefined],
  [{ weight: 9 }, '9'],
  [{ weight: 0 }, '0'],
  [{ weight: 9, metadata: { weight: '70' } }, '70'],
])('an instance of the SDK with %j has the weight %s', async (facts, expected) => {
  await using t = await setUp()
  await t.api('PUT /services/orders/instances/a', {
    body: { addresses: ['http://10.0.0.1:80'], ...facts },
  })
  expect(await t.weights()).toEqual([expected, expected])
})

test("an operator's weight replaces the metadata of a Eureka client until it is reset", async () => {
  await using t = await setUp()
  await register(t, { metadata: { weight: '5' } })
  await t.patch({ exactWeight: 0.1 })
  expect(await t.weights()).toEqual(['1', '1'])
  await t.patch({ resetWeight: true })
  expect(await t.weights()).toEqual(['5', '5'])
})

test('a weight from Consul is in the metadata only in the list that balancers read', async () => {
  await using t = await setUp()
  const body = { Name: 'orders', ID: 'a', Address: '10.0.0.1', Port: 80, Weights: { Passing: 3 } }
  await t.ask('PUT /v1/agent/service/register', { body })
  expect(await t.weights()).toEqual(['3', '3'])
  const unchanged = [
    await t.ask('GET /v1/agent/service/a'),
    await t.ask('GET /v1/catalog/service/orders'),
    await t.ask('GET /v1/health/service/orders', { headers: { via: '1.1 rollcall-mirror' } }),
  ]
  for (const { text } of unchanged) {
    expect(text).toContain('"Passing":3')
    expect(text).not.toContain('"weight"')
  }
})

test("a Eureka client's new value for the metadata weight wins, until the operator sets a weight again", async () => {
  await using t = await setUp()
  await register(t, { metadata: { weight: '5' } })
  await t.patch({ weight: 7 })
  await register(t, { metadata: { weight: '5' } })
  expect(await t.weights()).toEqual(['7', '7'])
  await register(t, { metadata: { weight: '6' } })
  expect(await t.weights()).toEqual(['6', '6'])
  await t.patch({ weight: 7 })
  expect(await t.weights()).toEqual(['7', '7'])
})
