/**
 * Virtual machines are paused for longer than a ttl, and then continue with their old state.
 *
 * @module
 */

import { testSeed } from '@rollcall/runtime/testing'
import { expect, test } from 'vitest'
import { PAUSE_LEADER } from './faults/fault.ts'
import { describeRun } from './report/lines.ts'
import { run } from './run.ts'

const SEED = testSeed()

test(`no lease ends within a confirmed ttl when the leader's machine is paused (SEED=${SEED})`, async () => {
  const report = await run({
    seed: SEED,
    lastsMs: 30_000,
    hasOwnMembers: true,
    only: [PAUSE_LEADER],
    note: () => {},
  })

  const problems = report.findings.flatMap((finding) => finding.problems)
  const text = describeRun(report).join('\n')
  expect({ text, problems }).toEqual({ text, problems: [] })
  expect(report.faults).not.toEqual([])
})
