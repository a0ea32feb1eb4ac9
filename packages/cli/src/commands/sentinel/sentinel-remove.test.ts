import { expect, test } from 'vitest'
import type { SentinelApp } from '@rollcall/protocol'
import { openRegistry } from '../../testing/registry.ts'

test('removes one machine, and then all that are unhealthy', async () => {
  await using r = await openRegistry()
  const sentinel = (line: string) => r.run(['sentinel', ...line.split(' ')])
  const idsOf = async (app: string) =>
    (JSON.parse((await sentinel(`get ${app} --json`)).text) as SentinelApp).machines.map(
      ({ id }) => id,
    )
  const record = { hostname: 'pod', appType: 0, version: '1.8.8' }
  const store = (app: string, id: string, dead = {}) =>
    r.t.catalog.catalog.sentinel.put({ app, id }, { ...record, ...dead })
  await store('shop', '10.0.0.1:8719')
  for (const app of ['shop', 'cart']) {
    for (const ip of ['10.0.0.2', '10.0.0.3', 'fd00::4'])
      await store(app, `${ip}:8719`, { seenAtMs: 1 })
  }

  expect((await sentinel('remove shop fd00::4:8719')).text).toMatch(
    /^Removed fd00::4:8719 from shop/,
  )
  expect(await sentinel('remove shop 10.0.0.2')).toMatchObject({
    code: 3,
    err: [expect.stringContaining('run: rollcall sentinel get shop')],
  })
  for (const line of ['remove shop', 'remove shop 10.0.0.2:8719 --unhealthy']) {
    expect((await sentinel(line)).code).toBe(2)
  }
  expect((await sentinel('remove shop --unhealthy')).text).toBe(
    'Removed 2 unhealthy machines from shop.',
  )
  expect(await idsOf('shop')).toEqual(['10.0.0.1:8719'])
  expect(await idsOf('cart')).toHaveLength(3)
  expect(await sentinel('remove shop --unhealthy --json')).toMatchObject({
    code: 0,
    out: ['{"app":"shop","removed":[]}'],
  })
  expect((await sentinel('remove shpo --unhealthy')).code).toBe(3)
})
