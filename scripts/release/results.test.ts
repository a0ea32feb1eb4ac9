import { appendFileSync } from 'node:fs'
import { join } from 'node:path'
import { temporaryFolder } from '@rollcall/runtime/testing'
import { expect, test } from 'vitest'
import { Results, type Attempt } from './results.ts'
import { formatTable } from './table.ts'

const attemptOf = (step: string, isPassed: boolean, fingerprint = 'now'): Attempt => ({
  step,
  fingerprint,
  isPassed,
  durationMs: 65_000,
  remark: isPassed ? '3 passed, 0 failed' : 'exit code 1',
  log: `${step}.log`,
})

test('a later call reads the results, and only a pass with the present files counts', async () => {
  await using folder = await temporaryFolder()
  const file = join(folder.path, 'release/results.ndjson')
  const first = Results.open(file)
  first.add(attemptOf('sound', false, 'earlier'))
  first.add(attemptOf('sound', true))
  first.add(attemptOf('sound', true))
  first.add(attemptOf('broken', false))
  first.add(attemptOf('flaky', false))
  first.add(attemptOf('flaky', true))
  first.add(attemptOf('changed', true, 'earlier'))

  const later = Results.open(file)
  const rows = ['sound', 'broken', 'flaky', 'changed', 'new'].map((step) => ({
    step,
    versions: 'Node 24',
    standing: later.standingOf(step, 'now'),
  }))
  expect(formatTable(rows).split('\n')).toEqual([
    'step     result    time  versions  remark',
    'sound    passed    1:05  Node 24   3 passed, 0 failed',
    'broken   FAILED    1:05  Node 24   exit code 1; see broken.log',
    'flaky    passed    1:05  Node 24   3 passed, 0 failed; earlier failures with the same files: 1',
    'changed  outdated',
    'new      not run',
    'sum                3:15',
    '',
    '2 passed, 3 failed',
  ])
})

test('a line that a crash has cut short loses no other result', async () => {
  await using folder = await temporaryFolder()
  const file = join(folder.path, 'results.ndjson')
  Results.open(file).add(attemptOf('before', true))
  appendFileSync(file, '\n{"step":"cut')
  Results.open(file).add(attemptOf('after', true))

  const results = Results.open(file)
  const kinds = ['before', 'cut', 'after'].map((step) => results.standingOf(step, 'now').kind)
  expect(kinds).toEqual(['passed', 'not run', 'passed'])
})
