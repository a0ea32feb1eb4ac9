/**
 * What the answers about resources and about metrics have in common.
 *
 * @module
 */

import { compareText, type Clock } from '@rollcall/runtime'
import type { SentinelMetrics } from '@rollcall/protocol'
import type { NodeShares, Shares } from '../../calls/node-shares.ts'
import type { CalledMachine, SentinelCallers } from '../callers.ts'
import type { CommandPort } from '../command-port.ts'
import { WAIT_MS } from './polls.ts'

export interface TrafficOptions {
  /** The id of this node. */
  readonly node: string
  readonly callers: Pick<SentinelCallers, 'all' | 'own'>
  readonly port: Pick<CommandPort, 'call'>
  readonly shares: Pick<NodeShares, 'topic'>
  readonly clock: Pick<Clock, 'after' | 'wallMs' | 'monotonicMs'>
}

export interface ResourceQuery {
  /** Words that the name must contain, in any letter case. */
  readonly search?: string | undefined
  readonly limit: number
}

/** The machines of one node. */
export interface Coverage {
  readonly complete: readonly string[]
  readonly missing: SentinelMetrics['missing']
}

/** How long a node waits for the share of another, which first waits for its machines. */
export const SHARE_WITHIN_MS = WAIT_MS + 1_500

export function matcherOf(search: string = ''): (resource: string) => boolean {
  const words = search.toLowerCase().split(/\s+/)
  return (resource) => {
    const name = resource.toLowerCase()
    return words.every((word) => name.includes(word))
  }
}

export function coverageOf(problems: ReadonlyMap<string, string | undefined>): Coverage {
  const all = [...problems]
  return {
    complete: all.flatMap(([machine, reason]) => (reason === undefined ? [machine] : [])),
    missing: all.flatMap(([machine, reason]) =>
      reason === undefined ? [] : [{ machine, reason }],
    ),
  }
}

/** Returns the healthy machines that no share contains completely, sorted, each with the reason. */
export function missingOf(
  machines: readonly CalledMachine[],
  { answers, failures }: Shares<Coverage>,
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
