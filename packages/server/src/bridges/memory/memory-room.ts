/**
 * Decides whether the nodes of a zone have the memory for more. Each node states its limit and its
 * level in the metadata of its own instance. A node of an earlier release states neither, and
 * ignores both.
 *
 * @module
 */

import { RegistryError } from '@rollcall/protocol'
import { Listeners, type Actor, type ClockAndLog } from '@rollcall/runtime'
import type { Catalog } from '../../catalog/index.ts'
import type { InstancePlane, MemberStatus } from '../../instances/index.ts'
import { LiveMemory, type Heap } from './live-memory.ts'
import { GROWTHS, MARKS, reaches, RESTORE_MARK, type GrowthKind, type Level } from './marks.ts'
import type { WorkingMemory } from './working-memory.ts'

type Member = Pick<MemberStatus, 'id' | 'state'> & { readonly isStopped?: boolean | undefined }

export interface MemoryRoomOptions extends ClockAndLog {
  readonly heap: Heap
  /** Has the limit of this node. */
  readonly workingMemory: WorkingMemory
  readonly instances: Pick<InstancePlane, 'place' | 'metadataOfNode'>
  readonly catalog: Pick<Catalog, 'isShared'>
  readonly cluster: { members(): readonly Member[] }
  readonly onRefusal: (growth: GrowthKind) => void
}

export interface NodeMemory {
  readonly node: string
  readonly limitBytes: number
  readonly level: Level
}

const LOOK_EVERY_MS = 100
const MIB = 1_024 ** 2

const REFUSED: Readonly<Record<GrowthKind, string>> = {
  data: 'new keys and resources',
  leases: 'new keys, resources, leases, sessions and locks',
  instances: 'new instances and all other growth',
}

export class MemoryRoom implements Actor {
  readonly metadataChanges = new Listeners()
  readonly #options: MemoryRoomOptions
  readonly #live: LiveMemory
  /** The limits of the other members, also of those that are down. */
  #limits = new Map<string, number>()
  #fullest: NodeMemory
  #own: NodeMemory

  constructor(options: MemoryRoomOptions) {
    const { heap, clock, instances, workingMemory } = options
    const { limitBytes } = workingMemory
    this.#options = options
    this.#live = new LiveMemory(heap, workingMemory, clock)
    this.#own = { node: instances.place.node, limitBytes, level: 'ok' }
    this.#fullest = this.#own
  }

  /** Before the first collection, it includes garbage. */
  get liveBytes(): number {
    return this.#live.liveBytes
  }

  /** The live memory without the working memory. Only this makes a node refuse writes. */
  get storedBytes(): number {
    return this.#live.storedBytes
  }

  /** The node that decides what is refused. */
  get fullest(): NodeMemory {
    return this.#fullest
  }

  /** For the own instance of this node. */
  get metadata(): Readonly<Record<string, string>> {
    const { node, level } = this.#own
    const { instances, workingMemory } = this.#options
    const { limitBytes } = workingMemory
    const isOwn = node === instances.place.node && reaches(level, 'data')
    return { memoryLimit: String(limitBytes), ...(isOwn && { memoryFull: level }) }
  }

  refuses(growth: GrowthKind): boolean {
    return reaches(this.#fullest.level, growth)
  }

  /** Throws `engine_full` if a node has no memory for it. */
  check(growth: GrowthKind): void {
    if (!this.refuses(growth)) return
    this.#options.onRefusal(growth)
    const { node, limitBytes } = this.#fullest
    const details = { reason: 'memory', node, limitBytes }
    throw new RegistryError('engine_full', describeMemory(this.#fullest), { details })
  }

  /**
   * Rejects with `engine_full` unless each node with this catalog can hold so many bytes more. They
   * hold the same content, so the use of this node stands for theirs.
   */
  async checkRestore(neededBytes: number): Promise<void> {
    const { heap, catalog, workingMemory } = this.#options
    const { node, limitBytes } = this.#smallestOf(catalog.isShared ? this.#limits : [])
    const allowedBytes = Math.floor(RESTORE_MARK * limitBytes)
    if (heap.usedBytes() - workingMemory.heldBytes + neededBytes <= allowedBytes) return
    const freeBytes = Math.max(0, allowedBytes - (await this.#live.collect()))
    if (neededBytes <= freeBytes) return
    const message = `The node ${node} has ${mebibytes(freeBytes)} of memory for a restore, and the backup needs more beside the present content; delete what is no longer needed, or give the nodes more memory.`
    const details = { reason: 'memory', node, limitBytes, neededBytes, freeBytes }
    throw new RegistryError('engine_full', message, { details })
  }

  async run(signal: AbortSignal): Promise<void> {
    using _following = this.#live.follow()
    do this.#look()
    while (await this.#options.clock.sleep(LOOK_EVERY_MS, signal))
  }

  #look(): void {
    const [before, { memoryFull }] = [this.#fullest, this.metadata]
    const { running, absent } = this.#others()
    // A node that is down must be able to start with all that the others accept meanwhile.
    const smallest = this.#smallestOf(this.#options.catalog.isShared ? absent : [])
    this.#live.measure(smallest.limitBytes)
    this.#own = { ...smallest, level: this.#live.level }
    this.#fullest = running.reduce(
      (fullest, other) => (reaches(fullest.level, other.level) ? fullest : other),
      this.#own,
    )
    if (this.metadata['memoryFull'] !== memoryFull) this.metadataChanges.notify()
    if (this.#fullest.level !== before.level) this.#log()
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

  /** Of this node and some others. */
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
      const described = { ...facts, reason: describeMemory(this.#fullest) }
      if (level === 'high') log.warn(described, 'memory is running out')
      else log.error(described, 'memory is full; refusing growth')
    }
  }
}

/** Says what a node above its first mark does, and what helps. */
export function describeMemory({ node, limitBytes, level }: NodeMemory): string {
  const percent = (of: Level): string => `${Math.round(100 * MARKS[of])} %`
  const result =
    level === 'ok' || level === 'high'
      ? `and from ${percent('data')} on ${REFUSED.data} are refused`
      : `so ${REFUSED[level]} are refused`
  return `The node ${node} has reached ${percent(level)} of its memory limit of ${mebibytes(limitBytes)}, ${result}; delete what is no longer needed, or give the nodes more memory.`
}

export function mebibytes(bytes: number): string {
  return `${Math.round(bytes / MIB)} MiB`
}
