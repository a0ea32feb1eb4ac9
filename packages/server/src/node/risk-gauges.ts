/**
 * Turns the findings of `doctor` into a metric. A scrape runs the same probes as `doctor`, so a new
 * check needs no code here. Probes that are slow or hang neither delay a scrape nor load the node.
 *
 * @module
 */

import { CHECKS } from '@rollcall/protocol'
import { within, type Clock, type Logger } from '@rollcall/runtime'
import type { NodeMetrics } from '../telemetry/index.ts'
import { checkedOf, type Findings, type Probe } from './checks/findings.ts'

/** How long a scrape waits for the probes. For a slower probe, it shows the previous findings. */
export const SCRAPE_WAIT_MS = 500
/** A probe pauses for this many times its duration, so that it takes at most 2 % of the time. */
const REST_FACTOR = 50
const REST_MAX_MS = 60_000

export interface RiskGaugeOptions {
  readonly metrics: Pick<NodeMetrics, 'risks' | 'beforeScrape'>
  readonly clock: Pick<Clock, 'after' | 'monotonicMs'>
  readonly log: Logger
}

export function gaugeRisks(probes: readonly Probe[], options: RiskGaugeOptions): void {
  const { metrics, clock } = options
  const paced = probes.map((probe) => new PacedProbe(probe, options))
  metrics.beforeScrape(async () => {
    await within(Promise.all(paced.map((probe) => probe.refresh())), { clock, ms: SCRAPE_WAIT_MS })
  })
  metrics.risks.collect(() => {
    const { risks } = checkedOf(...paced.map(({ findings }) => findings))
    return CHECKS.map((name) => [name, risks.filter(({ check }) => check === name).length])
  })
}

class PacedProbe {
  findings: Findings = {}
  readonly #probe: Probe
  readonly #options: RiskGaugeOptions
  /** The earliest time of the next run. It is infinite while the probe runs. */
  #nextMs = Number.NEGATIVE_INFINITY

  constructor(probe: Probe, options: RiskGaugeOptions) {
    this.#probe = probe
    this.#options = options
  }

  async refresh(): Promise<void> {
    const { clock, log } = this.#options
    const startMs = clock.monotonicMs()
    if (startMs < this.#nextMs) return
    this.#nextMs = Number.POSITIVE_INFINITY
    try {
      this.findings = await this.#probe()
    } catch (error) {
      // Only log the error: the scrape may already be over, and the other metrics matter most when
      // a node has a fault.
      log.error({ err: error }, 'failed to check for risks')
    }
    const endMs = clock.monotonicMs()
    this.#nextMs = endMs + Math.min(REST_FACTOR * (endMs - startMs), REST_MAX_MS)
  }
}
