/**
 * Describes a mistake, and tries it on a cluster.
 *
 * @module
 */

import { until } from '@rollcall/runtime/testing'
import { expect } from 'vitest'
import { NODES } from '../deploy/guide-site.ts'
import { AGENT_HOST, SLOWLY, type Cluster } from './cluster.ts'
import { doctor, Follower, linesOf, type Finding } from './findings.ts'
import { expectAllKeys, HEALTHY, untilTruth, use, type Truth } from './truth.ts'

export interface Mistake {
  readonly name: string
  /** Whether the mistake is made before the first start of the nodes. */
  readonly isOnFirstDay?: boolean
  /** Whether the cluster differs from that of the guide even after the remedy. */
  readonly changesCluster?: boolean
  /** Whether `doctor` needs a minute to call it a risk. */
  readonly isSlow?: boolean
  readonly make: (cluster: Cluster) => Promise<Situation>
}

interface Situation {
  /** What clients get. It omits a part that depends on an election or on timing. */
  readonly truth: Partial<Truth>
  /** Shows a harm that `truth` does not cover. */
  readonly harm?: () => Promise<void>
  /** Matches a finding that names the cause. */
  readonly cause: RegExp
  /** Matches what `doctor` must say if it cannot know the cause. Such a finding lowers the score. */
  readonly symptom?: RegExp
  /** Default: `risk`. */
  readonly level?: Finding['level']
  /** Does what the finding says in words. */
  readonly remedy: () => Promise<unknown>
}

export interface Outcome {
  readonly naming: readonly Finding[]
  readonly others: readonly Finding[]
  /** The steps that the advice has led to, apart from the remedy. */
  readonly steps: readonly string[]
}

/** Leaves a healthy cluster, unless it rejects. */
export async function tryMistake(cluster: Cluster, mistake: Mistake): Promise<Outcome> {
  const situation = await mistake.make(cluster)
  if (mistake.isOnFirstDay) await startAll(cluster)
  const { truth, findings, seen } = await diagnose(cluster, situation)
  await situation.harm?.()

  const follower = new Follower(cluster)
  // An operator may have run the command at any moment, so the advice of each moment must be safe.
  if (await follower.follow(seen)) await expectNoLoss(cluster, truth)
  await situation.remedy()
  await untilClean(cluster, follower)
  await expectAllKeys(cluster, NODES)

  const naming = findings.filter(({ text }) => situation.cause.test(text))
  const others = findings.filter((finding) => !naming.includes(finding))
  return { naming, others, steps: follower.steps }
}

export async function startAll(cluster: Cluster): Promise<void> {
  await cluster.start(...NODES)
  cluster.launch(AGENT_HOST)
}

/** Waits until `doctor` finds nothing, and all works. */
export async function untilClean(cluster: Cluster, follower?: Follower): Promise<void> {
  const isClean = async (): Promise<true> => {
    const findings = await doctor(cluster)
    await follower?.follow(findings)
    if (findings.length > 0) throw new Error(linesOf(findings).join('\n'))
    return true
  }
  await until('doctor finds nothing', isClean, { everyMs: 3_000 })
  await untilTruth(cluster, HEALTHY)
}

/** Returns the findings once the truth is established, and all findings up to then as `seen`. */
async function diagnose(
  cluster: Cluster,
  situation: Situation,
): Promise<{ truth: Truth; findings: Finding[]; seen: Finding[] }> {
  const { cause, symptom = cause, level = 'risk' } = situation
  const seen: Finding[] = []
  let isEstablished = false
  const establish = (): Promise<Truth> =>
    untilTruth(cluster, situation.truth).finally(() => {
      isEstablished = true
    })
  const reports = async (): Promise<Finding[] | undefined> => {
    const counts = isEstablished
    const findings = await doctor(cluster)
    seen.push(...findings)
    if (!findings.some((one) => one.level === level && symptom.test(one.text)))
      throw new Error(`doctor says:\n${linesOf(findings).join('\n')}`)
    return counts ? findings : undefined
  }
  const [truth, findings] = await Promise.all([
    establish(),
    until(`a ${level} matches ${symptom}`, reports, { everyMs: 4_000 }),
  ])
  return { truth, findings, seen }
}

/** Fails unless the nodes that accepted writes before the advice still do, with all keys and copies. */
async function expectNoLoss(cluster: Cluster, before: Truth): Promise<void> {
  const isKept = async (): Promise<true> => {
    const { writes, copies } = await use(cluster)
    expect(writes).toEqual(expect.arrayContaining([...before.writes]))
    expect(copies).toBeGreaterThanOrEqual(before.copies)
    return true
  }
  await until('the cluster works as before the advice', isKept, { ...SLOWLY, withinMs: 30_000 })
  await expectAllKeys(cluster, before.writes)
}
