/**
 * The lists that clients have asked for. A list is brought up to date when it is read.
 *
 * @module
 */

import { isLoopbackAddress, RESERVED_PREFIX } from '@rollcall/protocol'
import type { Clock } from '@rollcall/runtime'
import { LRUCache } from 'lru-cache'
import {
  toReadSome,
  type Instances,
  type Operations,
  type ShownInstance,
} from '../../operations/index.ts'
import type { Need } from '../../security/index.ts'
import { AnyCase } from '../shared/any-case.ts'
import { OfferedAddresses } from '../shared/offered-addresses.ts'
import { ListForm, type Selection } from './list-forms.ts'
import { List, type Source, type Sources } from './list.ts'
import { Listed } from './listed.ts'
import { ServiceChanges } from './service-changes.ts'

const CACHE_MAX_BYTES = 256 * 1_024 * 1_024
const SLOW_UPDATE_MS = 5
const REST_PER_UPDATE = 10
export const REST_MAX_MS = 1_000

export interface Wanted {
  readonly operations: Operations
  readonly selection: Selection
  /** The stored name, for a list of one service. */
  readonly service: string | undefined
}

export class Lists implements Disposable {
  readonly changes: ServiceChanges
  readonly #clock: Clock
  readonly #anyCase: AnyCase
  readonly #offered: OfferedAddresses
  readonly #listed = new WeakMap<ShownInstance, Listed>()
  readonly #lists = new LRUCache<string, List>({ maxSize: CACHE_MAX_BYTES })

  /** `all` has every right. It serves only to notice changes, and to find spellings and machines. */
  constructor(all: Instances, clock: Clock) {
    this.changes = new ServiceChanges(all, clock)
    this.#clock = clock
    this.#anyCase = new AnyCase(all)
    this.#offered = new OfferedAddresses({ instances: all, clock })
  }

  /** Throws `forbidden`, `unauthenticated`, `invalid_argument` and `limit_exceeded`. */
  get(wanted: Wanted): List {
    const { caller } = wanted.operations
    const id = idOf(wanted)
    const list = this.#current(id, wanted)
    if (list.local.length === 0) return list
    // All callers that are offered the same addresses share a list.
    const omitted = list.local.flatMap((one) => {
      const isOffered = this.#offered.of(one, caller.address) === one.record.content.addresses
      return isOffered ? [] : `${one.service.name} ${one.zone} ${one.id}`
    })
    if (omitted.length === 0) return list
    return this.#current(id + omitted.join(), wanted, (one) =>
      this.#offered.of(one, caller.address),
    )
  }

  /** Returns how long a blocking query should wait before it reads, so that watchers of a long list cannot keep the node busy. */
  restMsOf(wanted: Wanted): number {
    const list = this.#lists.peek(idOf(wanted))
    if (!list || list.count === this.changes.count) return 0
    return Math.max(0, Math.ceil(list.restsUntilMs - this.#clock.monotonicMs()))
  }

  [Symbol.dispose](): void {
    this.changes[Symbol.dispose]()
    this.#anyCase[Symbol.dispose]()
  }

  #current(id: string, wanted: Wanted, offered?: Offered): List {
    const { count } = this.changes
    const known = this.#lists.get(id)
    if (known?.count === count) return known
    const { operations, selection } = wanted
    // A copy, since a slice of the URL would keep the URL in memory, and with it a token.
    const list =
      known ?? new List(new ListForm(structuredClone(selection), operations.instances.place.zone))
    const { bytes } = list
    const startMs = this.#clock.monotonicMs()
    list.update(
      this.#toRead(list, wanted),
      this.#sourcesOf(operations, offered),
      this.#clock.wallMs(),
    )
    list.count = count
    const endMs = this.#clock.monotonicMs()
    if (endMs - startMs > SLOW_UPDATE_MS) {
      list.restsUntilMs = endMs + Math.min(REST_PER_UPDATE * (endMs - startMs), REST_MAX_MS)
    }
    if (known && list.bytes === bytes) return list
    // The cache keeps the old size of a value that is set again.
    this.#lists.delete(id)
    this.#lists.set(id, list, { size: list.bytes + 4 * id.length })
    return list
  }

  /** Returns the services that may have changed. A new list makes a call that needs its right. */
  #toRead(list: List, { operations, service }: Wanted): Iterable<string> {
    const { instances } = operations
    const { env } = instances.place
    if (service !== undefined) {
      // Services of other protocols are stored in lower case.
      if (list.count === undefined && !mayRead(operations, service.toLowerCase())) {
        instances.revisionOf({ env, service })
      }
      return [...list.services, ...this.#anyCase.spellingsOf(service)]
    }
    const changed = list.count === undefined ? undefined : this.changes.since(list.count)
    if (changed) return changed
    operations.demand('instances.serviceKeys', [toList(operations)])
    const keys = [...instances.serviceKeys()].filter((key) => key.env === env)
    return [...list.services, ...keys.map((key) => key.service)]
  }

  #sourcesOf(operations: Operations, offered: Offered | undefined): Sources {
    const { instances } = operations
    const { env } = instances.place
    return {
      revisionOf: (service) =>
        !service.startsWith(RESERVED_PREFIX) && mayRead(operations, service)
          ? instances.revisionOf({ env, service })
          : undefined,
      read: (service) => this.#sourceOf(instances.snapshot({ env, service }).instances, offered),
    }
  }

  #sourceOf(instances: Iterable<ShownInstance>, offered: Offered | undefined): Source {
    const [listed, local]: [Listed[], ShownInstance[]] = [[], []]
    for (const instance of instances) {
      const { addresses, foreign } = instance.record.content
      // Consul returns the address of its own registrations to everybody.
      const isLocal = !foreign.startsWith('consul ') && addresses.some(isLoopbackAddress)
      if (isLocal) local.push(instance)
      const own = isLocal && offered ? offered(instance) : addresses
      if (own === addresses) listed.push(this.#shared(instance))
      else if (own.length > 0) listed.push(new Listed(instance, own))
    }
    return { listed, local }
  }

  #shared(instance: ShownInstance): Listed {
    const known = this.#listed.get(instance)
    if (known?.revision === instance.revision) return known
    const listed = new Listed(instance, instance.record.content.addresses)
    this.#listed.set(instance, listed)
    return listed
  }
}

type Offered = (instance: ShownInstance) => readonly string[]

function idOf({ operations, selection }: Wanted): string {
  return operations.caller.rights.digest + JSON.stringify(selection)
}

/** The right that a list of all services needs. */
export function toList({ instances }: Operations): Need {
  return { ...toReadSome('services'), env: instances.place.env }
}

/** Asking first keeps services that a list omits out of the audit log. */
function mayRead({ caller, instances }: Operations, name: string): boolean {
  return caller.rights.allows({ area: 'services', may: 'read', name, env: instances.place.env })
}
