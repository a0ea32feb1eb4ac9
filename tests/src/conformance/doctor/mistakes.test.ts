/**
 * An operator makes ordinary mistakes on the cluster of the production guide, runs `doctor`, and does
 * all that it says. See `DESIGN.md`.
 *
 * @module
 */

import { appendFile, mkdir, writeFile } from 'node:fs/promises'
import { availableParallelism } from 'node:os'
import { dirname, join } from 'node:path'
import { systemClock } from '@rollcall/runtime'
import { ROOT, until } from '@rollcall/runtime/testing'
import { afterAll, beforeAll, describe, expect, test, vi } from 'vitest'
import { NODES, type Host } from '../deploy/guide-site.ts'
import { Cluster } from './cluster.ts'
import { CREDENTIAL_MISTAKES } from './credential-mistakes.ts'
import { doctor, linesOf, type Finding } from './findings.ts'
import { MACHINE_MISTAKES } from './machine-mistakes.ts'
import { startAll, tryMistake, untilClean, type Mistake, type Outcome } from './mistake.ts'
import { NETWORK_MISTAKES } from './network-mistakes.ts'
import { OPTION_MISTAKES } from './option-mistakes.ts'
import { use } from './truth.ts'

/** More clusters would starve each other while they start, and `doctor` would rightly report that. */
const CLUSTERS = Math.min(5, availableParallelism() + 1)
/** Longer than any state needs to become a risk, apart from replaced files. */
const ALL_GRACES_MS = 70_000
/** On a busy machine, it is true that a node sometimes needs more than two seconds to answer. */
const OVERLOAD = /^note: .*\(the port is open, but does not answer\).*counts as a risk once/
const LOADING = ['it is still being read.', 'the catalog is loading']
const REPORT = join(ROOT, '.cache/conformance-doctor.log')

/** The mistakes of the first day leave clusters for the others, and no slow one should be the last. */
const MISTAKES: readonly Mistake[] = [
  ...NETWORK_MISTAKES,
  ...OPTION_MISTAKES,
  ...CREDENTIAL_MISTAKES,
  ...MACHINE_MISTAKES,
].toSorted((a, b) => turnOf(a) - turnOf(b))

const idle: Cluster[] = []
const outcomes: Outcome[] = []

function turnOf({ isOnFirstDay, isSlow, changesCluster }: Mistake): number {
  return isOnFirstDay ? 0 : isSlow ? 1 : changesCluster ? 3 : 2
}

/** Lends a healthy cluster, or for the first day one whose nodes have never run. */
async function withCluster(
  { name, isOnFirstDay = false, changesCluster = false }: Omit<Mistake, 'make'>,
  act: (cluster: Cluster) => Promise<readonly string[]>,
): Promise<void> {
  if (isOnFirstDay) await idle.pop()?.[Symbol.asyncDispose]()
  const used = isOnFirstDay ? undefined : idle.pop()
  const cluster = used ?? (await Cluster.install())
  const startedMs = systemClock.monotonicMs()
  const report = (lines: readonly string[]): Promise<void> => {
    const seconds = Math.round((systemClock.monotonicMs() - startedMs) / 1_000)
    return appendFile(REPORT, [`## ${name} (${seconds} s)`, ...lines, '\n'].join('\n'))
  }
  try {
    if (!used && !isOnFirstDay) {
      await startAll(cluster)
      await untilClean(cluster)
    }
    await report(await act(cluster))
  } catch (error) {
    await report([`FAILED: ${textOf(error)}`, cluster.log])
    await cluster[Symbol.asyncDispose]()
    throw error
  }
  if (changesCluster) await cluster[Symbol.asyncDispose]()
  else idle.push(cluster)
}

function textOf(error: unknown): string {
  if (!(error instanceof Error)) return ''
  const actual = 'actual' in error ? JSON.stringify(error.actual) : ''
  return `${error.message} ${actual}\n${textOf(error.cause)}`
}

