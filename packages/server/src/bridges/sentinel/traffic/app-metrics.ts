/**
 * The share of this node in the metrics of one application: the sums over the machines that it calls.
 *
 * @module
 */

import type { CalledMachine } from '../callers.ts'
import { KEEP_MS, MetricFeed } from './metric-feed.ts'
import { Polls } from './polls.ts'
import { coverageOf, type Coverage, type TrafficOptions } from './share.ts'
import { Sums } from './sums.ts'

export interface MetricCoverage extends Coverage {
  /** The machines of which the sums contain calls, also those that are no longer healthy. */
  readonly summed: readonly string[]
}

const APP_POINTS_MAX = 400_000
const FETCH_EVERY_MS = 1_000

export class AppMetrics {
  readonly sums = new Sums()
  readonly #clock: TrafficOptions['clock']
  readonly #feeds = new Map<string, MetricFeed>()
  readonly #polls: Polls

  /** `roomOfNode` returns by how much the sums of all applications may grow. */
  constructor({ port, clock }: TrafficOptions, roomOfNode: () => number) {
    const room = () => Math.min(APP_POINTS_MAX - this.size, roomOfNode())
    const fetch = (machine: CalledMachine) => {
      const feed =
        this.#feeds.get(machine.id) ?? new MetricFeed({ port, clock, sums: this.sums, room })
      this.#feeds.set(machine.id, feed)
      return feed.fetch(machine)
    }
    this.#clock = clock
    this.#polls = new Polls({ fetch, everyMs: FETCH_EVERY_MS, clock })
  }

  get size(): number {
    return this.sums.size
  }

  /** Whether the sums contain calls of this machine, or may receive them from a running call. */
  has(machine: string): boolean {
    return this.#feeds.get(machine)?.mayBeSummed(this.#clock.wallMs() - KEEP_MS) === true
  }

  refresh(machines: readonly CalledMachine[]): Promise<void> {
    this.sums.dropBefore(this.#clock.wallMs() - KEEP_MS)
    const own = new Set(machines.map(({ id }) => id))
    // A machine that returns must go on from its position.
    for (const id of this.#feeds.keys()) if (!own.has(id) && !this.has(id)) this.#feeds.delete(id)
    return this.#polls.refresh(machines)
  }

  coverage(fromMs: number): MetricCoverage {
    const problems = this.#polls.problems()
    for (const [id, problem] of problems) {
      problems.set(id, problem ?? this.#feeds.get(id)?.loss(fromMs))
    }
    const summed = [...this.#feeds].flatMap(([id, feed]) => (feed.isSummed(fromMs) ? [id] : []))
    return { ...coverageOf(problems), summed }
  }
}
