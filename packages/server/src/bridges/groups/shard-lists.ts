/**
 * Lists the shards of a group: those that its settings name, or one for each live instance or
 * machine.
 *
 * @module
 */

import { MACHINE_SERVICE, unlessCode } from '@rollcall/protocol'
import { getOrAdd, type Clock } from '@rollcall/runtime'
import {
  HOSTNAME,
  isPayload,
  MACHINE,
  type Catalog,
  type GroupSpec,
  type Shard,
} from '../../catalog/index.ts'
import type { InstancePlane, ShownInstance } from '../../instances/index.ts'
import type { SentinelDirectory } from '../sentinel/directory.ts'
import type { SentinelMachine } from '../sentinel/machine.ts'

export interface ShardListsOptions {
  readonly instances: Pick<InstancePlane, 'snapshot' | 'cancels' | 'gap' | 'gapToPeers' | 'place'>
  readonly catalog: Pick<Catalog, 'readNow'> & {
    readonly resources: Pick<Catalog['resources'], 'list'>
    readonly machines: Pick<Catalog['machines'], 'find'>
  }
  readonly sentinel: Pick<SentinelDirectory, 'live' | 'isCertain' | 'version'>
  readonly clock: Pick<Clock, 'monotonicMs'>
}

export interface ShardList {
  /** Changes whenever the shards may have changed. */
  readonly version: number
  /** False if this node may lack instances that are alive. */
  readonly isComplete: boolean
  /** The shards. They can be iterated once, and only before the next `await`. */
  readonly shards: Iterable<Shard>
}

type Affinity = GroupSpec['affinity']

/** Shortest interval between two versions of the lists of machines. */
const READ_EVERY_MS = 1_000
const PAGE = 1_000
/** The Sentinel source that stands for all applications. */
export const EVERY_APP = '*'
/** Machines with these states get no work. */
const ABSENT: ReadonlySet<string | undefined> = new Set(['dead', 'offline'])

export class ShardLists {
  readonly #options: ShardListsOptions
  /** The catalog revision that serves as the version of all machine lists. */
  #machines = { version: 0, sinceMs: -Infinity }
  /** Caches which namespaces exist, for one revision. */
  #namespaces = { revision: 0, exists: new Map<string, boolean>() }

  constructor(options: ShardListsOptions) {
    this.#options = options
  }

  of({ source, affinity }: Pick<GroupSpec, 'source' | 'affinity'>): ShardList {
    const { instances, sentinel } = this.#options
    if ('count' in source) return { version: 0, isComplete: true, shards: numbered(source.count) }
    if ('shards' in source) return { version: 0, isComplete: true, shards: source.shards }
    if ('machines' in source) return this.#machinesOf(source.machines, affinity)
    if ('sentinel' in source) {
      const shards = sentinelShards(sentinel.live(), source.sentinel)
      return { version: sentinel.version, isComplete: sentinel.isCertain, shards }
    }
    const { service, env = instances.place.env } = source
    const { revision, own: shown } = instances.snapshot({ env, service })
    const shards = instanceShards(shown, affinity)
    return { version: revision, isComplete: instances.gap === undefined, shards }
  }

  /**
   * For a shard that is missing from a complete list: whether it was cancelled or removed, as
   * opposed to having expired.
   */
  isCancelled(source: GroupSpec['source'], shard: string): boolean {
    const { instances, catalog } = this.#options
    const { cancels, gap, place } = instances
    if ('service' in source) {
      return cancels.has({ env: source.env ?? place.env, service: source.service, id: shard })
    }
    if ('machines' in source) {
      if (catalog.machines.find(shard).length === 0) return true
      return gap === undefined && cancels.has({ service: MACHINE_SERVICE, id: shard })
    }
    // A Sentinel machine never deregisters. If it is removed while it runs, its next heartbeat brings
    // it back, and without its checkpoint the fetchers would count its last minutes twice.
    return false
  }

  /**
   * Lists the machines of a namespace. The list counts as complete even if this node lacks
   * instances, because the status of machines already allows for that.
   */
  #machinesOf(ns: string, affinity: Affinity): ShardList {
    const { catalog, clock } = this.#options
    const nowMs = clock.monotonicMs()
    const revision = catalog.readNow()?.revision ?? 0
    const { version, sinceMs } = this.#machines
    if (version !== revision && nowMs >= sinceMs + READ_EVERY_MS) {
      this.#machines = { version: revision, sinceMs: nowMs }
    }
    if (this.#namespaces.revision !== revision) this.#namespaces = { revision, exists: new Map() }
    const isComplete = getOrAdd(this.#namespaces.exists, ns, () => this.#exists(ns))
    const shards = isComplete ? this.#machineShards(ns, affinity) : []
    return { version: this.#machines.version, isComplete, shards }
  }

  #exists(ns: string): boolean {
    const list = () => this.#options.catalog.resources.list({ type: MACHINE, ns, limit: 1 })
    // The namespace may be in the middle of a move, so its list counts as incomplete.
    return unlessCode('namespace_not_found', list) !== undefined
  }

  *#machineShards(ns: string, affinity: Affinity): Generator<Shard, void, undefined> {
    let after: string | undefined
    do {
      const page = this.#options.catalog.resources.list({ type: MACHINE, ns, after, limit: PAGE })
      for (const { properties } of page.resources) {
        if (ABSENT.has(properties['status'])) continue
        const label = affinity === undefined ? undefined : properties[affinity]
        yield { id: properties[HOSTNAME] ?? '', payload: properties['ip'], label }
      }
      after = page.next
    } while (after !== undefined)
  }
}

function* numbered(count: number): Generator<Shard, void, undefined> {
  for (let at = 0; at < count; at += 1) yield { id: String(at) }
}

function* instanceShards(
  shown: Iterable<ShownInstance>,
  affinity: Affinity,
): Generator<Shard, void, undefined> {
  for (const { id, zone, record } of shown) {
    const { addresses, metadata } = record.content
    // The zone is a label too, though it is not part of the metadata.
    const ofZone = affinity === 'zone' ? zone : undefined
    const label = affinity === undefined ? undefined : (metadata[affinity] ?? ofZone)
    yield { id, payload: addresses.find(isPayload), label }
  }
}

/**
 * Machine ids are not unique across applications, so the id of a shard begins with the application.
 */
function* sentinelShards(
  machines: Iterable<SentinelMachine>,
  app: string,
): Generator<Shard, void, undefined> {
  for (const machine of machines) {
    if (app !== EVERY_APP && machine.app !== app) continue
    yield {
      id: `${machine.app}/${machine.id}`,
      payload: `http://${machine.id}`,
      label: machine.app,
    }
  }
}
