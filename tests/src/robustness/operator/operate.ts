/**
 * One run of the operator: clusters, one after the other, with their steps under load. The checks
 * run after each step, and the first failure ends the run.
 *
 * @module
 */

import { mkdir, rm, writeFile } from 'node:fs/promises'
import { join } from 'node:path'
import { systemClock } from '@rollcall/runtime'
import { ROOT } from '@rollcall/runtime/testing'
import { describeFindings } from '../report/lines.ts'
import { Clients } from './clients.ts'
import { OperatedCluster } from './operated-cluster.ts'
import { planClusters, type PlannedCluster, type PlanOptions } from './plan.ts'

const LOG_LINES_SHOWN = 12
/** The checks whose numbers are printed for a step that has passed. */
const SHOWN = /^(revisions|a lock|a recovery|changes of instances)/

export interface OperateOptions extends PlanOptions {
  /** No step begins after this time, except the origin of the first cluster. */
  readonly lastsMs: number
  /** How long the cluster may take to become whole. */
  readonly boundMs: number
  readonly note: (line: string) => void
}

interface Run extends OperateOptions {
  readonly isOver: () => boolean
  /** Prints a line with the time that the checks use. */
  readonly tell: (line: string) => void
}

/** Returns whether the run has passed. */
export async function operate(options: OperateOptions): Promise<boolean> {
  const { lastsMs, note } = options
  const untilMs = systemClock.monotonicMs() + lastsMs
  const isOver = (): boolean => systemClock.monotonicMs() >= untilMs
  const tell = (line: string): void => {
    note(`${String(Math.round(systemClock.monotonicMs())).padStart(7)} ms  ${line}`)
  }
  const plan = planClusters(options)
  do {
    if (!(await operateCluster(plan.next().value, { ...options, isOver, tell }))) return false
  } while (!isOver())
  return true
}

async function operateCluster(planned: PlannedCluster, run: Run): Promise<boolean> {
  const { origin, steps, secret } = planned
  const { isOver, tell, boundMs } = run
  const note = (line: string): void => {
    tell(`  ${line}`)
  }
  tell(`a new cluster ${secret === undefined ? 'without' : 'with'} a secret`)
  await using cluster = await OperatedCluster.lay(planned, { boundMs, note })
  await using clients = new Clients(cluster, planned.random)
  const done: string[] = []
  try {
    for (const step of [origin, ...steps]) {
      if (step !== origin && isOver()) break
      tell(step.name)
      done.push(step.name)
      clients.instances.change()
      if (step !== origin) {
        clients.catalog.begin()
        await clients.untilProgress()
      }
      await step.run({ cluster, clients, random: step.random, note })
      await cluster.untilWhole()
      note('whole')
      await clients.keepInstances()
      const findings = await clients.judge()
      if (findings.some(({ problems }) => problems.length > 0)) {
        throw new Error(['A check has failed:', ...describeFindings(findings)].join('\n'))
      }
      note(
        `ok: ${findings.flatMap(({ check, judged }) => (SHOWN.test(check) ? judged : [])).join('; ')}`,
      )
    }
    return true
  } catch (error) {
    tell(`after ${done.join(', ')}: ${textOf(error)}`)
    await reportLogs(cluster, run)
    return false
  }
}

async function reportLogs({ nodes }: OperatedCluster, { seed, note }: Run): Promise<void> {
  const folder = join(ROOT, '.cache', 'robustness', String(seed))
  await rm(folder, { recursive: true, force: true })
  await mkdir(folder, { recursive: true })
  const startMs = systemClock.wallMs() - systemClock.monotonicMs()
  note(`0 ms was at ${new Date(startMs).toISOString()}`)
  for (const { line, log } of nodes) {
    const file = join(folder, `${line.id}.log`)
    await writeFile(file, `${log.join('\n')}\n`)
    note(`${file} ends with:`)
    for (const text of log.slice(-LOG_LINES_SHOWN)) note(`  ${text}`)
  }
}

function textOf(error: unknown): string {
  if (!(error instanceof Error)) return String(error)
  return error.cause === undefined ? error.message : `${error.message} ${textOf(error.cause)}`
}
