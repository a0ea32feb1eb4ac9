/**
 * An instance plane with a fake clock, and its most frequent operations.
 *
 * @module
 */

import { seededRandom, silentLog, type Logger } from '@rollcall/runtime'
import { FakeClock } from '@rollcall/runtime/testing'
import { ALIASES } from '../../bridges/aliases.ts'
import { foreignIpOf } from '../../bridges/locations/foreign-ip.ts'
import type { DefinitionStore } from '../../instances/plane-options.ts'
import { TICK_MS } from '../../instances/constants.ts'
import type { Entry, ShownInstance } from '../../instances/table/entry.ts'
import type { FactsRequest } from '../../instances/record/facts.ts'
import {
  InstancePlane,
  type ExpectedRegistration,
  type PlaneLimits,
  type RegisteredInstance,
  type InstanceRef,
  type ServiceKey,
} from '../../instances/index.ts'
import { isLive, type InstanceRecord } from '../../instances/record/record.ts'
import { countOfVersion } from '../../instances/table/versions.ts'
import type { Metrics } from '../../telemetry/index.ts'
import { createHandles } from '../../telemetry/metrics/all-metrics.ts'

export interface PlaneSetUp {
  readonly limits?: Partial<PlaneLimits>
  readonly memoryLimitBytes?: number
  readonly seed?: number
  readonly node?: string
  readonly env?: string
  readonly zone?: string
  readonly sites?: InstancePlane['place']['sites']
  readonly statusExpiry?: InstancePlane['core']['options']['statusExpiry']
  readonly wallStartMs?: number
  readonly metrics?: Partial<Metrics>
  readonly log?: Logger
  readonly definitions?: DefinitionStore
}

/** The part of a reference that matters to a test. */
type PlaceOf = Partial<InstanceRef>

export interface PlaneHarness {
  readonly clock: FakeClock
  readonly plane: InstancePlane
  /** Advances the clock with a tick every 250 ms, like `run`. */
  readonly run: (ms: number) => void
  /** Advances the clock by `ms` without a tick, then ticks once. */
  readonly stall: (ms: number) => void
  readonly ref: (place?: PlaceOf) => InstanceRef
  readonly register: (
    place?: PlaceOf,
    facts?: Partial<FactsRequest>,
    session?: number,
  ) => RegisteredInstance
  /** Registers `count` instances `prefix`0, `prefix`1, … and returns their ids. */
  readonly registerMany: (count: number, prefix?: string, place?: PlaceOf) => string[]
  readonly renew: (place?: PlaceOf, evidence?: ExpectedRegistration) => { readonly home: string }
  /** Runs for `ms`, and renews these ids every 30 s. */
  readonly keepAlive: (ids: readonly string[], ms: number, place?: PlaceOf) => void
  readonly ids: (service?: Partial<ServiceKey>) => string[]
  readonly shown: (place?: PlaceOf) => ShownInstance | undefined
  /** The entry of an instance, visible or not. */
  readonly entry: (place?: PlaceOf) => Entry | undefined
  readonly record: (place?: PlaceOf) => InstanceRecord | undefined
  readonly events: (place?: PlaceOf) => string[]
}

const LIMITS: PlaneLimits = {
  instancesMax: 100_000,
  tombstonesMax: 100_000,
  changeRingSize: 10_000,
  defaultTtlMs: 90_000,
}
const RENEW_EVERY_MS = 30_000

/** Creates an empty plane in env `default`, zone `z1`. The default reference is instance `a` of service `web`. */
export function setUpPlane(setUp: PlaneSetUp = {}): PlaneHarness {
  const { limits, seed = 1, node = 'n1', metrics, wallStartMs, log = silentLog } = setUp
  const clock = new FakeClock(wallStartMs)
  const plane = new InstancePlane({
    aliases: ALIASES,
    foreignIpOf,
    node,
    env: setUp.env ?? 'default',
    zone: setUp.zone ?? 'z1',
    sites: setUp.sites ?? 'all',
    statusExpiry: setUp.statusExpiry,
    clock,
    random: seededRandom(seed),
    log,
    metrics: { ...createHandles(), ...metrics },
    limits: { ...LIMITS, ...limits },
    memoryLimitBytes: setUp.memoryLimitBytes,
    definitions: setUp.definitions,
  })
  plane.core.completeness.complete()
  plane.timeline.begin(plane.core)
  return harness(clock, plane)
}

