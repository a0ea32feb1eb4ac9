/**
 * Reads a node's memory use from its metrics, because nodes of earlier releases have metrics too.
 * Pure.
 *
 * @module
 */

import { byteText } from '@rollcall/protocol'

export interface NodeMemory {
  readonly node: string
  /** Absent for a node before 0.5.0, which has no memory limit. */
  readonly limitBytes?: number
  /** Memory used by objects and buffers. For a node before 0.5.0, this includes garbage. */
  readonly liveBytes: number
  /** Absent for a node before 0.6.0, like `workingBytes`. */
  readonly storedBytes?: number
  /** Working memory, keyed by the part of the node that uses it. */
  readonly workingBytes?: Readonly<Record<string, number>>
  /** Present if the node runs a member of etcd, and measures it. */
  readonly etcd?: { readonly bytes: number; readonly limitBytes: number }
}

const MIB = 1_024 ** 2
/**
 * An old node that uses this much may lack memory after an upgrade. It is half of the memory limit
 * in the smallest container that the manual allows.
 */
const UPGRADE_RISK_BYTES = 128 * MIB
/**
 * The limit must be this multiple of the memory in use, since a node warns at 40 % of its limit.
 */
const LIMIT_FACTOR = 2.5

/** Parses a node's metrics text. Returns undefined if it has no memory metrics. */
export function memoryIn(node: string, metrics: string): NodeMemory | undefined {
  const read = (name: string): number | undefined => {
    const value = new RegExp(`^${name} (\\S+)$`, 'm').exec(metrics)?.[1]
    return value === undefined ? undefined : Number(value)
  }
  const limitBytes = read('rollcall_memory_limit_bytes')
  if (limitBytes === undefined) {
    const heapBytes = read('nodejs_heap_size_used_bytes')
    if (heapBytes === undefined) return undefined
    const youngBytes = read('nodejs_heap_space_size_used_bytes\\{space="new"\\}') ?? 0
    return { node, liveBytes: heapBytes - youngBytes + (read('nodejs_external_memory_bytes') ?? 0) }
  }
  const measured = { node, limitBytes, liveBytes: read('rollcall_memory_live_bytes') ?? 0 }
  const storedBytes = read('rollcall_memory_stored_bytes')
  if (storedBytes === undefined) return measured
  const parts = [...metrics.matchAll(/^rollcall_memory_working_bytes\{part="(\w+)"\} (\S+)$/gm)]
  const workingBytes = Object.fromEntries(
    parts.map(([, part = '', bytes]) => [part, Number(bytes)]),
  )
  const etcd = {
    bytes: read('rollcall_member_memory_bytes') ?? 0,
    limitBytes: read('rollcall_member_memory_limit_bytes') ?? 0,
  }
  return { ...measured, storedBytes, workingBytes, ...(etcd.bytes > 0 && { etcd }) }
}

/** Formats a node's memory use, broken down by part. */
export function memoryLines(memory: NodeMemory): string[] {
  const { node, limitBytes, liveBytes, storedBytes, workingBytes = {}, etcd } = memory
  const limit = limitBytes === undefined ? ', including garbage' : ` of ${byteText(limitBytes)}`
  const working = Object.entries(workingBytes).map(([part, bytes]) => {
    const words = part.replaceAll(/[A-Z]/g, (letter) => ` ${letter.toLowerCase()}`)
    return `${words.replace('grpc', 'gRPC')} ${byteText(Math.round(bytes))}`
  })
  return [
    `Memory of ${node}: ${byteText(liveBytes)}${limit}`,
    ...(storedBytes === undefined
      ? []
      : [
          `  stored data and the program: ${byteText(Math.round(storedBytes))}`,
          `  working memory: ${working.join(', ')}`,
        ]),
    ...(etcd
      ? [`  etcd, in addition: ${byteText(etcd.bytes)} of ${byteText(etcd.limitBytes)}`]
      : []),
  ]
}

/**
 * Returns a warning if a node before 0.5.0 uses much memory. Such a node does not report its heap
 * limit, so only the operator can tell whether the limit will suffice after an upgrade.
 */
export function upgradeRisks({ limitBytes, liveBytes }: NodeMemory): string[] {
  if (limitBytes !== undefined || liveBytes < UPGRADE_RISK_BYTES) return []
  const neededMib = Math.ceil((LIMIT_FACTOR * liveBytes) / MIB)
  return [
    `This node uses up to ${Math.round(liveBytes / MIB)} MiB. After an upgrade, it refuses new keys and resources from half of its memory limit on, and its release does not report that limit; before you upgrade, make sure that its heap (--max-old-space-size) is at least ${neededMib} MiB, and its container or machine at least ${2 * neededMib} MiB.`,
  ]
}
