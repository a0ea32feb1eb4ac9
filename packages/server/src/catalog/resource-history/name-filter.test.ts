import { expect, test } from 'vitest'
import { NameFilter } from './name-filter.ts'
import { encodePart, nameToken, summaryOf } from './record-format.ts'

const summaryWith = (...names: string[]): string =>
  summaryOf(encodePart({ groups: [], names: names.map(nameToken).join(''), edits: [] }))

test.for([1, 100])('a filter of %i names finds the parts that have one of them', (length) => {
  const filter = new NameFilter(Array.from({ length }, (_, at) => `Web-${at}`))
  const parts = [['web-0'], ['db', 'WEB-0', 'cache'], ['db', 'web-0'], ['db', 'cache'], []]

  expect(parts.map((names) => filter.mayBeIn(summaryWith(...names)))).toEqual([
    true,
    true,
    true,
    false,
    false,
  ])
  expect(['wEB-0', 'db', undefined].map((name) => filter.has(name))).toEqual([true, false, false])
})
