/**
 * Finds the test files that do exactly the same in the short and in the long run. `.ci/run` has just
 * run them when its long run begins.
 *
 * @module
 */

import { execFileSync } from 'node:child_process'
import { readFileSync } from 'node:fs'
import { dirname, join } from 'node:path'
import { ROOT } from '../processes/run-step.mjs'

/** The ways in which a test gets more rounds or another seed in the long run. */
const VARIES = /\b(?:rounds|testSeed)\(|\bTEST_RUN\b|'fast-check'/
const RELATIVE_IMPORT = /^(?:import|export|\}) [^\n']*from '(\.[^']+)'$/gm
/** The product never depends on the run, so only these imports are followed. */
const TEST_CODE = /(?:^|\/)(?:testing|tests?)\//

export function repeatedInCheckout(): string[] {
  const args = ['ls-files', '*.test.ts', ':!tests/src/conformance']
  const tests = execFileSync('git', args, { cwd: ROOT, encoding: 'utf8' }).trimEnd().split('\n')
  return repeatedFiles(tests, (file) => readFileSync(join(ROOT, file), 'utf8'))
}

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
