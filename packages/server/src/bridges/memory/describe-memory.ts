/**
 * The message about a node that is short of memory: what it refuses, what fills it, and what helps.
 * Any writer may get this message, so it contains totals and no names. Pure.
 *
 * @module
 */

import { RECORD_BYTES, type CatalogContents } from '../../catalog/index.ts'
import { MARKS, type GrowthKind, type Level } from './marks.ts'

export interface NodeMemory {
  readonly node: string
  readonly limitBytes: number
  readonly level: Level
}

export interface MemoryContents extends CatalogContents {
  readonly instances: number
  /** All stored data, and the program itself. */
  readonly storedBytes: number
}

interface Part {
  readonly text: string
  /** An estimate of its memory. */
  readonly bytes: number
  readonly advice: string
}

const MIB = 1_024 ** 2
/** The memory of an empty node. */
const PROGRAM_BYTES = 50 * MIB
/** The overhead of a key, in addition to its name and its value. */
const KEY_BYTES = 200
/** The memory of a lease or a session with a short description. */
export const HOLDER_BYTES = 2 * RECORD_BYTES
const INSTANCE_BYTES = { least: 1_024, most: 64 * 1_024 } as const
/** Parts below this share of the limit are not named, and deleting them is not advised. */
const NAMED_SHARE = 0.05

const REFUSED: Readonly<Record<GrowthKind, string>> = {
  data: 'new keys and resources',
  leases: 'new leases, sessions or locks',
  instances: 'new instances',
}

export function describeMemory(
  { node, limitBytes, level }: NodeMemory,
  refused: readonly GrowthKind[],
  contents: MemoryContents,
): string {
  const result =
    refused.length === 0
      ? `and from ${percentOf('data')} on it refuses ${REFUSED.data}`
      : `so it refuses ${refused.map((growth) => REFUSED[growth]).join(', and ')}`
  const state = `The node ${node} has reached ${percentOf(level)} of its memory limit of ${mebibytes(limitBytes)}, ${result}.`
  const parts = partsOf(contents)
    .filter(({ bytes }) => bytes >= NAMED_SHARE * limitBytes)
    .sort((left, right) => right.bytes - left.bytes)
  const [largest] = parts
  const advice = largest
    ? `It holds ${new Intl.ListFormat('en-GB').format(parts.map(({ text }) => text))}; ${largest.advice}, or give the nodes more memory.`
    : 'It holds little data, so deleting data would not help; give the node more memory.'
  const history = `From ${percentOf('data')} on, the history of keys records no changes.`
  return [state, advice, ...(contents.historyBytes > 0 ? [history] : [])].join(' ')
}

function partsOf(contents: MemoryContents): Part[] {
  const { keys, keyBytes, historyBytes, resourceBytes, sentinelBytes } = contents
  const { holders, coordinationBytes, instances, storedBytes } = contents
  const sized = (bytes: number, what: string, advice: string): Part => {
    return { text: `${mebibytes(bytes)} of ${what}`, bytes, advice }
  }
  const parts: Part[] = [
    {
      text: `${counted(keys, 'key')} with ${mebibytes(keyBytes)}`,
      bytes: keyBytes + keys * KEY_BYTES,
      advice: 'delete keys that are no longer needed',
    },
    {
      text: `${holders.toLocaleString('en')} leases and sessions`,
      bytes: holders * HOLDER_BYTES,
      advice: 'end the leases and sessions that a program has leaked',
    },
    sized(historyBytes, 'earlier versions of keys', 'keep fewer versions'),
    sized(resourceBytes, 'resources', 'delete resources that are no longer needed'),
    sized(sentinelBytes, 'Sentinel rules', 'delete rules that are no longer needed'),
    sized(coordinationBytes, 'locks and worker groups', 'delete groups that are no longer needed'),
  ]
  // Nothing counts the metadata of instances, so they get the memory that no other part explains.
  const restBytes = parts.reduce((rest, { bytes }) => rest - bytes, storedBytes - PROGRAM_BYTES)
  const { least, most } = INSTANCE_BYTES
  const bytes = Math.max(instances * least, Math.min(restBytes, instances * most))
  const advice = 'cancel instances that are no longer needed'
  return [...parts, { text: counted(instances, 'instance'), bytes, advice }]
}

function counted(count: number, noun: string): string {
  return `${count.toLocaleString('en')} ${noun}${count === 1 ? '' : 's'}`
}

function percentOf(level: Level): string {
  return `${Math.round(100 * MARKS[level])} %`
}

export function mebibytes(bytes: number): string {
  return `${Math.round(bytes / MIB)} MiB`
}
