/**
 * Reads the memory of a node from its metrics, which nodes of earlier releases have too. Pure.
 *
 * @module
 */

import { byteText } from '../../io/output.ts'

export interface NodeMemory {
  readonly node: string
  /** Absent for a node before 0.5.0, which has no memory limit. */
  readonly limitBytes?: number
  /** Objects and buffers. For a node before 0.5.0, it includes garbage. */
  readonly liveBytes: number
  /** Absent for a node before 0.6.0, like `workingBytes`. */
  readonly storedBytes?: number
  /** By part. */
  readonly workingBytes?: Readonly<Record<string, number>>
  /** Present if the node runs a member of etcd, and measures it. */
  readonly etcd?: { readonly bytes: number; readonly limitBytes: number }
}

const MIB = 1_024 ** 2
/** Half of the limit in the smallest container that the manual allows. */
const UPGRADE_RISK_BYTES = 128 * MIB
/** A node warns from 40 % of its limit on. */
const LIMIT_FACTOR = 2.5

/** Returns undefined if the text has no figures of memory. */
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

/** Returns the lines that show the parts. */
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

/** A node before 0.5.0 does not report its heap limit, so only the operator can tell whether it is enough. */
export function upgradeRisks({ limitBytes, liveBytes }: NodeMemory): string[] {
  if (limitBytes !== undefined || liveBytes < UPGRADE_RISK_BYTES) return []
  const neededMib = Math.ceil((LIMIT_FACTOR * liveBytes) / MIB)
  return [
    `This node uses up to ${Math.round(liveBytes / MIB)} MiB. After an upgrade, it refuses new keys and resources from half of its memory limit on, and its release does not report that limit; before you upgrade, make sure that its heap (--max-old-space-size) is at least ${neededMib} MiB, and its container or machine at least ${2 * neededMib} MiB.`,
  ]
}
