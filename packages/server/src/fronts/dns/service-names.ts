/**
 * Resolves the DNS names of services.
 *
 * @module
 */

import { isLoopbackAddress } from '@rollcall/protocol'
import { stepwise, type Clock, type Steps } from '@rollcall/runtime'
import {
  fixedInstance,
  aliasesOf,
  hasAlias,
  type Operations,
  type ServiceKey,
  type ShownInstance,
  type SiteScope,
} from '../../operations/index.ts'
import { knowsSites } from '../shared/servers.ts'
import { StillBuilding } from './building.ts'
import { createEndpoints, type EndpointOf } from './endpoints.ts'
import { readingsOf, type Name, type ServiceLabels } from './names.ts'
import {
  createRecordCache,
  NO_RECORDS,
  type CachedRecords,
  type CacheMemory,
  type RecordCache,
  type RecordSet,
} from './records.ts'
import { serviceRecords, UNUSABLE, type Selection } from './service-records.ts'

/**
 * If records took longer than this to build, they are kept for a multiple of their build time,
 * however often their service changes.
 */
const SLOW_BUILD_MS = 10
const KEEP_PER_BUILD = 10
const KEEP_MAX_MS = 1_000
/**
 * Records are kept for at least this multiple of their build time, even beyond `KEEP_MAX_MS`, so
 * that the queries that have waited for them still find them.
 */
const KEEP_PER_BUILD_MIN = 2

export interface QueryContext {
  readonly operations: Operations
  readonly domain: string
}

/** A query names a site, or a zone that instances declare, or neither. */
interface Place extends Pick<Name, 'zone'> {
  readonly site?: string | undefined
}

interface AskedService extends Place, Pick<ServiceLabels, 'selector'> {
  /** The service with the name, if there is one. */
  readonly key: ServiceKey | undefined
  /** The services with instances that have the name as an alias. */
  readonly aliased: readonly ServiceKey[]
  readonly name: string
}

interface Found {
  readonly records: RecordSet | undefined
  /**
   * The service name that the query refers to. Undefined if the query is only the suffix of a
   * longer name, which resolvers ask for first.
   */
  readonly service: string | undefined
}

type Built = Pick<CachedRecords, 'records' | 'local'>

export class ServiceRecords {
  readonly #endpointOf: EndpointOf
  readonly #clock: Clock
  readonly #cache: RecordCache
  readonly #building = new Map<string, Promise<unknown>>()

  constructor(
    { ttl, clock }: { readonly ttl: number; readonly clock: Clock },
    memory?: CacheMemory,
  ) {
    this.#cache = createRecordCache(memory)
    this.#clock = clock
    this.#endpointOf = createEndpoints(ttl)
  }

  /** Returns undefined if the name does not exist for the caller. Throws `StillBuilding`. */
  find(name: Pick<Name, 'head' | 'env'> & Place, asking: QueryContext): RecordSet | undefined {
    const { head, zone, site, env = asking.operations.instances.place.env } = name
    if (head.length === 0 || (head.length === 1 && head[0]?.startsWith('_'))) return NO_RECORDS
    const { records, service } = this.#search({ head, env, zone, site }, asking)
    if (service !== undefined) asking.operations.lookUps('dns').service({ env, service })
    return records
  }

