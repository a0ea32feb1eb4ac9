/**
 * Encodes apps for the cache of bodies.
 *
 * `renew_timestamp` is the time of the last renewal before the encoding, since a renewal does not
 * count as a change.
 *
 * @module
 */

import { DISCOVERY_SERVICE } from '@rollcall/protocol'
import type {
  Instances,
  ServiceKey,
  ServiceSnapshot,
  ShownInstance,
} from '../../operations/index.ts'
import { nameAsJson } from '../shared/foreign-names.ts'
import { encoded, type Encoded, type ServiceBodies } from '../shared/service-bodies.ts'
import { envelope } from './answers.ts'
import { OK } from './codes.ts'
import { encodeInstance, statusOf, type ShownAs } from './instances.ts'
import type { LatestTimes } from './latest-times.ts'
import type { TrafficPlans } from './traffic-plans.ts'

/** The length of the envelope before its data. */
const DATA_AT = envelope(OK, '').length - 1

export interface AppQuery extends ServiceKey {
  /** Default: all zones. */
  readonly zone?: string | undefined
  /** The requested statuses as bits. */
  readonly status: number
  /** Whether `instances` is one list, as some clients expect, instead of a list for each zone. */
  readonly isFlat?: boolean
}

/** The answer to a read of one app. */
export interface AppBody extends Encoded {
  /** Identifies the body. */
  readonly serial: number
  readonly app: string
  /** Whether the requested zones have instances of any status. */
  readonly exists: boolean
  /** Whether no instance has a requested status. */
  readonly isEmpty: boolean
  readonly latest: bigint
}

export interface AppBodiesOptions {
  readonly bodies: ServiceBodies
  readonly plans: TrafficPlans
  readonly latestTimes: LatestTimes
}

export class AppBodies {
  readonly #options: AppBodiesOptions
  #serial = 0

  constructor(options: AppBodiesOptions) {
    this.#options = options
  }

  /** Returns the current state of the app, from the cache if it has not changed. */
  get(instances: Instances, query: AppQuery): AppBody {
    const { bodies, latestTimes } = this.#options
    const { env, zone = '', status, isFlat = false } = query
    return bodies.inForm(instances, sourceOf(instances, query), {
      id: `bilibili ${env} ${zone} ${status} ${isFlat} ${latestTimes.version}`,
      encode: (snapshot) => this.#encode(instances, query, snapshot),
    })
  }

  /** Returns an answer with several apps. `wrap` receives their JSON by name; `id` identifies what it adds. */
  join(id: string, apps: readonly AppBody[], wrap: (byApp: string) => string): Encoded {
    const serials = apps.map(({ serial }) => serial).join(',')
    return this.#options.bodies.joined(`bilibili ${serials} ${id}`, () => {
      const parts = apps.map(
        ({ app, json }) => `${nameAsJson(app)}:${json.toString('utf8', DATA_AT, json.length - 1)}`,
      )
      return wrap(`{${parts.join(',')}}`)
    })
  }

  #encode(instances: Instances, query: AppQuery, snapshot: ServiceSnapshot): AppBody {
    const latest = this.#options.latestTimes.of(query, snapshot)
    const plan = this.#options.plans.get(query)
    const zones = encodeZones(instances, placed(query, snapshot), { status: query.status, latest })
    const all = [...zones.values()].flat()
    const byZone = `{${[...zones].map(([zone, of]) => `${nameAsJson(zone)}:[${of.join(',')}]`).join(',')}}`
    const parts = query.isFlat
      ? [`"instances":[${all.join(',')}]`, `"zone_instances":${byZone}`]
      : [`"instances":${byZone}`]
    if (plan !== undefined) parts.push(`"scheduler":${plan}`)
    parts.push(`"latest_timestamp":${latest}`)
    this.#serial += 1
    return {
      serial: this.#serial,
      // A copy, since a slice of the URL of a poll would keep all of that URL in the cache.
      app: Buffer.from(query.service).toString(),
      exists: zones.size > 0,
      isEmpty: all.length === 0,
      latest,
      ...encoded(envelope(OK, `{${parts.join(',')}}`)),
    }
  }
}

/** Returns the service behind an app. Clients look for the registry in their env, not in that of the node. */
export function sourceOf(instances: Instances, key: ServiceKey): ServiceKey {
  return key.service === DISCOVERY_SERVICE
    ? { env: instances.place.env, service: key.service }
    : key
}

/** Returns a list for every zone with instances, even if none has a requested status. */
function encodeZones(
  instances: Instances,
  placed: readonly Placed[],
  { status, latest }: { readonly status: number; readonly latest: bigint },
): Map<string, string[]> {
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
