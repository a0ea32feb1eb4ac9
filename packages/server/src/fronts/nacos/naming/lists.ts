/**
 * Lists the instances of a service in the HTTP and gRPC formats, encoded once per change.
 *
 * A client ignores a list whose `lastRefTime` is not later than that of its own copy. As in Nacos,
 * `lastRefTime` is the time of the answer. It comes from the cluster's leading clock, so it does
 * not decrease when the client moves to another node, and each change adds at least 1.
 *
 * @module
 */

import { isLoopback, withNacosGroup } from '@rollcall/protocol'
import { andThen, type Later, type Steps } from '@rollcall/runtime'
import { hostAndPortOf, type Operations, type ServiceSnapshot } from '../../../operations/index.ts'
import type { SizedValue } from '../../shared/answers/answer-cache.ts'
import { JSON_HEADERS } from '../../shared/json-type.ts'
import { LongText } from '../../shared/answers/long-text.ts'
import { Piece } from '../../shared/answers/pieces.ts'
import { BufferedBody, ServiceBodies } from '../../shared/answers/service-bodies.ts'
import { SharedBody, type Slot } from '../../shared/answers/shared-body.ts'
import type { NodeParts } from '../../shared/front.ts'
import { type NacosService } from '../names.ts'
import { textIn } from '../values.ts'
import { hostOf, type Offer } from './host.ts'

export interface InstanceListQuery {
  readonly service: NacosService
  /** The clusters to list, separated by commas; empty for all. See `clustersIn`. */
  readonly clusters: string
  readonly healthyOnly: boolean
  /**
   * The `grpc` form is only the `serviceInfo` field; the other forms are whole answers. Only the
   * `admin` form includes disabled instances.
   */
  readonly form: 'grpc' | 'v1' | 'v2' | 'v3' | 'admin'
  /**
   * Whether the list is for a subscriber. A subscriber does not ask again, so its lists always
   * carry the current time.
   */
  readonly isSubscribed?: boolean
}

/** An encoded list of instances. Callers that get the same bytes get the same object. */
export interface NacosList extends SizedValue {
  /** `content` is the JSON before `lastRefTime`, and `end` is the rest. */
  readonly content: Buffer
  readonly end: string
  /**
   * `content` and `end` as an HTTP body. The time changes every second, but the content is
   * compressed only once.
   */
  readonly body: SharedBody
  readonly revision: number
  readonly lastRefTime: number
  /** Whether the service has loopback addresses, so that callers at other addresses may get other lists. */
  readonly isPerCaller: boolean
  /** Whether the clusters have any instance, even one that the list omits. */
  readonly hasInstances: boolean
}

/** The JSON of a list before its `lastRefTime`. */
interface Body extends BufferedBody {
  readonly revision: number
  readonly isPerCaller: boolean
  readonly hasInstances: boolean
}

const CLUSTERS_MAX_LENGTH = 1_024
/** The interval at which clients are told to poll. HTTP clients get no pushes. */
const CACHE_MS = { grpc: 10_000, http: 3_000 }
/**
 * How long queries get the same `lastRefTime` for an unchanged list. A client that ignores the list
 * for that reason gets a later time at its next poll.
 */
const KEPT_MS = 1_000
const HEAD = { status: 200, headers: JSON_HEADERS }
const RESULT = '{"code":0,"message":"success","data":'

/** Reads a comma-separated list of clusters. Throws `invalid_argument`. */
export function clustersIn(sent: unknown): string {
  return textIn('clusters', sent, CLUSTERS_MAX_LENGTH)
}

export type ListsOptions = Pick<NodeParts, 'answers' | 'clock'>

export class NacosLists {
  readonly #bodies: ServiceBodies
  readonly #options: ListsOptions
  readonly #ids = new WeakMap<InstanceListQuery, string>()

  constructor(options: ListsOptions) {
    this.#options = options
    this.#bodies = new ServiceBodies(options.answers)
  }

