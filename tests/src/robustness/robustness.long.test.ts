/**
 * A short run of `npm run robustness`: a cluster under load with faults.
 *
 * @module
 */

import { testSeed } from '@rollcall/runtime/testing'
import { expect, test } from 'vitest'
import { describeRun } from './report/lines.ts'
import { run } from './run.ts'

const SEED = testSeed()
const LASTS_MS = 25_000
/** A tenth of the usual number on a busy machine. */
const DONE_MIN = 100

test(`clients see a consistent history of a cluster with faults (SEED=${SEED})`, async () => {
  const story: string[] = []
  const report = await run({ seed: SEED, lastsMs: LASTS_MS, note: (line) => story.push(line) })
  const text = [`seed ${SEED}`, ...story, ...describeRun(report)].join('\n')
  const problems = report.findings.flatMap((finding) => finding.problems)
  // Print the report if the check fails.
  expect({ text, problems }).toEqual({ text, problems: [] })
  expect(report.faults).not.toEqual([])
  expect(report.counts['done']).toBeGreaterThan(DONE_MIN)
})
