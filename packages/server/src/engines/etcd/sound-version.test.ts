import { expect, test } from 'vitest'
import { isSoundVersion } from './sound-version.ts'

test('compares the parts of a version as numbers', () => {
  const versions = ['3.4.23', '3.5.7', '3.5.8', '3.5.16', '3.10.0']
  expect(versions.filter(isSoundVersion)).toEqual(['3.5.8', '3.5.16', '3.10.0'])
})
