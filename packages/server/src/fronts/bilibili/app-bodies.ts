/**
 * Encodes apps (this protocol's term for services) for the body cache.
 *
 * `renew_timestamp` is the time of the last renewal before the encoding, since a renewal does not
 * count as a change.
 *
 * @module
 */

import { DISCOVERY_SERVICE } from '@rollcall/protocol'
import { awaited, ownText, stepwise, type Steps } from '@rollcall/runtime'
import type {
  Instances,
  ServiceKey,
  ServiceSnapshot,
  ShownInstance,
} from '../../operations/index.ts'
import { atOnce } from '../shared/answers/answer-cache.ts'
import { statusBitOf } from '../shared/discovery-instances.ts'
import { nameAsJson } from '../shared/requests/foreign-names.ts'
import { LongText } from '../shared/answers/long-text.ts'
import { BufferedBody } from '../shared/answers/service-bodies.ts'
import type { Slot } from '../shared/answers/shared-body.ts'
import type { FrontOptions } from '../shared/front.ts'
import { envelope, OK, OK_HEADERS } from './answers.ts'
import { encodeInstance, type ShownAs } from './instances.ts'
import type { LatestTimes } from './latest-times.ts'
import type { TrafficPlans } from './traffic-plans.ts'

/** In a time slice, an app counts as this many steps, plus about one step for each instance. */
const APP_STEPS = 8
const STEP_BYTES = 256

/** The text before and after the data of an answer. */
export type Around = readonly [before: string, after: string]

export const IN_ENVELOPE: Around = [envelope(OK, '').slice(0, -1), '}']

export interface AppQuery extends ServiceKey {
  /** The zone to list. Default: all zones. */
  readonly zone?: string | undefined
  /** The requested statuses as bits. */
  readonly status: number
  /** Whether `instances` is one list, as some clients expect, instead of a list for each zone. */
  readonly isFlat?: boolean
}

/** The answer to a read of one app. */
export interface AppBody extends BufferedBody {
  /** Identifies the body. */
  readonly serial: number
  readonly app: string
  /** Identifies the state of the app from which the body was encoded. */
  readonly state: string
  /** Whether the requested zones have instances of any status. */
  readonly exists: boolean
  /** Whether no instance has a requested status. */
  readonly isEmpty: boolean
  readonly latest: bigint
}

export interface AppBodiesOptions extends Pick<FrontOptions, 'answers' | 'bodies' | 'clock'> {
  readonly plans: TrafficPlans
  readonly latestTimes: LatestTimes
}

interface Encoding {
  readonly snapshot: ServiceSnapshot
  readonly slot: Slot
}

export class AppBodies {
  readonly #options: AppBodiesOptions
  #serial = 0

  constructor(options: AppBodiesOptions) {
    this.#options = options
  }

  /** Returns the current state of the app, from the cache if it has not changed. */
  get(instances: Instances, query: AppQuery): AppBody | Promise<AppBody> {
    const { bodies, latestTimes } = this.#options
    const { env, zone = '', status, isFlat = false } = query
    return bodies.inForm(instances, sourceOf(instances, query), {
      id: `bilibili ${env} ${zone} ${status} ${isFlat} ${latestTimes.version}`,
      encode: (snapshot, slot) => this.#encode(instances, query, { snapshot, slot }),
    })
  }

  /** Like `get`, for several apps. An app may change while later apps are being encoded. */
  getAll(instances: Instances, queries: readonly AppQuery[]): AppBody[] | Promise<AppBody[]> {
    return stepwise(this.#options.clock, this.#readAll(instances, queries))
  }

  /** Whether an app has changed since the encoding of its body began. */
  isOld(instances: Instances, env: string, { app: service, state }: AppBody): boolean {
    return state !== this.#stateOf(instances.revisionOf(sourceOf(instances, { env, service })))
  }

  /**
   * Returns an answer with the JSON of several apps by name. `id` identifies the text that `around`
   * returns.
   */
  join(
    id: string,
    apps: readonly AppBody[],
    around: () => Around,
  ): BufferedBody | Promise<BufferedBody> {
    const serials = apps.map(({ serial }) => serial).join(',')
    const make = (slot: Slot): Steps<BufferedBody> => {
      const [before, after] = around()
      const parts = apps.flatMap(({ app, json }, at) => [
        Buffer.from(`${at === 0 ? '' : ','}${nameAsJson(app)}:`),
        json.subarray(IN_ENVELOPE[0].length, -IN_ENVELOPE[1].length),
      ])
      const json = Buffer.concat([Buffer.from(`${before}{`), ...parts, Buffer.from(`}${after}`)])
      return atOnce(new BufferedBody(slot, OK_HEADERS, json))
    }
    return this.#options.answers.get({ id: `bilibili ${serials} ${id}`, version: () => 0, make })
  }

  *#readAll(instances: Instances, queries: readonly AppQuery[]): Steps<AppBody[]> {
    const bodies: AppBody[] = []
    for (const query of queries) {
      const body = yield* awaited(this.get(instances, query))
      bodies.push(body)
      yield APP_STEPS + body.json.length / STEP_BYTES
    }
    return bodies
  }

