/**
 * Finds the memory limit of this process, and connects `MemoryRoom` to V8 and to the metrics.
 *
 * @module
 */

import { totalmem } from 'node:os'
import { constants, PerformanceObserver } from 'node:perf_hooks'
import { getHeapSpaceStatistics, getHeapStatistics, setFlagsFromString } from 'node:v8'
import { measureMemory, runInNewContext } from 'node:vm'
import { deferred } from '@rollcall/runtime'
import {
  GROWTHS,
  MemoryRoom,
  WORKING_PARTS,
  type Heap,
  type MemoryRoomOptions,
} from '../bridges/index.ts'
import type { Config } from '../config/index.ts'
import type { Metrics } from '../telemetry/index.ts'
import { groupMemoryLimit } from './group-memory.ts'

export interface MemoryFacts {
  /** The heap limit, for the old and the young generation together. */
  readonly heapBytes: number
  /** The options of Node.js. If an option is repeated, the last value counts. */
  readonly options: string
  /** The memory of the container, the systemd unit or its slices, or else of the machine. */
  readonly machineBytes: number
  /** Whether the node runs a member of etcd. */
  readonly hasMember: boolean
}

const MIB = 1_024 ** 2
/**
 * V8 does not report the limit of the old generation. By default, it is at least this share of the
 * heap limit.
 */
const OLD_SHARE = 0.9
/**
 * The share of the machine's memory that a node may use. The rest is for garbage, the young
 * generation, code, and etcd.
 */
const MACHINE_SHARE = { alone: 2 / 3, withMember: 1 / 2 } as const

/** Returns the bytes that objects and buffers may take together. */
export function memoryLimitOf(facts: MemoryFacts): number {
  const { heapBytes, options } = facts
  const dashed = options.replaceAll('_', '-')
  const given = [...dashed.matchAll(/--max-old-space-size=(\d+)/g)].at(-1)?.[1]
  const oldBytes = Number(given ?? 0) * MIB || OLD_SHARE * heapBytes
  return Math.floor(Math.min(oldBytes, machineLimitOf(facts)))
}

/** Returns the node's share of its container or machine. */
export function machineLimitOf({ machineBytes, hasMember }: MemoryFacts): number {
  return machineBytes * (hasMember ? MACHINE_SHARE.withMember : MACHINE_SHARE.alone)
}

export function ownMemoryLimit(config: Pick<Config, 'raft'>): number {
  return memoryLimitOf(ownMemoryFacts(config))
}

export function ownMemoryFacts({ raft }: Pick<Config, 'raft'>): MemoryFacts {
  return {
    heapBytes: getHeapStatistics().heap_size_limit,
    options: [process.env['NODE_OPTIONS'], ...process.execArgv].join(' '),
    machineBytes: Math.min(
      // Without a limit, it is undefined, 0 or 2^64, depending on the release of Node.js.
      process.constrainedMemory() || Number.POSITIVE_INFINITY,
      groupMemoryLimit(),
      totalmem(),
    ),
    hasMember: raft !== undefined,
  }
}

type CollectGarbage = (options?: { readonly type: 'minor' }) => void

let collectGarbage: CollectGarbage | undefined

/** Returns V8's `gc()`, which exists only in the contexts that are created while its option is set. */
function exposeGc(): CollectGarbage {
  setFlagsFromString('--expose-gc')
  const gc = runInNewContext('gc') as CollectGarbage
  setFlagsFromString('--no-expose-gc')
  return gc
}

/**
 * Runs an ordinary incremental collection. `measureMemory` marks each context separately, and without
 * marking threads it never finishes while the node is busy.
 */
async function collectWithoutThreads(): Promise<void> {
  const ended = deferred()
  using _following = OWN_HEAP.onCollection((event) => {
    if (event === 'ended') ended.resolve()
  })
  collectGarbage ??= exposeGc()
  // After a young collection, V8 decides whether to start marking. With this option, it always does.
  setFlagsFromString('--stress-incremental-marking')
  collectGarbage({ type: 'minor' })
  setFlagsFromString('--no-stress-incremental-marking')
  await ended.promise
}

export const OWN_HEAP: Heap = {
  usedBytes() {
    const old = getHeapSpaceStatistics().filter(({ space_name: name }) => !name.startsWith('new_'))
    const buffersBytes = getHeapStatistics().external_memory
    return old.reduce((sum, space) => sum + space.space_used_size, buffersBytes)
  },
  async collect() {
    // Both collections are incremental. A full `gc()` would pause a large node for seconds.
    if (process.execArgv.includes('--no-concurrent-marking')) await collectWithoutThreads()
    else await measureMemory({ execution: 'eager' })
  },
  collectInPause() {
    collectGarbage ??= exposeGc()
    collectGarbage()
  },
  onCollection(listener) {
    const observer = new PerformanceObserver((list) => {
      for (const entry of list.getEntries()) {
        const { detail } = entry as { readonly detail?: { readonly kind?: number } }
        if (detail?.kind === constants.NODE_PERFORMANCE_GC_INCREMENTAL) listener('started')
        if (detail?.kind === constants.NODE_PERFORMANCE_GC_MAJOR) listener('ended')
      }
    })
    observer.observe({ entryTypes: ['gc'] })
    return { [Symbol.dispose]: () => observer.disconnect() }
  },
}

export function createMemoryRoom(
  options: Omit<MemoryRoomOptions, 'onRefusal'> & { readonly metrics: Metrics },
): MemoryRoom {
  const { metrics, workingMemory } = options
  const memory = new MemoryRoom({
    ...options,
    onRefusal: (growth) => metrics.memoryRefusals[growth].inc(),
  })
  metrics.memoryLive.collect(() => memory.liveBytes)
  metrics.memoryStored.collect(() => memory.storedBytes)
  metrics.memoryWorking.collect(() =>
    WORKING_PARTS.map((part) => [part, workingMemory.bytesOf(part)]),
  )
  metrics.memoryLimit.collect(() => workingMemory.limitBytes)
  metrics.memoryFull.collect(() => GROWTHS.map((of) => [of, Number(memory.refuses(of))]))
  return memory
}
