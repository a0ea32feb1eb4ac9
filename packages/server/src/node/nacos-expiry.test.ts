import { expect, test } from 'vitest'
import { nacosExpiryOf } from './nacos-expiry.ts'

test.for([true, false])('with the option %s, the rule has the minute of Nacos', (isApplied) => {
  expect(nacosExpiryOf({ nacosUpdatesExpire: isApplied })).toEqual({
    protocol: 'nacos',
    afterMs: 60_000,
    isApplied,
    option: 'nacosUpdatesExpire',
  })
})
