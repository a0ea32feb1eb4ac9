import { expect, test } from 'vitest'
import { ONE_WRITE, REMOVAL } from './costs.ts'
import type { Planes } from './planes.ts'
import {
  allBelow,
  allNames,
  area,
  checkedLater,
  oneName,
  someBelow,
  someName,
  type RowNeed,
} from './rows.ts'

test.for<readonly [RowNeed | readonly RowNeed[], object]>([
  ['web', { name: 'web' }],
  [[{ name: 'web', env: 'test' }, 'db'], { name: 'web', env: 'test' }],
  [[], { name: '' }],
])('by default, the audit line of a write that needs %j has the first name', ([needs, line]) => {
  const { audit } = area('services').writes<[], boolean>(() => needs)
  expect(audit?.([], true)).toEqual([line])
})

test.for([
  ['keys', 'reads', 'read', undefined, undefined],
  ['keys', 'readsAsWriter', 'write', undefined, undefined],
  ['keys', 'writesRoutinely', 'write', undefined, undefined],
  ['keys', 'writes', 'write', ONE_WRITE, [{ name: 'a' }]],
  ['keys', 'removes', 'write', REMOVAL, [{ name: 'a' }]],
  ['operator', 'writes', 'write', undefined, [{ name: 'a' }]],
] as const)(
  'a row in %s that %s has its level, its cost and its audit line',
  ([name, kind, level, cost, lines]) => {
    const row = area(name)[kind]<[string], boolean>(oneName)
    expect([row.area, row.level, row.audit?.(['a'], true)]).toEqual([name, level, lines])
    expect(row.cost?.({} as Planes, 'a')).toBe(cost)
  },
)

test('the details of a row replace the defaults, and a function alone is for limited rights', () => {
  const { writes } = area('keys')
  const given = () => []
  expect(writes<[], never[]>(allNames, { audit: given }).audit).toBe(given)
  expect(writes<[], never[]>(allNames, given).forLimitedRights).toBe(given)
})

test('a need is for all names with a prefix, for some of them, or for none', () => {
  expect([allBelow('a'), someBelow('a'), allNames(), someName(), checkedLater()]).toEqual([
    { name: 'a', below: 'all' },
    { name: 'a', below: 'some' },
    { name: '', below: 'all' },
    { name: '', below: 'some' },
    [],
  ])
})