  #search(
    { head, env, zone, site }: Pick<Name, 'head'> & Place & Pick<ServiceKey, 'env'>,
    asking: QueryContext,
  ): Found {
    const { names } = asking.operations.instances
    const exists = (key: ServiceKey): boolean =>
      this.#read({ key, aliased: [], name: '', selector: undefined, zone, site }, asking) !==
      undefined
    let isAbove = false
    let respelled: Found | undefined
    let whole: string | undefined
    let known: string | undefined
    for (const { service: name, selector } of readingsOf(head)) {
      const asked = { env, service: name }
      const keys = closestFirst(names.inAnySpelling(asked), asked)
      whole ??= name
      if (keys.length > 0) known ??= name
      // A tag that one service lacks must not lead to another one with a similar name.
      const key = keys.length > 1 ? keys.find(exists) : keys[0]
      const wanted = { key, aliased: names.withAlias(asked), name, selector, zone, site }
      const records = this.#read(wanted, asking)
      // The service `v2-orders` must not hide the instances of `orders` with the tag `v2`.
      const isExact = !name.includes('.') || hasSameDots(wanted, asking.operations)
      if (records && records !== UNUSABLE) {
        if (isExact) return { records, service: name }
        respelled ??= { records, service: name }
        continue
      }
      const isWhole = selector === undefined || head.at(-1)?.startsWith('_') === true
      isAbove ||= isWhole && (names.endingIn(asked)?.some(exists) ?? true)
      if (records && isExact) return { records: isAbove ? NO_RECORDS : undefined, service: name }
    }
    if (respelled) return respelled
    return isAbove
      ? { records: NO_RECORDS, service: known }
      : { records: undefined, service: known ?? whole }
  }

  #read(wanted: AskedService, asking: QueryContext): RecordSet | undefined {
    const { key, aliased, name, selector, zone, site } = wanted
    const { operations, domain } = asking
    const revisions = [key ?? [], aliased]
      .flat()
      .map((one) => operations.instances.revisionOf(one) ?? 0)
    const revision = Math.max(0, ...revisions)
    // Revision 0: no instance has ever been visible.
    if (revision === 0) return undefined
    const id = JSON.stringify([
      key,
      aliased.length > 0 && [name, aliased],
      domain,
      selector,
      zone,
      site,
    ])
    const shared = this.#cached({ id, revision }, () => this.#ofAll(wanted, asking))
    const { local } = shared
    if (!local) return shared.records
    // All callers that are offered the same addresses share their records.
    const ownId = id + local.map((one) => offeredTo(operations, one).length).join()
    return this.#cached({ id: ownId, revision }, () => this.#ofCaller(wanted, asking)).records
  }

  #cached(
    { id, revision }: { readonly id: string; readonly revision: number },
    build: () => Steps<Built>,
  ): Built {
    const clock = this.#clock
    const known = this.#cache.get(id)
    if (known?.revision === revision) return known
    const startMs = clock.monotonicMs()
    if (known?.keptUntilMs && startMs < known.keptUntilMs) return known
    const keep = (built: Built): Built => {
      this.#cache.set(id, {
        ...built,
        revision,
        keptUntilMs: keptUntilMs(startMs, clock.monotonicMs()),
      })
      return built
    }
    let building = this.#building.get(id)
    if (!building) {
      const built = stepwise(clock, build())
      if (!(built instanceof Promise)) return keep(built)
      building = built.then(keep).finally(() => this.#building.delete(id))
      this.#building.set(id, building)
    }
    throw new StillBuilding(building)
  }

  *#ofAll(wanted: AskedService, asking: QueryContext): Steps<Built> {
    const all = yield* instancesOf(wanted, asking.operations)
    const local: ShownInstance[] = []
    for (const one of all) {
      if (hasLoopback(one)) local.push(one)
      yield 1
    }
    if (local.length > 0) return { records: undefined, local }
    return { records: yield* serviceRecords(all, this.#selectionOf(wanted, asking)) }
  }

  *#ofCaller(wanted: AskedService, asking: QueryContext): Steps<Built> {
    const all = yield* instancesOf(wanted, asking.operations)
    return { records: yield* serviceRecords(all, this.#selectionOf(wanted, asking)) }
  }

  #selectionOf({ selector, zone }: AskedService, { operations, domain }: QueryContext): Selection {
    return {
      selector,
      zone,
      domain,
      ownZone: preferredZoneOf(operations),
      endpointOf: this.#endpointOf,
      offered: (instance) => offeredTo(operations, instance),
    }
  }
}

function keptUntilMs(startMs: number, endMs: number): number | undefined {
  const tookMs = endMs - startMs
  if (tookMs <= SLOW_BUILD_MS) return undefined
  const keepMs = Math.min(KEEP_PER_BUILD * tookMs, KEEP_MAX_MS)
  return startMs + Math.max(keepMs, KEEP_PER_BUILD_MIN * tookMs)
}

/**
 * Sorts services by how closely they match the query. Names that differ only in case come before
 * names with other punctuation.
 */
function closestFirst(keys: ServiceKey[], asked: ServiceKey): ServiceKey[] {
  const distanceOf = ({ env, service }: ServiceKey): number =>
    2 * Number(env !== asked.env) + Number(service.toLowerCase() !== asked.service)
  return keys.length > 1 ? keys.sort((a, b) => distanceOf(a) - distanceOf(b)) : keys
}

/** Whether the service or an alias is spelled as in the query, and not with `-` or `_` for a dot. */
function hasSameDots({ key, aliased, name }: AskedService, { instances }: Operations): boolean {
  if (key?.service.toLowerCase() === name) return true
  for (const one of aliased) {
    for (const { record } of instances.snapshot(one).instances) {
      const aliases = aliasesOf(one.service, record.content.foreign)
      if (aliases.some((alias) => alias.toLowerCase() === name)) return true
    }
  }
  return false
}

function* instancesOf(
  { key, aliased, name, zone, site }: AskedService,
  { instances }: Operations,
): Steps<ShownInstance[]> {
  const unnamed: SiteScope | undefined = zone === undefined ? 'chosen' : undefined
  const scope = site === undefined ? unnamed : { site }
  const found: ShownInstance[] = []
  for (const [at, service] of [key, ...aliased].entries()) {
    for (const one of service ? instances.snapshot(service, scope).instances : []) {
      if (at === 0 || hasAlias(one, name)) found.push(fixedInstance(one))
      yield 1
    }
  }
  return found
}

function offeredTo(
  { locations, caller }: Operations,
  { id, record }: ShownInstance,
): readonly string[] {
  return locations.offered({ id, facts: record.content }, caller.address)
}

function hasLoopback({ record }: ShownInstance): boolean {
  return record.content.addresses.some(isLoopbackAddress)
}

/**
 * Returns the zone whose instances come first, if any. On a node that knows sites there is none,
 * since the node's zone is only the name of its site. The pods of that site declare other zones,
 * and must not count as more distant than its machines.
 */
function preferredZoneOf(operations: Operations): string | undefined {
  return knowsSites(operations) ? undefined : operations.instances.place.zone
}
