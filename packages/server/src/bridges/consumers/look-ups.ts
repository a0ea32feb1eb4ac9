/**
 * Records what one caller reads. Fronts report each look-up and watch, whatever its result, and
 * this module decides whether it counts.
 *
 * @module
 */

import {
  CONSUMER_MAX_LENGTH,
  DISCOVERY_SERVICE,
  isName,
  LIMITS,
  NO_CONSUMER,
} from '@rollcall/protocol'
import type { SecondFamilyOf } from '../locations/address-index.ts'
import type { ServiceKey } from '../../instances/index.ts'
import type { Caller } from '../../security/index.ts'
import { missingService, servicesMeant, type NamedInstances } from './meanings.ts'
import type { Catalog } from '../../catalog/index.ts'
import { OpenWatch, type WatchedKey } from './open-watch.ts'
import { notePoll } from './running.ts'
import type {
  IsCurrent,
  NameKind,
  PoolName,
  NameUse,
  UseTable,
  AskedName,
  Who,
} from './use-table.ts'

/** How each protocol compares the names of services. */
const KIND_OF = {
  native: 'exact',
  prometheus: 'exact',
  bilibili: 'exact',
  article: 'exact',
  nacos: 'exact',
  eureka: 'anyCase',
  consul: 'anyCase',
  dns: 'anySpelling',
} as const satisfies Record<string, NameKind>
export type ReadingProtocol = keyof typeof KIND_OF

/** What a node remembers of its callers. */
export interface CallerMemory {
  /** Undefined if the node records no callers. */
  readonly table: UseTable | undefined
  readonly instances: NamedInstances
  readonly catalog: Pick<Catalog, 'readNow' | 'marked' | 'isShared'> | undefined
  readonly secondFamilyOf: SecondFamilyOf | undefined
  /** Whole seconds since the start of the node. */
  readonly nowS: () => number
}

export interface WatchTargets {
  readonly services?: Iterable<ServiceKey>
  readonly keys?: readonly string[]
  readonly prefixes?: readonly string[]
  /**
   * Omit it for a long poll by revision. Such a poll waits only while its caller has the current
   * state.
   */
  readonly isCurrent?: IsCurrent
  /**
   * Whether the watch stays open after a change. A pause between two streams does not count as a
   * polling interval.
   */
  readonly isStream?: boolean
}

export interface ReadingCaller {
  readonly caller: Caller
  readonly protocol: ReadingProtocol
  /** The value of `HEADERS.consumer`. */
  readonly claim: string | undefined
}

export class LookUps implements Who {
  readonly address: string
  readonly principal: string
  readonly protocol: ReadingProtocol
  readonly claim: string
  readonly #memory: CallerMemory
  /** Undefined for a caller that does not count as a consumer. */
  readonly #table: UseTable | undefined
  readonly #rights: Caller['rights']

  constructor(memory: CallerMemory, { caller, protocol, claim = '' }: ReadingCaller) {
    this.address = caller.address ?? ''
    this.principal = caller.principal
    this.protocol = protocol
    this.claim = claim.length > CONSUMER_MAX_LENGTH ? '' : claim
    this.#memory = memory
    this.#table = claim === NO_CONSUMER || caller.by === 'secret' ? undefined : memory.table
    this.#rights = caller.rights
  }

  /** Records that the caller has looked up a service, under the name that the caller sent. */
  service({ env, service }: ServiceKey): void {
    this.#note({ kind: KIND_OF[this.protocol], env, name: service })
  }

  /**
   * Records that the caller has fetched the instances of all services. An empty `env` means all
   * envs.
   */
  all(env: string = '', prefix: string = ''): void {
    this.#note({ kind: 'all', env, name: prefix })
  }

  /** Records that the caller waits for changes, until the returned object is disposed. */
  watch({ services = [], keys = [], prefixes = [], isCurrent, isStream }: WatchTargets): OpenWatch {
    if (!isStream) {
      for (const name of keys) this.#notePoll({ kind: 'key', env: '', name })
      for (const name of prefixes) this.#notePoll({ kind: 'prefix', env: '', name })
    }
    const kind = KIND_OF[this.protocol]
    const watched = {
      services: [...services]
        .map(({ env, service }) => this.#open({ kind, env, name: service }))
        .filter((use) => use !== undefined),
      keys: [...this.#openKeys('key', keys), ...this.#openKeys('prefix', prefixes)],
      isCurrent,
    }
    return new OpenWatch(watched, this.#memory)
  }

  #notePoll(wanted: AskedName): void {
    const use = this.#table?.find(wanted, this)
    if (use) notePoll(use, this.#memory.nowS())
  }

  #openKeys(kind: 'key' | 'prefix', names: readonly string[]): WatchedKey[] {
    return names.flatMap((name) => {
      const use = this.#open({ kind, env: '', name })
      return use ? [{ name, use }] : []
    })
  }

  #open(wanted: AskedName): NameUse | undefined {
    const use = this.#note(wanted)
    if (!use) return undefined
    use.watches += 1
    use.hasWatched = true
    if (this.claim !== '') this.#markRenamed(wanted, use.lastS)
    return use
  }

  /**
   * Marks the caller's earlier entry as replaced. The SDK reopens its watches after each
   * registration, with one more service name in its claim.
   */
  #markRenamed(wanted: AskedName, nowS: number): void {
    const { address, principal, protocol } = this
    const claim = this.claim.replace(/,?[^,]*$/, '')
    const earlier = this.#table?.find(wanted, { address, principal, protocol, claim })
    if (earlier?.hasWatched) earlier.renamedS = nowS
  }

  #note(wanted: AskedName): NameUse | undefined {
    const table = this.#table
    if (!table) return undefined
    const nowS = this.#memory.nowS()
    let use = table.find(wanted, this)
    if (!use) {
      const pool = this.#poolOf(wanted)
      use = pool && table.add(wanted, this, { pool, nowS })
    }
    if (use) use.lastS = nowS
    return use
  }

  /**
   * Selects the pool for a new entry. Returns undefined for a name that is invalid, or that the
   * caller may not read.
   */
  #poolOf(wanted: AskedName): PoolName | undefined {
    const { kind, env, name } = wanted
    const rights = this.#rights
    const below = kind === 'all' || kind === 'prefix' ? 'some' : undefined
    if (kind === 'key' || kind === 'prefix') {
      const isValid = name.length <= LIMITS.kvKeyMaxBytes
      return isValid && rights.allows({ area: 'keys', may: 'read', name, below })
        ? 'keys'
        : undefined
    }
    const isReadable = (key: ServiceKey): boolean =>
      rights.allows({
        area: 'services',
        may: 'read',
        name: key.service,
        env: key.env || undefined,
        below,
      })
    if (kind === 'all') {
      // Filtered lists go to the pool `missing`: they are rare, and a flood could vary the prefix
      // at will.
      const isUsual = name === '' && (env === '' || env === this.#memory.instances.place.env)
      if (!isReadable({ env, service: name })) return undefined
      return isUsual ? 'services' : 'missing'
    }
    // Clients use the discovery service to find the nodes. That is not a dependency of their
    // services.
    if (name === DISCOVERY_SERVICE || !isName(name) || !isName(env)) return undefined
    const found = servicesMeant(this.#memory.instances, wanted)
    if (found.length === 0) return isReadable(missingService(wanted)) ? 'missing' : undefined
    return found.some(isReadable) ? 'services' : undefined
  }
}
