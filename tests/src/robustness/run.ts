/**
 * One run: traffic and faults on a cluster, then the checks.
 *
 * @module
 */

import { seededRandom, systemClock, type Random } from '@rollcall/runtime'
import { until } from '@rollcall/runtime/testing'
import { CatalogClient } from '../support/catalog-client.ts'
import type { BalancerName } from './faults/balancers.ts'
import type { Plan } from './faults/fault.ts'
import { injectAll } from './faults/schedule.ts'
import type { Site } from './faults/site.ts'
import { startWithEtcd } from './faults/with-etcd.ts'
import { startWithOwnMembers } from './faults/with-own-members.ts'
import { branchOf } from './dice.ts'
import { describePlan, type RunReport } from './report/lines.ts'
import { CatalogLoad } from './traffic/catalog-load.ts'
import { InstanceLoad } from './traffic/instance-load.ts'
import { checkLeaseCycle } from './traffic/lease-cycle.ts'
import { judge, lockFinding } from './validation/verdict.ts'

/** Time for elections, reconnects and pending writes, which may take ten seconds. */
const WELL_WITHIN_MS = 60_000
const PAUSE_MAX_MS = 30
const never = new AbortController().signal

export interface RunOptions {
  readonly seed: number
  /** How long faults are injected. */
  readonly lastsMs: number
  /** Whether the nodes run the members of etcd. */
  readonly hasOwnMembers?: boolean
  /** The program through which the nodes reach an external etcd. */
  readonly balancer?: BalancerName | undefined
  /** The kinds of fault to inject. By default, or if it is empty, all. */
  readonly only?: readonly string[]
  readonly note: (line: string) => void
}

export async function run(options: RunOptions): Promise<RunReport> {
  const { seed, lastsMs, hasOwnMembers = false, balancer, note } = options
  const random = seededRandom(seed)
  await using site = await (hasOwnMembers ? startWithOwnMembers() : startWithEtcd(balancer))
  const kinds = kindsOf(site, options)
  const { urls, losses } = site
  const clients = urls.map((url) => new CatalogClient(url))
  const nodes = [...urls.keys()]
  using instances = losses && new InstanceLoad(clients, branchOf(random))
  await instances?.keepAlive(nodes)
  instances?.change()
  const load = new CatalogLoad({
    clients,
    urls,
    random,
    scope: '1',
    pauseMaxMs: PAUSE_MAX_MS,
    hasSteadyLeases: true,
  })
  const faults = await injectFor(lastsMs, { site, kinds, random: branchOf(random), note })
  await untilWell(clients)
  note('all faults are repaired; reading the final state')
  const recorder = await load.finish()
  const ofInstances = (await instances?.settle(nodes, losses ?? [])) ?? []
  const ofCycle = balancer ? [await checkLeaseCycle(clients)] : []
  for (const client of clients) await client[Symbol.asyncDispose]()
  return {
    findings: [
      ...judge(recorder, faults),
      lockFinding(recorder.grants),
      ...ofInstances,
      ...ofCycle,
    ],
    faults,
    counts: recorder.counts,
  }
}

function kindsOf(site: Site, { only = [], balancer }: RunOptions): readonly string[] {
  const all = Object.keys(site.faults)
  const unknown = only.find((kind) => !all.includes(kind))
  if (unknown !== undefined)
    throw new Error(`There is no fault "${unknown}". There are: ${all.join(', ')}.`)
  if (only.length > 0) return only
  // Behind grpc-proxy, a paused leader ends leases early, as `doctor` reports.
  return balancer === 'grpc-proxy' ? all.filter((kind) => !kind.startsWith('stop')) : all
}

interface Injecting {
  readonly site: Site
  readonly kinds: readonly string[]
  readonly random: Random
  readonly note: (line: string) => void
}

async function injectFor(lastsMs: number, { site, kinds, random, note }: Injecting) {
  const sinceMs = systemClock.monotonicMs()
  const ending = new AbortController()
  const onFault = (plan: Plan) => {
    note(describePlan(plan, systemClock.monotonicMs() - sinceMs))
  }
  const injecting = injectAll(site, { kinds, random, signal: ending.signal, onFault })
  await systemClock.sleep(lastsMs, never)
  ending.abort()
  return await injecting
}

/** Waits until each node accepts writes again. */
async function untilWell(clients: readonly CatalogClient[]): Promise<void> {
  for (const client of clients) {
    const isWell = async () => (await client.put('well', '')).kind === 'done' || undefined
    await until('a node accepts writes again', isWell, { withinMs: WELL_WITHIN_MS })
  }
}