/** Whether a risk says only that this node is down, or has not finished its start. */
function saysIsDown({ check, text }: Finding, host: Host): boolean {
  if (check === 'answer') return text.includes(`https://${host}:7070`)
  // A script must not stop the next node while this one still loads the catalog.
  if (check === 'catalog')
    return LOADING.some((reason) => text === `${host}: The catalog is unavailable: ${reason}`)
  if (text.startsWith(`${host} has no working member`)) return true
  return (
    text.startsWith(`${host} has announced its stop`) ||
    text.includes(`Check that ${host} is running`)
  )
}

vi.setConfig({ maxConcurrency: CLUSTERS })

beforeAll(async () => {
  await mkdir(dirname(REPORT), { recursive: true })
  await writeFile(REPORT, '')
})

afterAll(async () => {
  vi.resetConfig()
  for (const cluster of idle) await cluster[Symbol.asyncDispose]()
})

describe.concurrent('doctor', () => {
  test('finds nothing while a healthy cluster is in use', () =>
    withCluster({ name: 'a healthy cluster' }, async (cluster) => {
      const endMs = systemClock.monotonicMs() + ALL_GRACES_MS
      const findings: Finding[] = []
      const hasOutlastedGraces = async (): Promise<true | undefined> => {
        await use(cluster)
        findings.push(...(await doctor(cluster)))
        return systemClock.monotonicMs() > endMs || undefined
      }
      await until('each grace period has passed', hasOutlastedGraces, { everyMs: 10_000 })
      expect(linesOf(findings).filter((line) => !OVERLOAD.test(line))).toEqual([])
      return []
    }))

  test('finds no risk in a rolling restart, except the node that is down', () =>
    withCluster({ name: 'a rolling restart', changesCluster: true }, async (cluster) => {
      for (const host of NODES) await cluster.unset(host, 'ROLLCALL_STOP_DELAY')
      const seen: Finding[] = []
      // The last restart has the guide's `stopDelay`.
      for (const host of [...NODES, 'node1'] as const) {
        const restart = { isOver: false }
        const watch = async (): Promise<Finding[]> => {
          const findings: Finding[] = []
          const look = async (): Promise<Finding[] | undefined> => {
            const { isOver } = restart
            findings.push(...(await doctor(cluster)))
            return isOver ? findings : undefined
          }
          return await until(`${host} has restarted`, look, { everyMs: 1_000 })
        }
        const restarted = cluster.restartInTurn([host]).finally(() => (restart.isOver = true))
        const [findings] = await Promise.all([watch(), restarted])
        const alarms = findings.filter((one) => one.level === 'risk' && !saysIsDown(one, host))
        expect(linesOf(alarms)).toEqual([])
        seen.push(...findings)
      }
      await untilClean(cluster)
      return [...new Set(linesOf(seen))]
    }))

  test.each(MISTAKES.map((mistake) => [mistake.name, mistake] as const))(
    'gives true and safe advice if %s',
    (_, mistake) =>
      withCluster(mistake, async (cluster) => {
        const outcome = await tryMistake(cluster, mistake)
        outcomes.push(outcome)
        return [
          ...linesOf(outcome.naming).map((line) => `+ ${line}`),
          ...linesOf(outcome.others).map((line) => `- ${line}`),
          ...outcome.steps.map((step) => `> ${step}`),
        ]
      }),
  )
})

test('at least nine in ten findings name the cause', () => {
  const naming = outcomes.flatMap((outcome) => outcome.naming).length
  const others = linesOf(outcomes.flatMap((outcome) => outcome.others))
  const named = outcomes.filter((outcome) => outcome.naming.length > 0).length
  process.stdout.write(
    `doctor names the cause of ${named} of ${MISTAKES.length} mistakes, in ${naming} of ${naming + others.length} findings. ${REPORT} has the findings.\n`,
  )
  expect(outcomes).toHaveLength(MISTAKES.length)
  expect(naming / (naming + others.length)).toBeGreaterThanOrEqual(0.9)
})
