/**
 * `npm run release` runs everything that a release needs, and ends with one table. It records each
 * result in `.cache/release`, so a second call runs only the steps that have no valid pass.
 *
 * @module
 */

import { mkdirSync, rmSync, writeFileSync } from 'node:fs'
import { join, relative } from 'node:path'
import { parseArgs } from 'node:util'
import { systemClock } from '@rollcall/runtime'
import { stopRequests } from '../processes/child.mjs'
import { ROOT } from '../processes/run-step.mjs'
import { hasUncommittedChanges, headCommit, readFiles } from './checkout.ts'
import { fingerprintOf } from './fingerprint.ts'
import { Results } from './results.ts'
import { runJob, type Outcome } from './run-job.ts'
import { runSteps } from './schedule.ts'
import { isSelectedBy, needsCommit, releaseSteps, type Step } from './steps.ts'
import { formatDuration, formatTable, type Row } from './table.ts'
import { provideTools, toolsFor } from './tools.ts'
import { exactVersions, launchOn } from './versions.ts'

interface Options {
  /** The selected steps. Default: all. */
  readonly steps: readonly Step[]
  readonly jobs: number
  readonly isFresh: boolean
  readonly onlyShows: boolean
}

const USAGE = `Usage: npm run release -- [STEP…] [--jobs N] [--fresh] [--status]

  STEP       run only these steps, such as "guard", "upgrade" or "conformance/nacos"
  --jobs N   how many conformance files run at the same time (2)
  --fresh    forget all recorded results first
  --status   only print the table`

const FOLDER = join(ROOT, '.cache/release')
/** Stops a step that hangs. `long/process` needs about half of this time on two slow cores. */
const STEP_LIMIT_MS = 90 * 60_000
const UNCOMMITTED: Outcome = {
  isPassed: false,
  remark: 'the installation from git needs all changes committed',
}
const NO_PROGRAM: Outcome = { isPassed: false, remark: 'its Node.js or etcd is missing' }

process.exitCode = await main()

async function main(): Promise<number> {
  const options = parseOptions(releaseSteps([...readFiles().keys()]))
  if (!options) return 2
  const { steps } = options
  if (options.isFresh) rmSync(FOLDER, { recursive: true, force: true })
  const results = Results.open(join(FOLDER, 'results.ndjson'))
  const missingTools = options.onlyShows ? [] : await runPending(options, results)

  const rows = rowsOf(steps, results)
  const state = hasUncommittedChanges() ? ' with uncommitted changes' : ''
  console.log(['', ...missingTools, `Commit ${headCommit()}${state}`, formatTable(rows)].join('\n'))
  return rows.every(({ standing }) => standing.kind === 'passed') ? 0 : 1
}

/** Returns the sentences about missing tools. The steps that need such a tool fail by themselves. */
async function runPending({ steps, jobs }: Options, results: Results): Promise<string[]> {
  const rows = rowsOf(steps, results)
  const pending = steps.filter((_, index) => rows[index]?.standing.kind !== 'passed')
  console.log(`${pending.length} of ${steps.length} steps will run. Checking their tools.`)
  const groups = new Set(pending.map(({ group }) => group))
  const missingTools = await provideTools(toolsFor(pending), groups, console.log)
  for (const line of missingTools) console.log(line)

  const stop = stopRequests()
  await runSteps(pending, (step) => attempt(step, results, stop), { jobs, stop })
  if (stop.aborted) console.log(`Stopped by ${String(stop.reason)}. Run it again to resume.`)
  return missingTools
}

async function attempt(step: Step, results: Results, stop: AbortSignal): Promise<void> {
  const versions = exactVersions(step.versions)
  const fingerprint = fingerprintOf(step, readFiles(), versions)
  const logPath = newLogFor(step)
  const log = relative(ROOT, logPath)
  console.log(`${step.name}: started, output in ${log}`)
  const startedMs = systemClock.monotonicMs()
  const options = { launch: launchOn(step.versions), log: logPath, stop, limitMs: STEP_LIMIT_MS }
  const outcome = refusalOf(step, versions) ?? (await runJob(step.job, options))
  if (!outcome) return
  const durationMs = Math.round(systemClock.monotonicMs() - startedMs)
  results.add({ step: step.name, fingerprint, durationMs, log, ...outcome })
  const verdict = outcome.isPassed ? 'passed' : 'FAILED'
  console.log(`${step.name}: ${verdict} in ${formatDuration(durationMs)}`)
}

/** Returns the failure of a step that cannot start. */
function refusalOf(step: Step, versions: string | undefined): Outcome | undefined {
  if (versions === undefined) return NO_PROGRAM
  return needsCommit(step) && hasUncommittedChanges() ? UNCOMMITTED : undefined
}

/** Each attempt has its own log, so the output of a failure outlasts a later pass. */
function newLogFor({ name }: Step): string {
  const time = new Date(systemClock.wallMs()).toISOString().replaceAll(/[-:]|\..*/g, '')
  const path = join(FOLDER, `${name.replaceAll('/', '-')}.${time}.log`)
  mkdirSync(FOLDER, { recursive: true })
  writeFileSync(path, '')
  return path
}

function rowsOf(steps: readonly Step[], results: Results): Row[] {
  const files = readFiles()
  // Most steps share their versions, so each program is asked only a few times.
  const distinct = new Set(steps.map((step) => step.versions))
  const exact = new Map([...distinct].map((versions) => [versions, exactVersions(versions)]))
  return steps.map((step) => {
    const versions = exact.get(step.versions)
    const standing = results.standingOf(step.name, fingerprintOf(step, files, versions))
    return { step: step.name, standing, versions }
  })
}

/** Prints the usage and returns undefined if the arguments are wrong. */
function parseOptions(all: readonly Step[]): Options | undefined {
  try {
    const { values, positionals: selectors } = parseArgs({
      allowPositionals: true,
      options: {
        jobs: { type: 'string', default: '2' },
        fresh: { type: 'boolean', default: false },
        status: { type: 'boolean', default: false },
      },
    })
    const jobs = Number(values.jobs)
    if (!Number.isInteger(jobs) || jobs < 1) throw new Error('--jobs needs a number from 1.')
    const unknown = selectors.find((name) => !all.some((step) => isSelectedBy(step, name)))
    if (unknown !== undefined)
      throw new Error(`There is no step "${unknown}"; --status lists them.`)
    const isSelected = (step: Step): boolean => selectors.some((name) => isSelectedBy(step, name))
    const steps = selectors.length === 0 ? all : all.filter(isSelected)
    return { steps, jobs, isFresh: values.fresh, onlyShows: values.status }
  } catch (error) {
    console.error(`${(error as Error).message}\n\n${USAGE}`)
    return undefined
  }
}
