/**
 * Decides whether the nodes of a zone have enough memory to accept growth. Each node publishes its
 * limit and its level in the metadata of its own instance. A node of an earlier release publishes
 * neither, and ignores both.
 *
 * @module
 */

import { RegistryError } from '@rollcall/protocol'
import { Listeners, type Actor, type ClockAndLog } from '@rollcall/runtime'
import type { Catalog } from '../../catalog/index.ts'
import type { InstancePlane, MemberStatus } from '../../instances/index.ts'
import { describeMemory, HOLDER_BYTES, mebibytes, type NodeMemory } from './describe-memory.ts'
import { KeyReserve, type KeyGrowth } from './key-reserve.ts'
import { LiveMemory, type Heap } from './live-memory.ts'
import { GROWTHS, MARKS, reaches, RESTORE_MARK, type GrowthKind } from './marks.ts'
import { OwnLevel } from './own-level.ts'
import type { WorkingMemory } from './working-memory.ts'

type Member = Pick<MemberStatus, 'id' | 'state'> & { readonly isStopped?: boolean | undefined }

export interface MemoryRoomOptions extends ClockAndLog {
  readonly heap: Heap
  /** Also provides the memory limit of this node. */
  readonly workingMemory: WorkingMemory
  /** The node's share of its container or machine, which may be more than its heap. Default: its limit. */
  readonly machineLimitBytes?: number
  readonly instances: Pick<InstancePlane, 'place' | 'metadataOfNode'>
  readonly instanceCounts: { readonly total: number }
  readonly catalog: Pick<Catalog, 'isShared'> & {
    readonly usage: Pick<Catalog['usage'], 'contents' | 'holdersOf' | 'isReloading' | 'isBehind'>
  }
  readonly cluster: { members(): readonly Member[] }
  readonly onRefusal: (growth: GrowthKind) => void
}

/** What decides whether a call may use a reserve of a full node. */
export type ReserveClaim =
  | { readonly kind: 'keys'; readonly principal: string; readonly keys: readonly KeyGrowth[] }
  /** A new lease or session. */
  | { readonly kind: 'holder'; readonly principals: readonly string[] }
  /** A write to a lock, an election or a worker group. */
  | { readonly kind: 'coordination' }

const LOOK_EVERY_MS = 100

/** Shares of the limit that remain available above the marks. */
const RESERVES = {
  /** For small writes of keys, on all nodes together. */
  keys: 0.05,
  holders: 0.04,
  /**
   * For the leases and sessions of each principal, even if other principals have used up `holders`.
   */
  ownHolders: 0.004,
  coordination: 0.04,
} as const

export class MemoryRoom implements Actor {
  readonly metadataChanges = new Listeners()
  readonly #options: MemoryRoomOptions
  readonly #live: LiveMemory
  readonly #level: OwnLevel
  #keyReserve: KeyReserve
  /** The memory limits of the other members, including members that are down. */
  #limits = new Map<string, number>()
  #fullest: NodeMemory
  #own: NodeMemory

  constructor(options: MemoryRoomOptions) {
    const { heap, clock, instances, workingMemory } = options
    const { limitBytes } = workingMemory
    this.#options = options
    this.#live = new LiveMemory(heap, workingMemory, clock)
    this.#keyReserve = new KeyReserve(options.catalog.usage)
    this.#level = new OwnLevel(this.#live, clock)
    this.#own = { node: instances.place.node, limitBytes, level: 'ok' }
    this.#fullest = this.#own
  }

  /** The live memory. Before the first collection, it includes garbage. */
  get liveBytes(): number {
    return this.#live.liveBytes
  }

  /** The live memory minus the working memory. Only this figure makes a node refuse writes. */
  get storedBytes(): number {
    return this.#live.storedBytes
  }

  /** The node with the highest level, which determines what is refused. */
  get fullest(): NodeMemory {
    return this.#fullest
  }

