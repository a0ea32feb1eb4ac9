/**
 * A reporter of Vitest that says now and then how many test files have finished.
 *
 * @module
 */

import { performance } from 'node:perf_hooks'
import type { Reporter } from 'vitest/node'
import { Progress } from './progress.ts'

export function progressReporter(): Reporter {
  const progress = new Progress({ monotonicMs: () => performance.now() }, console.log)
  let total = 0
  let finished = 0
  return {
    onTestRunStart(files) {
      total = files.length
    },
    onTestModuleEnd({ project }) {
      finished += 1
      progress.report(`${project.name}: ${finished} of ${total} files`)
    },
  }
}
