/**
 * What the answers about resources and about metrics have in common.
 *
 * @module
 */

import { compareText, type Clock } from '@rollcall/runtime'
import type { SentinelMetrics } from '@rollcall/protocol'
import type { NodeShares, Shares } from '../../calls/node-shares.ts'
import type { CalledMachine, MachinePort, SentinelCallers } from '../callers.ts'
import { WAIT_MS } from './polls.ts'

export interface TrafficOptions {
  /** The id of this node. */
  readonly node: string
  readonly callers: Pick<SentinelCallers, 'all' | 'own'>
  readonly port: Pick<MachinePort, 'call'>
  readonly shares: Pick<NodeShares, 'topic'>
  readonly clock: Pick<Clock, 'after' | 'wallMs' | 'monotonicMs'>
}

export interface ResourceQuery {
  /** Words that the name must contain, in any letter case. */
  readonly search?: string | undefined
  readonly limit: number
}

/** The machines of one node. */
export interface NodeCoverage {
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

export function nodeCoverageOf(problems: ReadonlyMap<string, string | undefined>): NodeCoverage {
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

const VIEWED_APPS_MAX = 1_000
/** Shorter than a machine stays healthy, so a node that was cut off has forgotten a lost machine. */
export const FORGET_AFTER_MS = 30_000

/** What a node keeps for each application while requests ask for it. */
export class ViewedApps<View extends { readonly size: number }> {
  readonly #clock: Pick<Clock, 'after'>
  readonly #views = new Map<string, { readonly view: View; readonly cancel: () => void }>()

  constructor(clock: Pick<Clock, 'after'>) {
    this.#clock = clock
  }

  /** The sum of the sizes of all views. */
  get size(): number {
    let size = 0
    for (const { view } of this.#views.values()) size += view.size
    return size
  }

  get(app: string): View | undefined {
    return this.#views.get(app)?.view
  }

  /** Keeps a view for another `FORGET_AFTER_MS`. A full node forgets the view that was asked for longest ago. */
  keep(app: string, view: View): void {
    this.#forget(app)
    const [oldest = ''] = this.#views.keys()
    if (this.#views.size >= VIEWED_APPS_MAX) this.#forget(oldest)
    const cancel = this.#clock.after(FORGET_AFTER_MS, () => this.#views.delete(app), 'background')
    this.#views.set(app, { view, cancel })
  }

  #forget(app: string): void {
    this.#views.get(app)?.cancel()
    this.#views.delete(app)
  }
}
