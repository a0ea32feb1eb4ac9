import { expect, test } from 'vitest'
import { literalPrefixOf } from './literal-prefix.ts'

test.each([
  ['^web-', 'web-'],
  ['^db\\.eu_1', 'db.eu_1'],
])('%s matches every hostname that starts with %s', (pattern, text) => {
  expect(literalPrefixOf(pattern)).toEqual({ text, isWhole: true })
})

test.each([
  ['^web-\\d+$', 'web-'],
  ['^web-(eu|us)-\\d', 'web-'],
  ['^web-(?:eu|us)', 'web-'],
  ['^web-.*', 'web-'],
  ['^webs?', 'web'],
  ['^webs{0,1}', 'web'],
  ['^webs(?i)?', 'web'],
])('%s matches only some hostnames that start with %s', (pattern, text) => {
  expect(literalPrefixOf(pattern)).toEqual({ text, isWhole: false })
})

test.each(['web-', 'a^web-', '^', '^(web|db)', '^web|db', '^web-(a|b)|db'])(
  '%s has no literal prefix',
  (pattern) => {
    expect(literalPrefixOf(pattern)).toEqual({ text: '', isWhole: false })
  },
)
