/**
 * The lists that clients have asked for. A list is brought up to date when it is read.
 *
 * @module
 */

import { CONSUL_NODE_SERVICE, isLoopbackAddress, RESERVED_PREFIX } from '@rollcall/protocol'
import type { Clock } from '@rollcall/runtime'
import { LRUCache } from 'lru-cache'
import {
  hasAlias,
  inCapitals,
  toReadSome,
  type Operations,
  type ServiceKey,
  type ShownInstance,
} from '../../operations/index.ts'
import type { Need } from '../../security/index.ts'
import { ListForm, type Selection } from './list-forms.ts'
import { List, type Source, type Sources } from './list.ts'
import { Listed } from './listed.ts'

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

export class Lists {
  readonly #clock: Clock
  readonly #listed = new WeakMap<ShownInstance, Listed>()
  readonly #lists = new LRUCache<string, List>({ maxSize: CACHE_MAX_BYTES })

  constructor(clock: Clock) {
    this.#clock = clock
  }

  /** Throws `forbidden`, `unauthenticated`, `invalid_argument` and `limit_exceeded`. */
  get(wanted: Wanted): List {
    const id = idOf(wanted)
    const list = this.#current(id, wanted)
    if (list.local.length === 0) return list
    const { caller, locations } = wanted.operations
    const offered: Offered = ({ id: stored, record }) =>
      locations.offered({ id: stored, facts: record.content }, caller.address)
    // All callers that are offered the same addresses share a list.
    const omitted = list.local.flatMap((one) => {
      const isOffered = offered(one) === one.record.content.addresses
      return isOffered ? [] : `${one.service.name} ${one.zone} ${one.id}`
    })
    if (omitted.length === 0) return list
    return this.#current(id + omitted.join(), wanted, offered)
  }

  /** Returns how long a blocking query should wait before it reads, so that watchers of a long list cannot keep the node busy. */
  restMsOf(wanted: Wanted): number {
    const list = this.#lists.peek(idOf(wanted))
    if (!list || list.revision === wanted.operations.instances.revision) return 0
    return Math.max(0, Math.ceil(list.restsUntilMs - this.#clock.monotonicMs()))
  }

  #current(id: string, wanted: Wanted, offered?: Offered): List {
    const { operations, selection } = wanted
    const { revision, place } = operations.instances
    const known = this.#lists.get(id)
    if (known?.revision === revision) return known
    // A copy, since a slice of the URL would keep the URL in memory, and with it a token.
    const list = known ?? new List(new ListForm(structuredClone(selection), place.zone))
    const { bytes } = list
    const startMs = this.#clock.monotonicMs()
    list.update(this.#toRead(list, wanted), this.#sourcesOf(wanted, offered), this.#clock.wallMs())
    list.revision = revision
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
    const namesOf = (keys: Iterable<ServiceKey>): string[] =>
      [...keys].filter((key) => key.env === env).map((key) => key.service)
    if (service !== undefined) {
      // Services of other protocols are stored in lower case.
      if (
        list.revision === undefined &&
        instances.readable(env)?.(service.toLowerCase()) === false
      ) {
        instances.revisionOf({ env, service })
      }
      const { names } = instances
      const found = [...names.inAnyCase({ env, service }), ...names.withAlias({ env, service })]
      return [...list.services, ...namesOf(found)]
    }
    const changed = list.revision === undefined ? undefined : instances.changedSince(list.revision)
    if (changed) return namesOf(changed)
    operations.demand('instances.serviceKeys', [toList(operations)])
    return [...list.services, ...namesOf(instances.serviceKeys())]
  }

  #sourcesOf(
    { operations: { instances }, service: asked }: Wanted,
    offered: Offered | undefined,
  ): Sources {
    const { env } = instances.place
    return {
      revisionOf: (service) =>
        service.startsWith(RESERVED_PREFIX) && service !== CONSUL_NODE_SERVICE
          ? undefined
          : instances.revisionOf({ env, service }),
      read: (service) => {
        const all = [...instances.snapshot({ env, service }).instances]
        const isWhole = asked === undefined || inCapitals(asked) === inCapitals(service)
        return this.#sourceOf(isWhole ? all : all.filter((one) => hasAlias(one, asked)), offered)
      },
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
      else if (own.length > 0) listed.push(Listed.of(instance, own))
    }
    return { listed, local }
  }

  #shared(instance: ShownInstance): Listed {
    const known = this.#listed.get(instance)
    if (known?.revision === instance.revision) return known
    const listed = Listed.of(instance, instance.record.content.addresses)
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
