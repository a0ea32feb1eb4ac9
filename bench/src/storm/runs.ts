/**
 * One storm, or one series of changes for waiters, at a new server.
 *
 * @module
 */

import { untilIdle } from '../clients/contest.ts'
import type { Started, Storm } from '../drivers/storm/storm-applications.ts'
import type { Probed, Probing, WaitsMs } from '../drivers/storm/storm-probes.ts'
import type { Waiting } from '../drivers/storm/storm-waiters.ts'
import { DRIVER_CORE, type Bench } from '../suite/scenario.ts'
import { cpuSeconds } from '../tools/cpu-time.ts'
import { Driver } from '../tools/driver.ts'
import type { Contender } from './contenders.ts'
import { mainThreadCpuMs } from './main-thread-time.ts'
import type { Protocol } from './protocols.ts'

export interface StormRun extends Started {
  readonly waitsMs: WaitsMs
  /** Until all have started. */
  readonly cpuMs: number
  readonly mainCpuMs: number
  readonly loadCpuMs: number
  /** The time until each watch has every instance. NaN unless all have started. */
  readonly watchesAfterMs: number
}

export interface Change {
  readonly afterMs: number
  /** Until the server is idle, so with the next request of each waiter. */
  readonly cpuMs: number
}

type Plan<Input> = Omit<Input, 'url' | 'grpcPort' | 'withinMs'>

const SERVICES = 300
const WAITERS = 2_000
const WATCHED_INSTANCES = 100
const QUICK_SHARE = 0.1
const STORM_WITHIN_MS = 120_000
const STEP_WITHIN_MS = 150_000
const LAST_PROBE_WITHIN_MS = 20_000
const WARM_UP_CHANGES = 2
const QUIET_MS = 300

export function stormOf({ quick }: Bench, protocol: Protocol, applications: number): Plan<Storm> {
  const share = quick ? QUICK_SHARE : 1
  return { protocol, applications: applications * share, services: SERVICES * share }
}

export function waitersOf({ quick }: Bench, protocol: Protocol): Plan<Waiting> {
  return { protocol, waiters: WAITERS * (quick ? QUICK_SHARE : 1), instances: WATCHED_INSTANCES }
}

/** Rejects if a request is refused or an answer is wrong. */
export async function runStorm({ start }: Contender, plan: Plan<Storm>): Promise<StormRun> {
  await using server = await start()
  const { url, grpcPort, registersInCatalog, probePath, pid } = server
  const storm: Storm = { ...plan, url, grpcPort, registersInCatalog, withinMs: STORM_WITHIN_MS }
  await using load = new Driver('storm/storm-applications', DRIVER_CORE, storm)
  await load.report('filled', STEP_WITHIN_MS)
  const probing: Probing = { ...storm, probePath, lastWithinMs: LAST_PROBE_WITHIN_MS }
  await using probes = new Driver('storm/storm-probes', DRIVER_CORE, probing)
  await probes.report('ready', STEP_WITHIN_MS)
  await untilIdle(pid, QUIET_MS)
  const [serverCpuMs, loadCpuMs] = [cpuMsFromNow(pid), cpuMsFromNow(load.child.pid)]
  const mainBeforeMs = mainThreadCpuMs(pid)
  probes.send('start')
  load.send('start')
  const started = await load.report<Started>('started', STEP_WITHIN_MS)
  const mainCpuMs = mainThreadCpuMs(pid) - mainBeforeMs
  const used = { cpuMs: serverCpuMs(), mainCpuMs, loadCpuMs: loadCpuMs() }
  probes.send('stop')
  const probed = await probes.report<Probed>('waits', STEP_WITHIN_MS)
  const failed = started.failed + probed.failed
  const run = { ...started, ...used, ...probed, failed, watchesAfterMs: Number.NaN }
  if (started.started < plan.applications) return run
  load.send('check')
  return { ...run, watchesAfterMs: await load.report<number>('checked', STEP_WITHIN_MS) }
}

/** Returns the changes after a warm-up. */
export async function runWaiters(
  { start }: Contender,
  plan: Plan<Waiting>,
  count: number,
): Promise<Change[]> {
  await using server = await start()
  const { url, grpcPort, registersInCatalog, pid } = server
  const waiting: Waiting = { ...plan, url, grpcPort, registersInCatalog }
  await using load = new Driver('storm/storm-waiters', DRIVER_CORE, waiting)
  await load.report('waiting', STEP_WITHIN_MS)
  await untilIdle(pid, QUIET_MS)
  const changes: Change[] = []
  while (changes.length < WARM_UP_CHANGES + count) {
    const cpuMs = cpuMsFromNow(pid)
    load.send(`change-${changes.length}`)
    const afterMs = await load.report<number>('changed', STEP_WITHIN_MS)
    await untilIdle(pid, QUIET_MS)
    changes.push({ afterMs, cpuMs: cpuMs() })
  }
  return changes.slice(WARM_UP_CHANGES)
}

function cpuMsFromNow(pid: number): () => number {
  const before = cpuSeconds(pid)
  return () => (cpuSeconds(pid) - before) * 1_000
}
