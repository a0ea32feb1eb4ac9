import { expect, test } from 'vitest'
import type { Grant } from '../model/grant.ts'
import { judgeLocks } from './locks.ts'

const grant = (token: number, [grantedMs = 0, untilMs = 0]: number[], lock = 'a'): Grant => ({
  lock,
  token,
  grantedMs,
  untilMs,
})

test('accepts owners in turn, other locks at the same time, and a grant that arrived too late', () => {
  const late = grant(7, [45, 30])
  const grants = [grant(9, [30, 40]), grant(5, [0, 10]), grant(6, [5, 35], 'b'), late]
  expect(judgeLocks(grants)).toEqual([])
})

test.each([
  ['two owners at once', [grant(5, [0, 20]), grant(6, [10, 30])], 'token 5 was valid until 20'],
  ['a token that goes back', [grant(6, [0, 10]), grant(5, [20, 30])], 'granted with token 6'],
  ['a token that is used again', [grant(5, [0, 10]), grant(5, [20, 30])], 'two owners'],
])('finds %s', (_, grants, text) => {
  expect(judgeLocks(grants)).toEqual([expect.stringContaining(text)])
})

test('compares a long grant with all later ones', () => {
  expect(judgeLocks([grant(5, [0, 90]), grant(6, [10, 20]), grant(7, [30, 40])])).toHaveLength(2)
})
