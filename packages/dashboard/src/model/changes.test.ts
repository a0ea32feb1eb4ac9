import { expect, test } from 'vitest'
import { filterOf } from './changes.ts'

const NOW_MS = 100_000_000

test.for([
  [{}, { since: NOW_MS - 3_600_000 }],
  [
    { since: '15m', kind: 'key', person: 'ann' },
    { since: NOW_MS - 900_000, kind: 'key', person: 'ann' },
  ],
  [
    { since: '5', until: '9', prefix: 'a/', env: 'prod' },
    { since: 5, until: 9, prefix: 'a/' },
  ],
  [
    { since: 'x', until: '9', kind: 'x', service: '' },
    { since: 0, until: 9 },
  ],
  [
    { since: '5', service: 'web', env: 'prod', name: 'a' },
    { since: 5, service: 'web', env: 'prod' },
  ],
  [
    { since: '5', name: 'a' },
    { since: 5, key: 'a' },
  ],
] as const)('the address %j gives the filter %j', ([asked, filter]) => {
  expect(filterOf(asked, NOW_MS)).toEqual(filter)
})
