/**
 * Finds the test files that do exactly the same in the short and in the long run. `.ci/run` has just
 * run them when its long run begins.
 *
 * @module
 */

import { dirname, join } from 'node:path'

/** The ways in which a test gets more rounds or another seed in the long run. */
const VARIES = /\b(?:rounds|testSeed)\(|\bTEST_RUN\b|'fast-check'/
const RELATIVE_IMPORT = /from '(\.[^']+)'/g
/** The product never depends on the run, so only these imports are followed. */
const TEST_CODE = /(?:^|\/)(?:testing|tests?)\//

export function repeatedFiles(tests: readonly string[], read: (file: string) => string): string[] {
  const known = new Map<string, boolean>()
  const varies = (file: string): boolean => {
    let verdict = known.get(file)
    if (verdict === undefined) {
      const text = read(file)
      const imports = Array.from(text.matchAll(RELATIVE_IMPORT), ([, path = '']) =>
        join(dirname(file), path),
      )
      verdict = VARIES.test(text) || imports.some((one) => TEST_CODE.test(one) && varies(one))
      known.set(file, verdict)
    }
    return verdict
  }
  return tests.filter((file) => !/\.(?:long|alone)\.test\.ts$/.test(file) && !varies(file))
}
