import { expect, test } from 'vitest'
import {
  omittedFrom,
  mayDependOnRun,
  ONLY_LONG,
  sourceFiles,
  sourceInLongRun,
  testFiles,
} from './test-runs.ts'

test('each test file is in a run, and a property is in both', () => {
  const [short, long] = [omittedFrom('short'), omittedFrom('long')]
  expect(short.filter((file) => long.includes(file))).toEqual([])
  expect([...short, ...long]).not.toContain('packages/server/src/catalog/kv/kv.property.test.ts')
})

test('each entry of the long run names a test file', () => {
  const files = testFiles()
  expect(ONLY_LONG.filter((start) => !files.some((file) => file.startsWith(start)))).toEqual([])
})

test('the long run removes tests only from files that `npm test` has run', () => {
  const source = "test('plain', () => {})\ninLongRun(test)('long', () => {})"

  expect(sourceInLongRun('tests/src/journey.test.ts', source)).not.toContain('plain')
  expect(sourceInLongRun('tests/src/faults.test.ts', source)).toBe(source)
  expect(sourceInLongRun('packages/server/src/testing/engine-contract.ts', source)).toBe(source)
})

// If this test finds a new module, add the exports through which tests reach that module to
// `RUN_DEPENDENT_EXPORTS`. Otherwise the long run would not repeat those tests.
test('the long run knows each helper module that depends on the run', () => {
  const helpers = sourceFiles().filter((file) => !file.endsWith('.test.ts') && mayDependOnRun(file))

  expect(helpers.toSorted()).toEqual([
    'packages/runtime/src/testing/index.ts',
    'packages/runtime/src/testing/test-run.ts',
    'packages/server/src/testing/engine-contract.ts',
    'packages/server/src/testing/engine-contract/serial-order.ts',
    'packages/server/src/testing/machine-calls.ts',
    'scripts/repeated-tests.ts',
    'scripts/test-runs.ts',
    'tests/src/support/seed-properties.ts',
  ])
})
