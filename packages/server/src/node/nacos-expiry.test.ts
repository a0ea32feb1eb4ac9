import { start } from '@rollcall/runtime'
import { expect, test } from 'vitest'
import { ORDERS, setUpNacos } from '../fronts/nacos/testing/calls.ts'
import { nacosExpiryOf } from './nacos-expiry.ts'

test.for([true, false])('with the option %s, the rule has the minute of Nacos', (isApplied) => {
  expect(nacosExpiryOf({ nacosUpdatesExpire: isApplied })).toEqual({
    protocol: 'nacos',
    afterMs: 60_000,
    isApplied,
    option: 'nacosUpdatesExpire',
  })
})

test.for([true, false])('only an ephemeral registration ends an update: %s', async (ephemeral) => {
  await using t = await setUpNacos({ statusExpiry: nacosExpiryOf({ nacosUpdatesExpire: true }) })
  await using _ = start(t.persistent)
  await t.enter()
  await t.nacos('PUT /v1/ns/instance', { ...ORDERS, enabled: false })
  t.run(120_000)

  await t.enter({ ephemeral })

  expect(await t.hosts()).toHaveLength(ephemeral ? 1 : 0)
})
