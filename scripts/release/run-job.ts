/**
 * Runs the job of a step as a child process, and judges its end.
 *
 * @module
 */

import { closeSync, existsSync, openSync, readFileSync } from 'node:fs'
import { LinkedSignal, systemClock } from '@rollcall/runtime'
import { Child, describeEnd, type ChildEnd } from '../processes/child.mjs'
import { tallyTests, type VitestReport } from '../test-runner/tally.mjs'
import { vitestArgs } from '../test-runner/themes.mjs'
import type { Job } from './steps.ts'
import type { Launch } from './versions.ts'

export interface Outcome {
  readonly isPassed: boolean
  readonly remark: string
}

export interface JobOptions {
  readonly launch: Launch
  /** The file for the output of the job. */
  readonly log: string
  readonly stop: AbortSignal
  /** A job that hangs must not block the remaining steps. */
  readonly limitMs: number
}

interface NodeOptions extends Pick<JobOptions, 'launch' | 'log'> {
  /** Vitest writes its results here. */
  readonly report: string
}

const STOP_WITHIN_MS = 20_000
const TOO_LONG = 'stopped at its time limit'
const FROM_SOURCE = ['--import', 'tsx', '--conditions=rollcall-source']
/** The last line of `npm test` and `npm run test:long`. */
const TEST_SUMMARY = /^\d+ passed, \d+ failed$/gm

/** Returns undefined if `stop` has interrupted the job. */
export async function runJob(job: Job, options: JobOptions): Promise<Outcome | undefined> {
  const { launch, log, stop, limitMs } = options
  const report = `${log}.json`
  using halt = new LinkedSignal(stop)
  halt.limit(systemClock, limitMs, new Error(TOO_LONG))
  const end = await runNode(job, { launch, log, report }, halt.signal)
  if (stop.aborted) return undefined
  if (halt.signal.aborted) return { isPassed: false, remark: TOO_LONG }

  const isPassed = end.code === 0
  if (job.kind === 'test-file') return outcomeOfReport(report, end)
  const summary = readFileSync(log, 'utf8').match(TEST_SUMMARY)?.at(-1)
  return { isPassed, remark: summary ?? (isPassed ? '' : describeEnd(end)) }
}

function argsOf(job: Job, report: string): string[] {
  if (job.kind === 'script') return [...FROM_SOURCE, job.file, ...job.args]
  if (job.kind === 'themes') {
    return ['scripts/test.mjs', ...(job.run === 'short' ? [] : [`--${job.run}`]), ...job.themes]
  }
  return [...vitestArgs(report), `--project=${job.project}`, job.file]
}

async function runNode(
  job: Job,
  { launch, log, report }: NodeOptions,
  halt: AbortSignal,
): Promise<ChildEnd> {
  const output = openSync(log, 'w')
  const args = argsOf(job, report)
  const env = {
    ...launch.env,
    NO_COLOR: '1',
    TEST_RUN: 'run' in job ? job.run : undefined,
  }
  const child = new Child({
    program: launch.program,
    args,
    env,
    stdin: 'ignore',
    stdout: output,
    stderr: output,
  })
  closeSync(output)
  const stopChild = (): void => void child.stop({ graceMs: STOP_WITHIN_MS, to: 'group' })
  halt.addEventListener('abort', stopChild, { once: true })
  const end = await child.ended
  halt.removeEventListener('abort', stopChild)
  child.killGroup() // Processes that a test has left running would disturb the next step.
  return end
}

/** Vitest succeeds although tests were skipped, so the report decides. */
function outcomeOfReport(file: string, end: ChildEnd): Outcome {
  const text = existsSync(file) ? readFileSync(file, 'utf8') : undefined
  const report = text === undefined ? undefined : (JSON.parse(text) as VitestReport)
  const { passed, failed } = tallyTests(report, describeEnd(end), end.code === 0)
  return { isPassed: failed === 0, remark: `${passed} passed, ${failed} failed` }
}
