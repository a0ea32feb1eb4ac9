import { expect, test } from 'vitest'
import { repeatedFiles } from './repeated-files.ts'

const HELPERS: Readonly<Record<string, string>> = {
  'a/testing/plain.ts': '',
  'a/testing/seeded.ts': 'const seed = testSeed()',
  'a/testing/index.ts': "export { seed } from './seeded.ts'",
  'a/timer.ts': 'function rounds() {}',
}

test.for([
  ['a/x.test.ts', '', true],
  ['a/x.test.ts', "import { plain } from './testing/plain.ts'", true],
  ['a/x.test.ts', "import { timer } from './timer.ts'", true],
  ['a/x.test.ts', 'const count = rounds(1, 100)', false],
  ['a/x.test.ts', 'const seed = testSeed()', false],
  ['a/x.test.ts', "import fc from 'fast-check'", false],
  ['a/b/x.test.ts', "import { seed } from '../testing/index.ts'", false],
  ['a/x.long.test.ts', '', false],
  ['a/x.alone.test.ts', '', false],
] as const)('%s with the text %j is a repetition: %s', ([file, text, isRepeated]) => {
  const read = (path: string) =>
    path === file ? text : (HELPERS[path] ?? expect.unreachable(path))
  expect(repeatedFiles([file], read)).toEqual(isRepeated ? [file] : [])
})
