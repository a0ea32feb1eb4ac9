/**
 * Three nodes with `--peers` get their instances in bulk. Then one node is killed and starts again with
 * its data, and another one is replaced by a node with an empty folder. Clients renew throughout.
 *
 * @module
 */

import { systemClock } from '@rollcall/runtime'
import type { ClusterProbing, ClusterWaits } from '../drivers/probes/cluster-probe.ts'
import type { Fleet, FleetRenewals } from '../drivers/instances/fleet.ts'
import type { Workload } from '../instances/workload.ts'
import { Driver } from '../tools/driver.ts'
import { Leftovers } from '../tools/leftovers.ts'
import {
  IDS,
  PeerNodes,
  STEP_WITHIN_MS,
  type NodeHarm,
  type PeerPlan,
  type Started,
} from './peer-nodes.ts'

export interface ReplacementPlan extends PeerPlan {
  readonly ttlMs: number
  /** How long the restarted node is down. Meanwhile, 1 % of the instances change. */
  readonly absentMs: number
  /** How long the run goes on after the last replacement, to see whether a node hides instances. */
  readonly settleMs: number
  readonly note?: (line: string) => void
}

interface Step extends ClusterWaits {
  readonly afterMs: number
}

interface Harm extends NodeHarm {
  /** Renewals of instances that a ready node did not know. */
  readonly missing: number
}

export interface ReplacementResult {
  readonly registration: Step
  /** The resident memory of the restarted node before it was killed. */
  readonly beforeMiB: number
  readonly restart: Step & Started
  readonly replacement: Step & Started
  /** The live heap of the node that has run throughout, at the end, less that at its start. */
  readonly bytesPerInstance: number
  readonly harm: Harm
  /** The greatest delay of a renewal. */
  readonly lateMaxMs: number
}

const INSTANCES_PER_SERVICE = 10
/** Time for the journal to get the last registrations. */
const JOURNALED_MS = 1_000
const never = new AbortController().signal

export async function runReplacement(plan: ReplacementPlan): Promise<ReplacementResult> {
  await using started = new Leftovers()
  const nodes = new PeerNodes(plan, started)
  await nodes.startAll()
  const emptyBytes = await nodes.liveBytes()
  const { urls } = nodes
  const services = plan.instances / INSTANCES_PER_SERVICE
  const workload: Workload = { prefix: 'bench', services, ttlMs: plan.ttlMs }
  const probing: ClusterProbing = { urls, workload }
  const probe = started.use(new Driver('probes/cluster-probe', 'any', probing))
  await probe.report('started', STEP_WITHIN_MS)
  const ask = <T>(driver: Driver, name: string): Promise<T> => {
    driver.send(name)
    return driver.report<T>(name, STEP_WITHIN_MS)
  }
  const step = async <T>(name: string, work: () => Promise<T>): Promise<T & Step> => {
    await ask(probe, 'waits')
    const sinceMs = systemClock.monotonicMs()
    const result = await work()
    const afterMs = systemClock.monotonicMs() - sinceMs
    const measured = { ...result, afterMs, ...(await ask<ClusterWaits>(probe, 'waits')) }
    plan.note?.(`${name}: ${JSON.stringify(measured)}`)
    return measured
  }

  const fleetInput: Fleet = { urls, workload, count: plan.instances }
  const fleet = started.use(new Driver('instances/fleet', 'any', fleetInput))
  const registration = await step('registration', async () => {
    await fleet.report('registered', STEP_WITHIN_MS)
    for (const id of IDS) await nodes.untilComplete(id)
    return {}
  })
  await systemClock.sleep(JOURNALED_MS, never)
  const beforeMiB = nodes.residentMiB('c')
  await nodes.kill('c')
  await Promise.all([ask(fleet, 'change'), systemClock.sleep(plan.absentMs, never)])
  const restart = await step('restart', () => nodes.startAgain('c', 'with its data'))
  await nodes.kill('b')
  const replacement = await step('replacement', () => nodes.startAgain('b', 'empty'))
  await systemClock.sleep(plan.settleMs, never)
  const { missing, lateMaxMs } = await ask<FleetRenewals>(fleet, 'renewals')
  const harm = { ...(await nodes.harm()), missing }
  // Last, since the collection stalls the node for so long that its peers may take it for lost.
  const bytesPerInstance = ((await nodes.liveBytes()) - emptyBytes) / plan.instances
  if (plan.profile !== undefined) await nodes.stopAll()
  return { registration, beforeMiB, restart, replacement, bytesPerInstance, harm, lateMaxMs }
}
