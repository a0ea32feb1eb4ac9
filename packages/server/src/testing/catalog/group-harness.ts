/**
 * A worker group with both planes, for the tests of its coordinator.
 *
 * @module
 */

import { silentLog, start, type Clock } from '@rollcall/runtime'
import { GroupCoordinator } from '../../bridges/groups/coordinator.ts'
import type { GroupSpec, WorkerRecord } from '../../catalog/index.ts'
import { setUpCatalog } from './catalog-harness.ts'
import { setUpPlane } from '../instances/plane-harness.ts'
import { createDirectory } from '../protocols/sentinel-harness.ts'

const MEMBER: WorkerRecord = { weight: 1, capacity: 1_000, labels: {}, state: 'active' }

/** The group is `g`, with six shards unless `spec` has another source. */
export async function setUpGroup(spec: Partial<GroupSpec> = {}, log = silentLog) {
  const harness = await setUpCatalog({ log })
  const { clock, catalog } = harness
  const { groups } = catalog
  const instances = setUpPlane()
  const { plane } = instances
  const sentinel = createDirectory({ instances: plane, catalog, clock: instances.clock })
  const limits = { shardsLeft: () => Infinity, spareCoordinationBytes: () => Infinity }
  let skippedMs = 0
  const ahead: Clock = {
    wallMs: () => clock.wallMs(),
    monotonicMs: () => clock.monotonicMs() + skippedMs,
    sleep: (ms, signal) => clock.sleep(ms, signal),
    after: (ms, act) => clock.after(ms, act),
  }
  const options = { instances: plane, sentinel, limits, clock: ahead, log }
  const coordinator = (node: string, of = catalog) =>
    start(new GroupCoordinator({ ...options, node, catalog: of }))
  await groups.put('g', { source: { count: 6 }, debounceMs: 1_000, graceMs: 0, ...spec })
  const join = async (member: string, more: Partial<WorkerRecord> = {}) => {
    const { id: lease } = await catalog.leases.grant({ ttlMs: 5_000 })
    const { inc } = await groups.members.join({ ...MEMBER, ...more, group: 'g', member, lease })
    return { group: 'g', member, inc, lease }
  }
  type Joined = Awaited<ReturnType<typeof join>>
  const assignmentOf = ({ member, inc }: Joined) => {
    const own = groups.get('g').assignments.get(member)
    return own?.inc === inc ? own : undefined
  }
  /** Passes time. These members renew their leases, and stop what is revoked. */
  const pass = async (ms: number, ...working: readonly Joined[]) => {
    for (let at = 0; at < ms; at += 100) {
      await clock.advance(100)
      if (at % 1_000 === 0) await catalog.leases.keepAlive(working.map(({ lease }) => lease))
      for (const one of working) {
        const own = assignmentOf(one)
        if (own) await groups.reports.acknowledge(one, own.generation)
      }
    }
  }
  const loads = (...all: readonly Joined[]) => all.map((one) => assignmentOf(one)?.shards.size ?? 0)
  return {
    harness,
    clock,
    catalog,
    groups,
    instances,
    sentinel,
    limits,
    coordinator,
    /** Lets time pass for the coordinators only, so that no lease ends. */
    skip: (ms: number) => void (skippedMs += ms),
    observer: new GroupCoordinator({ ...options, node: 'observer', catalog }),
    join,
    pass,
    loads,
    assignmentOf,
  }
}
