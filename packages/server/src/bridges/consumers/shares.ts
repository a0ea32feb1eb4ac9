/**
 * What one node contributes to the answers about consumers. Shares travel between nodes as JSON, and
 * have ages in place of times, since the clocks of nodes differ.
 *
 * @module
 */

import { crc32 } from 'node:zlib'
import type { Steps } from '@rollcall/runtime'
import { normalIp } from '@rollcall/runtime/normal-ip'
import { serviceKeyText, type ServiceKey, type ShownInstance } from '../../instances/index.ts'
import type { CallerMemory } from './look-ups.ts'
import {
  isSame,
  means,
  missingService,
  servicesClaimed,
  servicesMeant,
  sourcesOf,
} from './meanings.ts'
import { PrefixPollers } from './running.ts'
import {
  chainOf,
  isRemembered,
  KEEP_S,
  type NameKind,
  type PoolName,
  type UsedName,
  type NameUse,
  type UseTable,
  type Who,
} from './use-table.ts'

export interface Share {
  /** How long the node has been recording its callers. */
  readonly ageS: number
  /** Whether callers may be missing, since the table had no room. */
  readonly isFull: boolean
}

/**
 * One caller in a share. `ageS` is `WATCHING` for an open watch. A watcher of a key has the key's
 * state as of `sentRevision`, or an outdated state if that is -1. `pauseS` is the watcher's recent
 * pause between two polls. Nodes of earlier releases omit `pauseS`, or both fields.
 */
type SharedCaller = readonly [
  address: string,
  principal: string,
  protocol: string,
  ageS: number,
  sentRevision?: number,
  pauseS?: number,
]
export const WATCHING = -1

export interface CallerGroup {
  readonly claim: string
  /** The watched prefix, if the callers watch a prefix of keys. */
  readonly prefix?: string
  readonly callers: SharedCaller[]
}

export interface CallersShare extends Share {
  readonly named: CallerGroup[]
  readonly readAll: CallerGroup[]
}

export interface SharedDependency extends ServiceKey {
  isByName: boolean
  ageS: number
  /** A hash of each caller, so that a caller that uses several nodes is counted once. */
  readonly callers: number[]
}

export interface DependenciesShare extends Share {
  readonly dependencies: SharedDependency[]
  readonly readsAll: boolean
}

/** Keeps a share far below the size limit of a message. */
const CALLERS_MAX = 20_000
const DEPENDENCIES_MAX = 5_000
export const OF_SERVICES: readonly NameKind[] = ['exact', 'anyCase', 'anySpelling']
/** Resolving a name takes several look-ups. */
export const STEPS_PER_NAME = 8

/** Reads the table for one question. */
export class ShareReader {
  readonly #table: UseTable
  readonly #memory: CallerMemory
  readonly #nowS: number
  readonly #pollers: PrefixPollers
  #isFull = false

  constructor(table: UseTable, memory: CallerMemory) {
    this.#table = table
    this.#memory = memory
    this.#nowS = memory.nowS()
    this.#pollers = new PrefixPollers(this.#nowS)
  }

  *consumersOf(key: ServiceKey): Steps<CallersShare> {
    const { instances } = this.#memory
    const named = yield* this.#callers(OF_SERVICES, (subject) => means(instances, subject, key))
    const readAll = yield* this.#callers(
      ['all'],
      ({ env, name }) => (env === '' || env === key.env) && key.service.startsWith(name),
    )
    const pool = instances.revisionOf(key) ? 'services' : 'missing'
    return { ...this.#share([pool]), named, readAll }
  }

