import { expect, test } from 'vitest'
import { omittedFrom, ONLY_LONG, testFiles } from './test-runs.ts'

test('each test file is in a run, and a property is in both', () => {
  const [short, long] = [omittedFrom('short'), omittedFrom('long')]
  expect(short.filter((file) => long.includes(file))).toEqual([])
  expect([...short, ...long]).not.toContain('packages/server/src/catalog/kv/kv.property.test.ts')
})

test('each entry of the long run names a test file', () => {
  const files = testFiles()
  expect(ONLY_LONG.filter((start) => !files.some((file) => file.startsWith(start)))).toEqual([])
})
