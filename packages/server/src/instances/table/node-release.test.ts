import { expect, test } from 'vitest'
import { isReleaseBefore } from './node-release.ts'

test.each([
  ['0.1.0', true],
  ['0.7.12', true],
  ['0.8.0', false],
  ['0.10.0', false],
  ['1.0.0', false],
  ['10.1.0', false],
  ['0.0.0', false],
  ['', false],
])('the version "%s" is before 0.8.0: %s', (version, expected) => {
  expect(isReleaseBefore(version, 8)).toBe(expected)
})