  *watchersOf(key: string): Steps<CallersShare> {
    const fits = ({ kind, name }: UsedName): boolean =>
      kind === 'key' ? name === key : key.startsWith(name)
    yield* this.#pollers.read(this.#table)
    const named = yield* this.#callers(['key', 'prefix'], fits, key)
    return { ...this.#share(['keys']), named, readAll: [] }
  }

  /**
   * Lists the services that a service uses. `own` contains its instances. A caller that sends no
   * name is attributed to the service if it has the address of such an instance.
   */
  *dependenciesOf(key: ServiceKey, own: Iterable<ShownInstance>): Steps<DependenciesShare> {
    const ips = new Set<string>()
    for (const instance of own) {
      for (const ip of sourcesOf(instance, this.#memory.secondFamilyOf)) ips.add(ip)
      yield STEPS_PER_NAME
    }
    const found = new Map<string, SharedDependency>()
    let readsAll = false
    for (const subject of this.#table.subjects([...OF_SERVICES, 'all'])) {
      this.#noteRefusal(subject.refusedS)
      const used = yield* this.#usedBy(subject, key, ips)
      if (!used) continue
      if (subject.kind === 'all') readsAll = true
      else this.#addDependency(found, subject, used)
    }
    return { ...this.#share(['services', 'missing']), dependencies: [...found.values()], readsAll }
  }

  #addDependency(found: Map<string, SharedDependency>, subject: UsedName, used: Usage): void {
    const known = servicesMeant(this.#memory.instances, subject)
    for (const key of known.length > 0 ? known : [missingService(subject)]) {
      const id = serviceKeyText(key)
      if (found.has(id) || found.size < DEPENDENCIES_MAX) addUsage(found, { ...key, ...used })
      else this.#isFull = true
    }
  }

  *#usedBy(subject: UsedName, key: ServiceKey, ips: ReadonlySet<string>): Steps<Usage | undefined> {
    const used: Usage = { isByName: false, ageS: KEEP_S, callers: [] }
    for (const [claim, byAddress] of subject.uses) {
      yield STEPS_PER_NAME
      const claimed = servicesClaimed(claim, this.#memory.instances.place.env)
      const isByName = claimed.some((one) => isSame(one, key))
      if (claimed.length > 0 && !isByName) continue
      for (const [address, first] of byAddress) {
        const isOwn =
          isByName || ips.has(address.includes(':') ? (normalIp(address) ?? '') : address)
        for (const use of isOwn ? this.#remembered(first) : []) {
          used.isByName ||= isByName
          used.ageS = Math.min(used.ageS, this.#ageOf(use))
          used.callers.push(crc32(`${address} ${use.principal} ${use.protocol} ${claim}`))
        }
        yield 1
      }
    }
    return used.callers.length > 0 ? used : undefined
  }

  /**
   * Lists the callers of the names that `fits` accepts. If `key` is given, each caller also has the
   * revision at which it was sent that key, and its pause.
   */
  *#callers(
    kinds: readonly NameKind[],
    fits: (subject: UsedName) => boolean,
    key?: string,
  ): Steps<CallerGroup[]> {
    const groups: CallerGroup[] = []
    let count = 0
    for (const subject of this.#table.subjects(kinds)) {
      yield STEPS_PER_NAME
      if (!fits(subject)) continue
      this.#noteRefusal(subject.refusedS)
      const prefix = subject.kind === 'prefix' && { prefix: subject.name }
      for (const [claim, byAddress] of subject.uses) {
        const callers = yield* this.#callersIn(byAddress, CALLERS_MAX - count, { claim, key })
        if (callers.length > 0) groups.push({ claim, ...prefix, callers })
        count += callers.length
      }
    }
    return groups
  }

  *#callersIn(
    byAddress: ReadonlyMap<string, NameUse>,
    room: number,
    { claim, key }: { readonly claim: string; readonly key: string | undefined },
  ): Steps<SharedCaller[]> {
    const callers: SharedCaller[] = []
    for (const [address, first] of byAddress) {
      // Keep at least one caller for each claim, so that no service is missing from the answer.
      if (callers.length >= Math.max(room, 1)) {
        this.#isFull = true
        break
      }
      for (const use of this.#remembered(first)) {
        const sent = key === undefined ? ([] as const) : this.#sentTo(use, key, { address, claim })
        callers.push([address, use.principal, use.protocol, this.#ageOf(use), ...sent])
      }
      yield 1
    }
    return callers
  }

  /**
   * Returns the revision and the pause of a watcher. Several processes may count as one caller,
   * which is behind if any of them is behind.
   */
  #sentTo(
    use: NameUse,
    key: string,
    client: Pick<Who, 'address' | 'claim'>,
  ): [] | [revision: number, pauseS: number] {
    const { watches, probes, sentRevision } = use
    const { catalog } = this.#memory
    const revision = catalog?.readNow()?.revision
    if (!catalog || revision === undefined) return []
    const isCurrent =
      watches > 0
        ? [...(probes ?? [])].every((probe) => probe(key))
        : sentRevision >= catalog.marked.changedAt(key)
    const pauseS = this.#pollers.pauseOf(use, client)
    // The revisions of separate catalogs cannot be compared.
    return [isCurrent ? (catalog.isShared ? revision : Number.MAX_SAFE_INTEGER) : -1, pauseS]
  }

  #remembered(first: NameUse): NameUse[] {
    return chainOf(first).filter((use) => isRemembered(use, this.#nowS))
  }

  /**
   * The age is clamped to 0: answering takes several turns of the event loop, so a look-up may be
   * newer than the question.
   */
  #ageOf({ watches, lastS }: NameUse): number {
    return watches > 0 ? WATCHING : Math.max(0, this.#nowS - lastS)
  }

  #noteRefusal(refusedS: number): void {
    this.#isFull ||= this.#nowS - refusedS <= KEEP_S
  }

  #share(pools: readonly PoolName[]): Share {
    for (const pool of pools) this.#noteRefusal(this.#table.refusedS(pool))
    return { ageS: Math.min(this.#nowS, KEEP_S), isFull: this.#isFull }
  }
}

type Usage = Omit<SharedDependency, keyof ServiceKey>

/** Adds a dependency to `all`, merging it with an existing entry for the same service. */
export function addUsage(all: Map<string, SharedDependency>, one: SharedDependency): void {
  const id = serviceKeyText(one)
  const { isByName = false, ageS = KEEP_S, callers = [] } = all.get(id) ?? {}
  all.set(id, {
    ...one,
    isByName: isByName || one.isByName,
    ageS: Math.min(ageS, one.ageS),
    callers: callers.concat(one.callers),
  })
}
