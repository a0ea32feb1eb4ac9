import { expect, test } from 'vitest'
import { partsOf } from './sentence-times.ts'

const TIME = '2030-01-01T12:00:00.250Z'
const AT_MS = Date.parse(TIME)

test('past times become numbers, without the word "at"', () => {
  expect(partsOf(`It left at ${TIME}, and is kept since ${TIME}.`, AT_MS - 60_000)).toEqual([
    'It left ',
    AT_MS,
    ', and is kept since ',
    AT_MS,
    '.',
  ])
})

test('a future time is a local time, and an impossible one stays', () => {
  const local = new Date(AT_MS).toLocaleString()
  expect(partsOf(`It ends at ${TIME}.`, AT_MS - 60_001).join('')).toBe(`It ends at ${local}.`)
  expect(partsOf('at 2030-13-01T12:00:00Z', AT_MS)).toEqual(['at 2030-13-01T12:00:00Z'])
})