  /** Returns the current list. Throws `forbidden`, `unauthenticated`, `invalid_argument`. */
  get(operations: Operations, query: InstanceListQuery): Later<NacosList> {
    const id = this.#idOf(query)
    return andThen(this.#current(operations, query, { id, offer: allAddresses }), (list) => {
      if (!list.isPerCaller) return list
      const own = { id: `${id} ${operations.caller.address}`, offer: offerTo(operations) }
      return this.#current(operations, query, own)
    })
  }

  #idOf(query: InstanceListQuery): string {
    let id = this.#ids.get(query)
    if (id === undefined) {
      const { service, clusters, healthyOnly, form } = query
      const parts = [service.key.env, withNacosGroup(service), clustersIn(clusters), healthyOnly]
      this.#ids.set(query, (id = `nacos ${form} ${JSON.stringify(parts)}`))
    }
    return id
  }

  #current(
    { instances }: Operations,
    query: InstanceListQuery,
    { id, offer }: { readonly id: string; readonly offer: Offer },
  ): Later<NacosList> {
    const { key } = query.service
    const { answers, clock } = this.#options
    const keptMs = query.isSubscribed === true ? 0 : KEPT_MS
    const isCurrent = (last: NacosList | undefined, revision: number): last is NacosList =>
      last?.revision === revision && instances.leadingMs - last.lastRefTime <= keptMs
    const known = answers.last(id) as NacosList | undefined
    if (isCurrent(known, instances.revisionOf(key) ?? 0)) return known
    const form = {
      id,
      // An operator must see the instances of this site, even while clients get those of another.
      scope: query.form === 'admin' ? ('own-and-chosen' as const) : ('chosen' as const),
      encode: (snapshot: ServiceSnapshot, slot: Slot) => encode(snapshot, slot, { query, offer }),
    }
    return andThen(this.#bodies.inForm(instances, key, form), (encoded) => {
      const { json: content, pieces, revision, isPerCaller, hasInstances } = encoded
      const last = answers.last(id) as NacosList | undefined
      const lastRefTime = Math.max(instances.leadingMs, (last?.lastRefTime ?? 0) + 1)
      if (isCurrent(last, revision)) return last
      const end = endOf(query, lastRefTime)
      const body = new SharedBody({ clock }, HEAD, [...pieces, new Piece(end)])
      // Count the content twice: the answer may also exist joined with its head, or as a gRPC
      // message.
      const heldBytes = 2 * content.length
      const list = {
        content,
        end,
        body,
        revision,
        lastRefTime,
        isPerCaller,
        hasInstances,
        heldBytes,
      }
      answers.keep(id, list)
      return list
    })
  }
}

/** Offers the addresses that the caller can reach. */
export function offerTo({ locations, caller }: Operations): Offer {
  return ({ id, record }) => locations.offered({ id, facts: record.content }, caller.address)
}

const allAddresses: Offer = ({ record }) => record.content.addresses

function* encode(
  snapshot: ServiceSnapshot,
  slot: Slot,
  { query, offer }: { readonly query: InstanceListQuery; readonly offer: Offer },
): Steps<Body> {
  const { service, clusters, healthyOnly, form } = query
  const wanted = clusters === '' ? undefined : new Set(clusters.split(','))
  const text = new LongText().add(startOf(query, snapshot))
  let isPerCaller = false
  let hasInstances = false
  const noting: Offer = (instance) => {
    isPerCaller ||= isLoopback(hostAndPortOf(allAddresses(instance))?.host ?? '')
    return offer(instance)
  }
  for (const instance of snapshot.instances) {
    const host = hostOf(service, instance, noting)
    if (host && wanted?.has(host.clusterName) !== false) {
      hasInstances = true
      const isListed = (host.enabled || form === 'admin') && (host.healthy || !healthyOnly)
      if (isListed) text.addItem(JSON.stringify(host))
    }
    yield 1
  }
  const { revision } = snapshot
  return Object.assign(new BufferedBody(slot, JSON_HEADERS, text.bytes()), {
    revision,
    isPerCaller,
    hasInstances,
  })
}

function startOf(
  { service, clusters, form }: InstanceListQuery,
  snapshot: ServiceSnapshot,
): string {
  if (form === 'v3' || form === 'admin') return `${RESULT}[`
  const fields = JSON.stringify({
    name: form === 'grpc' ? service.name : withNacosGroup(service),
    groupName: service.group,
    clusters,
    cacheMillis: form === 'grpc' ? CACHE_MS.grpc : CACHE_MS.http,
    checksum: '',
    allIPs: false,
    reachProtectionThreshold: snapshot.protected !== null,
    valid: true,
  })
  return `${form === 'v2' ? RESULT : ''}${fields.slice(0, -1)},"hosts":[`
}

function endOf({ form }: InstanceListQuery, lastRefTime: number): string {
  if (form === 'v3' || form === 'admin') return ']}'
  return `],"lastRefTime":${lastRefTime}}${form === 'v2' ? '}' : ''}`
}
