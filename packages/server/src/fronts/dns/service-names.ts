/**
 * The names of services.
 *
 * @module
 */

import { isLoopbackAddress } from '@rollcall/protocol'
import type { Clock } from '@rollcall/runtime'
import type { Instances, Operations, ServiceKey, ShownInstance } from '../../operations/index.ts'
import { OfferedAddresses } from '../shared/offered-addresses.ts'
import { createEndpoints, type EndpointOf } from './endpoints.ts'
import { fold, readingsOf, type Name } from './names.ts'
import { createRecordCache } from './record-cache.ts'
import { NO_RECORDS, type RecordSet } from './records.ts'
import { serviceRecords, UNUSABLE } from './service-records.ts'
import { Spellings, unlessRefused } from './spellings.ts'

/** The plane does not report when it forgets a service, so the index starts over after it has doubled. */
const INDEX_SLACK = 1_000
/** Records that took longer to build are kept for a multiple of that time, however often their service changes. */
const SLOW_BUILD_MS = 10
const KEEP_PER_BUILD = 10
const KEEP_MAX_MS = 1_000

export interface Asking {
  readonly operations: Operations
  readonly domain: string
}

interface Wanted {
  readonly key: ServiceKey
  readonly selector: string | undefined
  readonly zone: string | undefined
}

interface Index {
  /** By the folded env. */
  readonly envs: Map<string, Spellings<ServiceKey>>
  readonly keys: Set<string>
  sizeMax: number
}

export class ServiceNames implements Disposable {
  readonly #all: Instances
  readonly #endpointOf: EndpointOf
  readonly #clock: Clock
  readonly #offered: OfferedAddresses
  readonly #cache = createRecordCache()
  readonly #unsubscribe: () => void
  #index: Index | undefined

  /** `all` has every right, and serves only to find spellings and machines. */
  constructor(all: Instances, { ttl, clock }: { readonly ttl: number; readonly clock: Clock }) {
    this.#clock = clock
    this.#offered = new OfferedAddresses({ instances: all, clock })
    this.#all = all
    this.#endpointOf = createEndpoints(ttl)
    this.#unsubscribe = all.subscribeAll((key) => {
      if (!this.#index) return
      add(this.#index, key)
      if (this.#index.keys.size > this.#index.sizeMax) this.#index = undefined
    })
  }

  [Symbol.dispose](): void {
    this.#unsubscribe()
  }

  /** Returns undefined if the name does not exist for the caller. */
  find({ head, env, zone }: Name, asking: Asking): RecordSet | undefined {
    if (head.length === 0 || (head.length === 1 && head[0]?.startsWith('_'))) return NO_RECORDS
    this.#index ??= indexOf(this.#all.serviceKeys())
    const spellings = this.#index.envs.get(fold(env ?? this.#all.place.env))
    if (!spellings) return undefined
    const exists = (key: ServiceKey): boolean =>
      this.#read({ key, selector: undefined, zone }, asking) !== undefined
    let isAbove = false
    for (const { service, selector } of readingsOf(head)) {
      const keys = spellings.find(service)
      // A tag that one service lacks must not lead to another one with a similar name.
      const key = keys.length > 1 ? keys.find(exists) : keys[0]
      const records = key && this.#read({ key, selector, zone }, asking)
      if (records && records !== UNUSABLE) return records
      const isWhole = selector === undefined || head.at(-1)?.startsWith('_') === true
      isAbove ||= isWhole && spellings.hasBelow(service, exists)
      if (records) break
    }
    return isAbove ? NO_RECORDS : undefined
  }

  #read(wanted: Wanted, asking: Asking): RecordSet | undefined {
    const { key, selector, zone } = wanted
    const { instances, caller } = asking.operations
    const revision = unlessRefused(() => instances.revisionOf(key))
    // Revision 0: no instance has ever been visible.
    if (revision === undefined || revision === 0) return undefined
    const id = JSON.stringify([key.env, key.service, asking.domain, selector, zone])
    const shared = this.#cache.get(id)
    if (shared?.revision === revision && !shared.local) return shared.records
    if (shared?.keptUntilMs && this.#clock.monotonicMs() < shared.keptUntilMs) return shared.records
    const local =
      shared?.revision === revision
        ? (shared.local ?? [])
        : [...instances.snapshot(key).instances].filter(hasLoopback)
    if (local.length === 0) return this.#encode({ ...wanted, id, revision }, asking)
    if (shared?.local !== local) this.#cache.set(id, { revision, records: undefined, local })
    // All callers that are offered the same addresses share their records.
    const ownId = id + local.map((one) => this.#offered.of(one, caller.address).length).join()
    const own = this.#cache.get(ownId)
    if (own?.revision === revision) return own.records
    return this.#encode({ ...wanted, id: ownId, revision }, asking)
  }

  #encode(
    {
      key,
      selector,
      zone,
      id,
      revision,
    }: Wanted & { readonly id: string; readonly revision: number },
    { operations: { instances, caller }, domain }: Asking,
  ): RecordSet | undefined {
    const startMs = this.#clock.monotonicMs()
    const records = serviceRecords(instances.snapshot(key).instances, {
      selector,
      zone,
      domain,
      ownZone: instances.place.zone,
      endpointOf: this.#endpointOf,
      offered: (instance) => this.#offered.of(instance, caller.address),
    })
    const tookMs = this.#clock.monotonicMs() - startMs
    const keptUntilMs =
      tookMs > SLOW_BUILD_MS ? startMs + Math.min(KEEP_PER_BUILD * tookMs, KEEP_MAX_MS) : undefined
    this.#cache.set(id, { revision, records, keptUntilMs })
    return records
  }
}

function hasLoopback({ record }: ShownInstance): boolean {
  return record.content.addresses.some(isLoopbackAddress)
}

function indexOf(keys: Iterable<ServiceKey>): Index {
  const index: Index = { envs: new Map(), keys: new Set(), sizeMax: 0 }
  for (const key of keys) add(index, key)
  index.sizeMax = 2 * index.keys.size + INDEX_SLACK
  return index
}

function add({ envs, keys }: Index, key: ServiceKey): void {
  const text = `${key.env} ${key.service}`
  if (keys.has(text)) return
  keys.add(text)
  const spellings = envs.get(fold(key.env)) ?? new Spellings<ServiceKey>()
  envs.set(fold(key.env), spellings)
  spellings.add(key.service, key)
}
