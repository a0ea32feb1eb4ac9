/**
 * What the answers about resources and about metrics have in common.
 *
 * @module
 */

import { compareText, type Clock } from '@rollcall/runtime'
import type { SentinelMetrics } from '@rollcall/protocol'
import type { NodeShares, Shares } from '../../calls/node-shares.ts'
import type { CalledMachine, MachinePort, SentinelCallers } from '../callers.ts'
import type { WorkingMemory } from '../../memory/working-memory.ts'
import type { SentinelDirectory } from '../directory.ts'
import type { KeptLimits } from '../kept.ts'
import { WAIT_MS } from './polls.ts'
import { SHARED_LOG } from './shared-logs.ts'

export interface TrafficOptions {
  /** The id of this node. */
  readonly node: string
  readonly callers: Pick<SentinelCallers, 'all' | 'own'>
  readonly directory: Pick<SentinelDirectory, 'find'>
  readonly port: Pick<MachinePort, 'call'>
  readonly shares: Pick<NodeShares, 'topic'>
  readonly clock: Pick<Clock, 'after' | 'wallMs' | 'monotonicMs'>
  readonly workingMemory?: Pick<WorkingMemory, 'add'>
}

export interface ResourceQuery {
  /** Words that the name must contain, in any letter case. */
  readonly search?: string | undefined
  readonly limit: number
}

/** Which of one node's machines are completely covered by its share, and which are missing. */
export interface NodeCoverage {
  readonly complete: readonly string[]
  readonly missing: SentinelMetrics['missing']
}

export interface SumCoverage extends NodeCoverage {
  /** The machines whose calls are in the sums, including machines that are no longer healthy. */
  readonly summed: readonly string[]
}

/** How long a node waits for the share of another node, which first waits for its machines. */
export const SHARE_WITHIN_MS = WAIT_MS + 1_500

export function matcherOf(search: string = ''): (resource: string) => boolean {
  const words = search.toLowerCase().split(/\s+/)
  return (resource) => {
    const name = resource.toLowerCase()
    return words.every((word) => name.includes(word))
  }
}

export function sumsByName(counts: Iterable<readonly [string, number]>): Map<string, number> {
  const sums = new Map<string, number>()
  for (const [name, count] of counts) sums.set(name, (sums.get(name) ?? 0) + count)
  return sums
}

export function busiestFirst(calls: Iterable<readonly [string, number]>): string[] {
  return [...calls]
    .sort(([a, ofA], [b, ofB]) => ofB - ofA || compareText(a, b))
    .map(([name]) => name)
}

export function nodeCoverageOf(problems: ReadonlyMap<string, string | undefined>): NodeCoverage {
  const all = [...problems]
  return {
    complete: all.flatMap(([machine, reason]) => (reason === undefined ? [machine] : [])),
    missing: all.flatMap(([machine, reason]) =>
      reason === undefined
        ? []
        : [{ machine, reason, ...(reason === SHARED_LOG && { sharedLog: true }) }],
    ),
  }
}

/** Returns the healthy machines that no share contains completely, sorted, each with the reason. */
export function missingOf(
  machines: readonly CalledMachine[],
  { answers, failures }: Shares<NodeCoverage>,
): SentinelMetrics['missing'] {
  const shares = [...answers.values()]
  const complete = new Set(shares.flatMap((share) => share.complete))
  const reasons = new Map(shares.flatMap(({ missing }) => missing.map((one) => [one.machine, one])))
  return machines
    .filter(({ id }) => !complete.has(id))
    .sort((a, b) => compareText(a.id, b.id))
    .map(
      ({ id, node }) =>
        reasons.get(id) ?? {
          machine: id,
          reason: failures.get(node) ?? 'another node is taking it over',
        },
    )
}

/**
 * While nodes disagree about the members, two nodes may sum the same machine. This keeps only one
 * of their shares, preferably that of a node that divides the machines as this node does.
 */
export function withoutOverlap<Share extends SumCoverage>(
  { answers }: Shares<Share>,
  machines: readonly CalledMachine[],
): Map<string, Share> {
  const callerOf = new Map(machines.map(({ id, node }) => [id, node]))
  const disagrees = ([node, { summed }]: [string, Share]) =>
    Number(summed.some((id) => (callerOf.get(id) ?? node) !== node))
  const shares = [...answers].sort((a, b) => disagrees(a) - disagrees(b) || compareText(a[0], b[0]))
  const taken = new Set<string>()
  const kept = new Map<string, Share>()
  for (const [node, share] of shares) {
    if (share.summed.some((id) => taken.has(id))) continue
    for (const id of share.summed) taken.add(id)
    kept.set(node, share)
  }
  return kept
}

/** The limits of the cache in which a node keeps the data of recently requested applications. */
export const VIEWED_APPS: KeptLimits = {
  countMax: 1_000,
  /**
   * Shorter than the time for which a machine stays healthy, so that a node that was cut off has
   * forgotten a machine that it lost.
   */
  forgetAfterMs: 30_000,
}
