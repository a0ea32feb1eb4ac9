import { expect, test } from 'vitest'
import { holdChoices } from './hold-choices.ts'

const DISK = { reason: 'disk', holdUntilMs: 9 }

test('the default ends only the hold that would end first', () => {
  expect(holdChoices([DISK, { holdUntilMs: 1 }], false)).toEqual([
    { text: 'my hold without a reason', undo: { reason: '' } },
    { text: 'my hold for “disk”', undo: { reason: 'disk' } },
    { text: 'all my holds', undo: {} },
  ])
})

test('an only hold is ended by its reason', () => {
  expect(holdChoices([DISK], false).map(({ undo }) => undo)).toEqual([{ reason: 'disk' }])
})

test('the holds of others stay by default', () => {
  expect(holdChoices([], true).map(({ undo }) => undo)).toEqual([
    { reason: '' },
    { allHolds: true },
  ])
})
