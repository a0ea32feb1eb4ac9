/**
 * Starts the test files with whole clusters and installations first, so that the run does not end
 * with one of them on an idle machine. A fresh checkout has no durations by which Vitest could sort.
 *
 * @module
 */

import { BaseSequencer, type TestSpecification } from 'vitest/node'

const SLOW =
  /\/tests\/src\/(?:manual|package|members|cluster|robustness|routine|coordination|pressure|security|sentinel)\//

export class SlowFirst extends BaseSequencer {
  override async sort(files: TestSpecification[]): Promise<TestSpecification[]> {
    const sorted = await super.sort(files)
    // Vitest runs the files of one project together.
    if (new Set(files.map(({ project }) => project)).size > 1) return sorted
    const slow = sorted.filter(({ moduleId }) => SLOW.test(moduleId))
    return [...slow, ...sorted.filter((file) => !slow.includes(file))]
  }
}