  /** The metadata that this node publishes in its own instance. */
  get metadata(): Readonly<Record<string, string>> {
    const { node, level } = this.#own
    const { instances, workingMemory } = this.#options
    const { limitBytes } = workingMemory
    const isOwn = node === instances.place.node && reaches(level, 'data')
    return { memoryLimit: String(limitBytes), ...(isOwn && { memoryFull: level }) }
  }

  /** Whether the node refuses some growth of this kind. */
  refuses(growth: GrowthKind): boolean {
    if (!reaches(this.#fullest.level, growth)) return false
    if (growth !== 'leases') return true
    return !this.#hasRoomForHolder([]) || !this.#hasRoomForCoordination()
  }

  /**
   * Throws `engine_full` if a node has no memory for the growth and no reserve covers it. If it
   * returns a function, call that function when the write has finished.
   */
  check(growth: GrowthKind, claimOf?: () => ReserveClaim | undefined): (() => void) | undefined {
    if (!reaches(this.#fullest.level, growth)) return undefined
    const { node, limitBytes } = this.#fullest
    const claim = claimOf?.()
    if (claim?.kind === 'holder' && this.#hasRoomForHolder(claim.principals)) return undefined
    if (claim?.kind === 'coordination' && this.#hasRoomForCoordination()) return undefined
    if (claim?.kind === 'keys') {
      const nodes = this.#options.catalog.isShared ? this.#limits.size + 1 : 1
      const maxBytes = (RESERVES.keys * limitBytes) / nodes
      const finish = this.#keyReserve.take(claim.principal, claim.keys, maxBytes)
      if (finish) return finish
    }
    this.#options.onRefusal(growth)
    const details = { reason: 'memory', node, limitBytes }
    throw new RegistryError('engine_full', this.describe(), { details })
  }

  /** Says what the fullest node refuses, what fills it, and what helps. */
  describe(): string {
    const { catalog, instances } = this.#options
    const { node, limitBytes, level } = this.#fullest
    // For another node, estimate the stored data from its level. This node may be much larger than
    // the fullest node, and then rarely measures its own memory.
    const storedBytes = node === instances.place.node ? this.storedBytes : MARKS[level] * limitBytes
    const refused = GROWTHS.filter((growth) => this.refuses(growth))
    const totals = { instances: this.#options.instanceCounts.total, storedBytes }
    return describeMemory(this.#fullest, refused, { ...catalog.usage.contents(), ...totals })
  }

  /**
   * Rejects with `engine_full` unless every node that shares this catalog has room for
   * `neededBytes` more. The nodes hold the same content, so the memory use of this node is assumed
   * for all.
   */
  async checkRestore(neededBytes: number): Promise<void> {
    const { heap, catalog, workingMemory } = this.#options
    const { node, limitBytes } = this.#smallestOf(catalog.isShared ? this.#limits : [])
    const allowedBytes = Math.floor(RESTORE_MARK * limitBytes)
    if (heap.usedBytes() - workingMemory.heldBytes + neededBytes <= allowedBytes) return
    const freeBytes = Math.max(0, allowedBytes - (await this.#live.collect()))
    if (neededBytes <= freeBytes) return
    const { keyBytes, resourceBytes } = catalog.usage.contents()
    const advice =
      neededBytes <= freeBytes + keyBytes + resourceBytes
        ? 'delete keys or resources first, or give the nodes more memory'
        : 'give the nodes more memory'
    const message = `The node ${node} has ${mebibytes(freeBytes)} of memory for a restore, and the backup needs more in addition to the current content; ${advice}.`
    const details = { reason: 'memory', node, limitBytes, neededBytes, freeBytes }
    throw new RegistryError('engine_full', message, { details })
  }

  async run(signal: AbortSignal): Promise<void> {
    using _following = this.#live.follow()
    do this.#look()
    while (await this.#options.clock.sleep(LOOK_EVERY_MS, signal))
  }

  #look(): void {
    const before = this.#fullest
    const { memoryFull } = this.metadata
    const { running, absent } = this.#others()
    // A node that is down must be able to start again with everything that the others have accepted
    // meanwhile.
    const smallest = this.#smallestOf(this.#options.catalog.isShared ? absent : [])
    this.#live.measure(smallest.limitBytes)
    this.#own = { ...smallest, level: this.#levelFor(smallest) }
    this.#live.fitWorkingMemory(this.#level.offHeapBytes)
    this.#fullest = running.reduce(
      (fullest, other) => (reaches(fullest.level, other.level) ? fullest : other),
      this.#own,
    )
    if (this.metadata['memoryFull'] !== memoryFull) this.metadataChanges.notify()
    this.#keyReserve.sweep()
    if (this.#fullest.level === before.level) return
    // The keys from the reserve now fit below the mark, so the next shortage starts with a full reserve.
    if (!this.refuses('data')) this.#keyReserve = new KeyReserve(this.#options.catalog.usage)
    this.#log()
  }

  #levelFor({ node, limitBytes }: Omit<NodeMemory, 'level'>): NodeMemory['level'] {
    const { catalog, instances, machineLimitBytes = limitBytes } = this.#options
    return this.#level.update({
      limitBytes,
      // The machine of a node that is down is unknown.
      machineLimitBytes: node === instances.place.node ? machineLimitBytes : limitBytes,
      largeValueBytes: catalog.usage.contents().largeValueBytes,
      isReloading: catalog.usage.isReloading,
    })
  }

  #hasRoomForHolder(principals: readonly string[]): boolean {
    const { usage } = this.#options.catalog
    const fit = (holders: number, share: number): boolean =>
      holders * HOLDER_BYTES < share * this.#fullest.limitBytes
    if (fit(usage.contents().holders, RESERVES.holders)) return true
    return (
      principals.length > 0 &&
      principals.every((name) => fit(usage.holdersOf(name), RESERVES.ownHolders))
    )
  }

  #hasRoomForCoordination(): boolean {
    const { coordinationBytes } = this.#options.catalog.usage.contents()
    return coordinationBytes < RESERVES.coordination * this.#fullest.limitBytes
  }

  #others(): { running: NodeMemory[]; absent: Map<string, number> } {
    const { cluster, instances, catalog } = this.#options
    const running: NodeMemory[] = []
    const absent = new Map<string, number>()
    for (const { id: node, state, isStopped } of cluster.members()) {
      if (node === instances.place.node || (state === 'removed' && !isStopped)) continue
      const metadata = state === 'alive' ? instances.metadataOfNode(node) : {}
      const { memoryLimit, memoryFull } = metadata
      const knownBytes = this.#limits.get(node)
      if (memoryLimit !== undefined) {
        // Nodes with separate catalogs share only their instances.
        const shared = catalog.isShared ? GROWTHS : (['instances'] as const)
        const level = shared.find((growth) => growth === memoryFull) ?? 'ok'
        running.push({ node, limitBytes: Number(memoryLimit), level })
      } else if (knownBytes && Object.keys(metadata).length === 0) absent.set(node, knownBytes)
    }
    this.#limits = new Map(absent)
    for (const { node, limitBytes } of running) this.#limits.set(node, limitBytes)
    return { running, absent }
  }

  /** Returns the node with the smallest memory limit among this node and `others`. */
  #smallestOf(others: Iterable<readonly [string, number]>): Omit<NodeMemory, 'level'> {
    let smallest = {
      node: this.#options.instances.place.node,
      limitBytes: this.#options.workingMemory.limitBytes,
    }
    for (const [node, limitBytes] of others) {
      if (limitBytes < smallest.limitBytes) smallest = { node, limitBytes }
    }
    return smallest
  }

  #log(): void {
    const { log } = this.#options
    const { node, limitBytes, level } = this.#fullest
    const facts = { node, liveBytes: this.liveBytes, storedBytes: this.storedBytes, limitBytes }
    if (level === 'ok') log.info(facts, 'the node has enough memory again')
    else {
      const described = { ...facts, reason: this.describe() }
      if (level === 'high') log.warn(described, 'memory is running out')
      else log.error(described, 'memory is full; refusing growth')
    }
  }
}
