import { expect, test } from 'vitest'
import { withoutRepeatedTests } from './repeated-tests.ts'

const PLAIN = "test('plain', () => { expect('订单 😀').toBe(1) })"
const LONG = "inLongRun(test)('long', () => {})"

/** Returns the titles of the tests that the long run keeps of a file with these lines. */
function keptOf(...lines: readonly string[]): string[] {
  const titles = withoutRepeatedTests(lines.join('\n')).matchAll(/\('(\w+)', \(\w*\) =>/g)
  return [...titles].map(([, title = '']) => title)
}

test.each([
  ['is declared only in the long run', "inLongRun(test.concurrent)('kept', () => {})"],
  ['chooses its rounds', "test('kept', () => repeat(byRun(1, 5)))"],
  ['chooses its rows', "test.each(byRun([1], [1, 2]))('kept', (row) => {})"],
  ['is a property', "import check from 'fast-check'\ntest('kept', () => check.assert(property))"],
  ['renames an import', "import { testSeed as draw } from 'x'\ntest('kept', () => draw())"],
  ['uses a namespace', "import * as all from 'x'\ntest('kept', () => all.testSeed())"],
  ['uses a constant', "const { seed } = { seed: testSeed() }\ntest('kept', () => ({ seed }))"],
  [
    'reaches a constant through a class and a later function',
    `class World { rounds = roundsOf() }
     test('kept', () => new World())
     function roundsOf() { return ROUNDS }
     const ROUNDS = byRun(1, 5)`,
  ],
])('keeps a test that %s, and omits the test beside it', (_how, source) => {
  expect(keptOf(PLAIN, source, LONG)).toEqual(['kept', 'long'])
})

test.each([
  ['a hook uses the run', 'beforeEach(() => { seed = testSeed() })'],
  ['a loop uses the run', 'for (const row of byRun([1], [1, 2])) rows.push(row)'],
  ['a helper declares run-dependent tests', 'runEngineContract(kind)'],
  ['the file has a syntax error', 'const = 1'],
])('keeps all tests if %s', (_why, statement) => {
  expect(keptOf(statement, PLAIN, LONG)).toEqual(['plain', 'long'])
})

test('keeps the hooks that start and stop a shared server', () => {
  const hooks = 'beforeAll(() => server.start())\nafterAll(() => server.stop())'

  expect(keptOf(hooks, PLAIN, LONG)).toEqual(['long'])
  expect(withoutRepeatedTests([hooks, PLAIN, LONG].join('\n'))).toContain(hooks)
})

test('keeps all tests if it finds none that depends on the run', () => {
  expect(keptOf('const rounds = byRun(1, 5)', PLAIN)).toEqual(['plain'])
})

test('omits single tests of a suite, and a whole suite that does not depend on the run', () => {
  const mixed = `describe('mixed', () => {
    const seed = testSeed()
    ${PLAIN}
    test('seeded', () => run(seed))
  })`

  expect(keptOf(mixed, `describe('same', () => { ${PLAIN} })`)).toEqual(['mixed', 'seeded'])
})

test('keeps all tests of a suite whose rows depend on the run', () => {
  const suite = `describe.each(byRun([1], [1, 2]))('rows', (row) => { ${PLAIN}; ${LONG} })`

  expect(keptOf(suite)).toEqual(['rows', 'plain', 'long'])
})

test('keeps the positions of the remaining code, so that failures name the right line', () => {
  const source = `${PLAIN}\ntest('two lines', () => {\n})\n${LONG}`

  const lines = withoutRepeatedTests(source).split('\n')

  expect(lines.map((line) => line.trimEnd())).toEqual(['', '', '', LONG])
})