function harness(clock: FakeClock, plane: InstancePlane): PlaneHarness {
  const ref = (place: PlaceOf = {}): InstanceRef => ({
    env: 'default',
    service: 'web',
    id: 'a',
    ...place,
  })
  const run = (ms: number) => {
    for (let left = ms; left > 0; left -= TICK_MS) {
      clock.advanceNow(Math.min(left, TICK_MS))
      plane.tick()
    }
  }
  const register = (place?: PlaceOf, facts: Partial<FactsRequest> = {}, session?: number) =>
    plane.register({
      ref: ref(place),
      facts: { addresses: ['http://10.0.0.1:80'], ...facts },
      session,
    })
  const renew = (place?: PlaceOf, evidence?: ExpectedRegistration) =>
    plane.renew(ref(place), evidence)
  const entry = (place?: PlaceOf) => {
    const { env, service, id, zone = 'z1' } = ref(place)
    return plane.core.table.find({ env, service, id, zone })
  }
  return {
    clock,
    plane,
    run,
    ref,
    register,
    renew,
    entry,
    stall(ms) {
      clock.stall(ms)
      plane.tick()
    },
    registerMany(count, prefix = 'i', place = {}) {
      const ids = Array.from({ length: count }, (_, at) => `${prefix}${at}`)
      for (const id of ids) register({ ...place, id })
      return ids
    },
    keepAlive(ids, ms, place = {}) {
      for (let left = ms; left > 0; left -= RENEW_EVERY_MS) {
        for (const id of ids) renew({ ...place, id })
        run(Math.min(left, RENEW_EVERY_MS))
      }
    },
    ids: (service = {}) =>
      [...plane.snapshot({ env: 'default', service: 'web', ...service }).instances].map(
        ({ id }) => id,
      ),
    shown(place) {
      const found = entry(place)
      return found?.isShown() === true ? found : undefined
    },
    record: (place) => entry(place)?.record,
    events: (place) => entry(place)?.history.map(({ event }) => event) ?? [],
  }
}

/** Calculates all counters of the plane again from its table. They must always be equal. */
export function recount(plane: InstancePlane) {
  const { table, protection, tombstones } = plane.core
  const counted = { services: 0, live: 0, shown: 0, tombstones: 0, held: 0 }
  const byService: Record<string, readonly number[]> = {}
  const keptByService: Record<string, readonly number[]> = {}
  for (const service of table.services()) {
    const entries = [...service.entries()]
    const shown = entries.filter((entry) => entry.isShown())
    const up = shown.filter(({ record: { override, content } }) => {
      return (override?.value ?? content?.status) === 'up'
    })
    counted.services += Number(shown.length > 0)
    counted.live += entries.filter(({ record }) => isLive(record)).length
    counted.shown += shown.length
    counted.tombstones += entries.filter(({ record }) => record.life && !isLive(record)).length
    counted.held += entries.filter(({ heldSinceMs }) => heldSinceMs > 0).length
    const key = `${service.env} ${service.name}`
    const zones = [...service.shownByZone().values()].reduce((sum, count) => sum + count, 0)
    const held = up.filter(({ heldSinceMs }) => heldSinceMs > 0)
    byService[key] = [
      entries.length,
      shown.length,
      up.length,
      held.length,
      shown.length,
      shown.length,
    ]
    const { records, shownCount, statusUpCount, states } = service
    const versions = [...new Set(shown.map(({ record }) => record.content.version))]
    const ofVersions = versions.reduce(
      (sum, version) => sum + countOfVersion(service.versions, version, shownCount),
      0,
    )
    keptByService[key] = [records, shownCount, statusUpCount, states.held, zones, ofVersions]
  }
  const { services, live, shown } = plane.stats()
  const kept = { services, live, shown, tombstones: tombstones.size, held: protection.heldCount }
  return { counted: { ...counted, byService }, kept: { ...kept, byService: keptByService } }
}
