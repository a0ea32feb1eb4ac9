import { expect, test } from 'vitest'
import { remember } from './drains.ts'

test('at the limit, a group forgets the absent member that was drained first', () => {
  const drains = new Map(
    Array.from(
      { length: 1_000 },
      (_, at) => [`m${at}`, { state: 'draining', revision: 1_000 - at }] as const,
    ),
  )
  const request = {
    group: 'a/b',
    state: 'draining',
    drains,
    present: new Map([['m999', {}]]),
  } as const
  expect(remember({ ...request, member: 'new' })).toMatchObject([
    { kind: 'put', key: 'd/a%2Fb/new' },
    { kind: 'delete', key: 'd/a%2Fb/m998' },
  ])
  expect(remember({ ...request, member: 'm5' })).toHaveLength(1)
})
