/**
 * The bodies of apps, encoded once per change and shared by all readers.
 *
 * `renew_timestamp` is the time of the last renewal before the encoding, since a renewal does not
 * count as a change.
 *
 * @module
 */

import { DISCOVERY_SERVICE } from '@rollcall/protocol'
import { LRUCache } from 'lru-cache'
import type {
  Instances,
  ServiceKey,
  ServiceSnapshot,
  ShownInstance,
} from '../../operations/index.ts'
import { cacheWeight } from '../shared/cache-weight.ts'
import { encodeInstance, statusOf, type ShownAs } from './instances.ts'
import type { LatestTimes } from './latest-times.ts'
import type { TrafficPlans } from './traffic-plans.ts'

const CACHE_MAX_BYTES = 64 * 1_024 * 1_024

export interface AppQuery extends ServiceKey {
  /** Default: all zones. */
  readonly zone?: string | undefined
  /** The requested statuses as bits. */
  readonly status: number
  /** Whether `instances` is one list, as some clients expect, instead of a list for each zone. */
  readonly isFlat?: boolean
}

export interface AppBody {
  /** Identifies the body. */
  readonly serial: number
  readonly app: string
  /** Whether the requested zones have instances of any status. */
  readonly exists: boolean
  /** Whether no instance has a requested status. */
  readonly isEmpty: boolean
  readonly latest: bigint
  readonly json: string
}

interface Cached {
  readonly token: string
  readonly plan: string | undefined
  readonly body: AppBody
}

export interface AppBodiesOptions {
  readonly instances: Instances
  readonly plans: TrafficPlans
  readonly latestTimes: LatestTimes
}

export class AppBodies {
  readonly #options: AppBodiesOptions
  readonly #cache = new LRUCache<string, Cached>({
    maxSize: CACHE_MAX_BYTES,
    sizeCalculation: ({ body }, key) => cacheWeight(key, body.json.length),
  })
  #serial = 0

  constructor(options: AppBodiesOptions) {
    this.#options = options
  }

  /** Returns the current state of the app, from the cache if it has not changed. */
  get(query: AppQuery): AppBody {
    const { instances, plans, latestTimes } = this.#options
    const { env, service, zone = '', status, isFlat = false } = query
    const snapshot = instances.snapshot(this.sourceOf(query))
    const latest = latestTimes.of(query, snapshot)
    const plan = plans.get(query)
    const text = `${env} ${service} ${zone} ${status} ${isFlat}`
    const cached = this.#cache.get(text)
    const { token } = snapshot
    if (cached?.token === token && cached.plan === plan && cached.body.latest === latest) {
      return cached.body
    }
    const body = this.#encode(query, snapshot, { latest, plan })
    if (snapshot.known) this.#cache.set(text, { token, plan, body })
    return body
  }

  /** Returns the service behind an app. Clients look for the registry in their env, not in that of the node. */
  sourceOf({ env, service }: ServiceKey): ServiceKey {
    const isRegistry = service === DISCOVERY_SERVICE
    return { env: isRegistry ? this.#options.instances.place.env : env, service }
  }

  #encode(
    query: AppQuery,
    snapshot: ServiceSnapshot,
    { latest, plan }: { readonly latest: bigint; readonly plan: string | undefined },
  ): AppBody {
    const zones = this.#encodeZones(query, placed(query, snapshot), latest)
    const all = [...zones.values()].flat()
    const byZone = `{${[...zones].map(([zone, of]) => `${JSON.stringify(zone)}:[${of.join(',')}]`).join(',')}}`
    const parts = query.isFlat
      ? [`"instances":[${all.join(',')}]`, `"zone_instances":${byZone}`]
      : [`"instances":${byZone}`]
    if (plan !== undefined) parts.push(`"scheduler":${plan}`)
    parts.push(`"latest_timestamp":${latest}`)
    this.#serial += 1
    return {
      serial: this.#serial,
      app: query.service,
      exists: zones.size > 0,
      isEmpty: all.length === 0,
      latest,
      json: `{${parts.join(',')}}`,
    }
  }

  /** Returns a list for every zone with instances, even if none has a requested status. */
  #encodeZones({ status }: AppQuery, placed: readonly Placed[], latest: bigint) {
    const { instances } = this.#options
    const zones = new Map<string, string[]>()
    for (const { shown, as } of placed) {
      const zone = as.zone ?? shown.zone
      const list = zones.get(zone) ?? []
      zones.set(zone, list)
      if ((statusOf(shown) & status) === 0) continue
      const { env, name } = shown.service
      const ref = { env, service: name, zone: shown.zone, id: shown.id }
      const { lastRenewedAtMs } = instances.instance(ref)
      list.push(encodeInstance(shown, { latest, renewedAtMs: lastRenewedAtMs }, as))
    }
    return zones
  }
}

interface Placed {
  readonly shown: ShownInstance
  readonly as: ShownAs
}

/** Returns the instances in the requested zones. For the registry itself, a zone without a node gets the nodes of this zone. */
function placed({ env, service, zone }: AppQuery, { instances, own }: ServiceSnapshot): Placed[] {
  const all = [...instances]
  const there = zone === undefined ? all : all.filter((shown) => shown.zone === zone)
  if (service !== DISCOVERY_SERVICE) return there.map((shown) => ({ shown, as: {} }))
  const as = there.length > 0 ? { env } : { env, zone }
  return (there.length > 0 ? there : [...own]).map((shown) => ({ shown, as }))
}
