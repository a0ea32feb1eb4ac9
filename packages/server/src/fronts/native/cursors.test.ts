import { hasCode } from '@rollcall/protocol'
import { expect, test } from 'vitest'
import { nextOf, pageOf } from './cursors.ts'

test('a page without a limit has at most the configured size', () => {
  expect(pageOf({}, ['locks'], 5)).toEqual({ limit: 5, after: undefined })
  expect(() => pageOf({ limit: 6 }, ['locks'], 5)).toThrow('limit')
})

test('a cursor is valid only for its list', () => {
  const cursor = nextOf('job', ['locks', 'j']) ?? ''
  expect(pageOf({ cursor }, ['locks', 'j'], 5).after).toBe('job')
  try {
    pageOf({ cursor }, ['locks', ''], 5)
    expect.unreachable()
  } catch (error) {
    expect(hasCode(error, 'invalid_argument')).toBe(true)
  }
})
