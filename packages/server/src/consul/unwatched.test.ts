import { expect, test } from 'vitest'
import { A, B, ORDERS, setUp, TTL } from './testing/set-up.ts'

const BIND_MS = 3_000
const NONE = { no_agent: new Map(), lost_address: new Map() }

test('counts the instances with neither a check nor an agent', async () => {
  await using t = await setUp()
  for (const host of [A, B]) await t.by('all', host).register(ORDERS)
  await t.a.register({ Name: 'checked', Check: TTL })
  await t.a.put('catalog/register', { Node: 'ext', Address: B, Service: { Service: 'db' } })
  expect(await t.consul.unwatched()).toEqual({ ...NONE, no_agent: new Map([['orders', 2]]) })
  t.machine('web-1', A)
  await t.pass(BIND_MS)
  expect(await t.consul.unwatched()).toEqual({ ...NONE, no_agent: new Map([['orders', 1]]) })
  await t.by('all', B).put('agent/check/register', { Name: 'alive', ...TTL })
  expect(await t.consul.unwatched()).toEqual(NONE)
})

test('counts the instances at an address that their machine has lost, while it is present', async () => {
  await using t = await setUp()
  await t.a.register(ORDERS)
  await t.a.register({ Name: 'named', Address: 'web-1.example' })
  t.machine('web-1', A)
  await t.pass(BIND_MS)
  const stop = t.machine('web-1', B)
  await t.pass(BIND_MS)
  expect(await t.consul.unwatched()).toEqual({ ...NONE, lost_address: new Map([['orders', 1]]) })
  stop()
  await t.pass(BIND_MS)
  expect(await t.consul.unwatched()).toEqual(NONE)
})
