/**
 * The read operations: services and their visible instances.
 *
 * @module
 */

import type { SiteChoice, TrafficState } from '@rollcall/protocol'
import type { ServiceKey } from '../record/instance-key.ts'
import type { ShownInstance, ServiceTable } from '../table/entry.ts'
import type { PlaneCore } from '../plane-core.ts'
import type { ProtectionState } from '../protection/protection.ts'
import { tokenOf } from '../changes/resume.ts'
import { inEnvOrder } from '../table/table.ts'
import { Scan } from './scan.ts'
import { siteChoiceOf, siteView, type SiteScope, type SiteView } from './sites.ts'

/** One service. `instances` reads the live table: consume it before you await. */
export interface ServiceSnapshot extends ServiceKey, SiteView {
  /** True when the node has a record of it, including tombstones. */
  readonly known: boolean
  /** The revision of its last visible change on this node, or 0. */
  readonly revision: number
  /**
   * The wall time of that change, and the number of earlier changes in the same millisecond. As a
   * pair, the two values only increase.
   */
  readonly changedAtMs: number
  readonly changedSeq: number
  /** The resume token for this snapshot. */
  readonly token: string
  readonly protected: ProtectionState | null
  /** The choice of site, for callers that get the instances of all sites and choose among them. */
  readonly sites: SiteChoice | undefined
  /**
   * Only the instances that the nodes of this zone hold. Use them for the catalog, which belongs to
   * one zone.
   */
  readonly own: Iterable<ShownInstance>
}

/** One line of a list of services. */
export interface ServiceSummary extends ServiceKey {
  readonly instanceCount: number
  /** The number of instances in the state `up`. */
  readonly upCount: number
  readonly states: Readonly<Record<TrafficState, number>>
  readonly zones: ReadonlyMap<string, number>
  readonly revision: number
  readonly protected: ProtectionState | null
}

/** Returns the current state of a service. An unknown service is empty, with a token to wait for it. */
export function snapshot(core: PlaneCore, key: ServiceKey, scope?: SiteScope): ServiceSnapshot {
  // First, because this call may detect a stall, which changes the state.
  const nowMs = core.time.nowMs()
  const service = core.table.service(key)
  const { env } = key
  const revision = service?.revision ?? 0
  const view = service && siteView(core, service, scope)
  return {
    env,
    service: key.service,
    known: service !== undefined,
    revision,
    changedAtMs: service?.changedAtMs ?? 0,
    changedSeq: service?.changedSeq ?? 0,
    // An unknown service has no changes up to now. A known service has none before its table was
    // created.
    token: tokenOf(core, service ? Math.max(revision, service.createRevision) : core.feed.revision),
    protected: service ? core.protection.stateOf(service, nowMs) : null,
    instances: view?.instances ?? [],
    chosenAt: view?.chosenAt ?? 0,
    sites: service && siteChoiceOf(core, service),
    own: service?.shown(service.entries()) ?? [],
  }
}

export interface ListQuery {
  /** Omit it for all envs. */
  readonly env?: string | undefined
  readonly prefix?: string | undefined
  /** True: omits services that only other zones have. */
  readonly isOwn?: boolean
  /** True: also lists services without a visible instance. Their tombstones keep them for two hours. */
  readonly withEmpty?: boolean
  /** Starts after this service. */
  readonly after?: ServiceKey | undefined
  /** Omits the services for which it returns false. */
  readonly among?: ((key: ServiceKey) => boolean) | undefined
}

/**
 * Lists services with a visible instance, by env and name. Each service is read when the scan
 * reaches it. Services that are created after the first step are omitted.
 */
export function list(core: PlaneCore, query: ListQuery): Scan<ServiceSummary> {
  return new Scan(summariesOf(core, query))
}

/**
 * Lists all services with a record. With `among`, the envs are sorted, since their own order would
 * reveal in which env a hidden service came first.
 */
export function serviceKeys({ table }: PlaneCore, among?: ListQuery['among']): Scan<ServiceKey> {
  return new Scan(among ? keysAmong(inEnvOrder(table.serviceArray()), among) : table.serviceKeys())
}

function* keysAmong(
  services: readonly ServiceTable[],
  among: (key: ServiceKey) => boolean,
): Iterable<ServiceKey | undefined> {
  for (const { env, name } of services) {
    const key = { env, service: name }
    yield among(key) ? key : undefined
  }
}

function* summariesOf(core: PlaneCore, query: ListQuery): Iterable<ServiceSummary | undefined> {
  const { env, prefix = '', after } = query
  const nowMs = core.time.nowMs()
  for (const service of core.table.inOrder(startOf(query))) {
    if (env !== undefined && service.env !== env) break
    if (env !== undefined && isPast(service, prefix)) break
    const isAfter = after === undefined || isLater(service, after)
    const count = query.isOwn ? service.ownCount : service.shownCount
    const isListed =
      isAfter &&
      service.name.startsWith(prefix) &&
      (count > 0 || query.withEmpty === true) &&
      query.among?.({ env: service.env, service: service.name }) !== false
    yield isListed ? summarize(core, service, nowMs) : undefined
  }
}

/** Returns a key shortly before the first match of the query. */
function startOf({ env, prefix = '', after }: ListQuery): string {
  const cursor = after ? `${after.env} ${after.service}` : ''
  // Without its last character, the prefix sorts before every name that starts with it.
  const first = env === undefined ? '' : `${env} ${prefix.slice(0, -1)}`
  return cursor > first ? cursor : first
}

/** True when this name and all later names of the env are after the matches of the prefix. */
function isPast({ name }: ServiceTable, prefix: string): boolean {
  return name > prefix && !name.startsWith(prefix)
}

function isLater(service: ServiceTable, after: ServiceKey): boolean {
  return `${service.env} ${service.name}` > `${after.env} ${after.service}`
}

function summarize(core: PlaneCore, service: ServiceTable, nowMs: number): ServiceSummary {
  return {
    env: service.env,
    service: service.name,
    instanceCount: service.shownCount,
    upCount: service.states.up,
    states: { ...service.states },
    zones: service.shownByZone(),
    revision: service.revision,
    protected: core.protection.stateOf(service, nowMs),
  }
}

/** Finds the service in other envs, which helps clients with a wrong env. */
export function elsewhere(core: PlaneCore, { env, service }: ServiceKey) {
  const found: { env: string; zones: string[] }[] = []
  for (const other of core.table.named(service)) {
    if (other.env === env || other.shownCount === 0) continue
    found.push({ env: other.env, zones: [...other.shownByZone().keys()].sort() })
  }
  return inEnvOrder(found)
}

export interface PlaneStats {
  /** Services with a visible instance. */
  readonly services: number
  /** Live records and tombstones. */
  readonly records: number
  /** Visible and hidden instances. */
  readonly live: number
  readonly shown: number
  readonly tombstones: number
  readonly held: number
  readonly protectedServices: number
  readonly revision: number
}

export function statsOf(core: PlaneCore): PlaneStats {
  const { shownServices, liveCount, shownCount, tombstones, protection, feed } = core
  return {
    services: shownServices,
    records: liveCount + tombstones.size,
    live: liveCount,
    shown: shownCount,
    tombstones: tombstones.size,
    held: protection.heldCount,
    protectedServices: protection.holdingCount,
    revision: feed.revision,
  }
}
