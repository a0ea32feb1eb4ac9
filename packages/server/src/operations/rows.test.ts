import { expect, test } from 'vitest'
import { area, type RowNeed } from './rows.ts'

test.for<readonly [RowNeed | readonly RowNeed[], object]>([
  ['web', { name: 'web' }],
  [[{ name: 'web', env: 'test' }, 'db'], { name: 'web', env: 'test' }],
  [[], { name: '' }],
])('by default, the audit line of a write that needs %j has the first name', ([needs, line]) => {
  const { audit } = area('services').writes<[], boolean>(() => needs)
  expect(audit?.([], true)).toEqual([line])
})