  #stateOf(revision: number = 0): string {
    return `${revision} ${this.#options.latestTimes.version}`
  }

  *#encode(instances: Instances, query: AppQuery, { snapshot, slot }: Encoding): Steps<AppBody> {
    const state = this.#stateOf(snapshot.revision)
    const latest = this.#options.latestTimes.of(query, snapshot)
    const plan = this.#options.plans.get(query)
    const zones = yield* encodeZones(instances, placed(query, snapshot), {
      zone: query.zone,
      status: query.status,
      latest,
    })
    const all = new LongText()
    const byZone = new LongText()
    for (const [zone, list] of zones) {
      if (list.hasItems && query.isFlat) all.addItem(list)
      byZone
        .addItem(`${nameAsJson(zone)}:[`)
        .add(list)
        .add(']')
    }
    const text = new LongText().add(`${IN_ENVELOPE[0]}{"instances":`)
    if (query.isFlat) text.add('[').add(all).add('],"zone_instances":')
    text.add('{').add(byZone).add('}')
    if (plan !== undefined) text.add(`,"scheduler":${plan}`)
    text.add(`,"latest_timestamp":${latest}}${IN_ENVELOPE[1]}`)
    this.#serial += 1
    return Object.assign(new BufferedBody(slot, OK_HEADERS, text.bytes()), {
      serial: this.#serial,
      app: ownText(query.service),
      state,
      exists: zones.size > 0,
      isEmpty: ![...zones.values()].some(({ hasItems }) => hasItems),
      latest,
    })
  }
}

/**
 * Returns the service behind an app. Clients look for the registry in their own env, but it is
 * registered in the node's env.
 */
export function sourceOf(instances: Instances, key: ServiceKey): ServiceKey {
  return key.service === DISCOVERY_SERVICE
    ? { env: instances.place.env, service: key.service }
    : key
}

/** Returns a list for every zone with instances, even if none has a requested status. */
function* encodeZones(
  instances: Instances,
  { all, as }: Placed,
  { zone: wanted, status, latest }: Pick<AppQuery, 'zone' | 'status'> & { readonly latest: bigint },
): Steps<Map<string, LongText>> {
  const zones = new Map<string, LongText>()
  for (const shown of all) {
    const zone = as.zone ?? shown.zone
    if (wanted === undefined || zone === wanted) {
      const list = zones.get(zone) ?? new LongText()
      zones.set(zone, list)
      if ((statusBitOf(shown) & status) !== 0) {
        const { env, name } = shown.service
        const ref = { env, service: name, zone: shown.zone, id: shown.id }
        const { lastRenewedAtMs } = instances.instance(ref)
        list.addItem(encodeInstance(shown, { latest, renewedAtMs: lastRenewedAtMs }, as))
      }
    }
    yield 1
  }
  return zones
}

interface Placed {
  readonly all: Iterable<ShownInstance>
  readonly as: ShownAs
}

/**
 * Returns the instances to show, and the env and zone to show them in. If a client asks for the
 * registry in a zone without a node, it gets the nodes of this node's zone.
 */
function placed({ env, service, zone }: AppQuery, { instances, own }: ServiceSnapshot): Placed {
  if (service !== DISCOVERY_SERVICE) return { all: instances, as: {} }
  const there = [...instances].filter((shown) => zone === undefined || shown.zone === zone)
  return there.length > 0 ? { all: there, as: { env } } : { all: own, as: { env, zone } }
}
