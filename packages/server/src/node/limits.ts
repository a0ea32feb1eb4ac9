/**
 * Creates the limits of the principals, and connects their metrics.
 *
 * @module
 */

import type { LimitUse } from '@rollcall/protocol'
import { Limits, type Account, type LimitsOptions } from '../bridges/index.ts'
import type { Metrics } from '../telemetry/index.ts'

type Figure = (use: LimitUse, account: Account) => number | undefined

export function createLimits(options: LimitsOptions & { readonly metrics: Metrics }): Limits {
  const { metrics } = options
  const limits = new Limits(options)
  // A share that is lower than the limit of the same name takes its place.
  const usesOf = ({ principal }: Account): LimitUse[] => {
    const all = [...limits.useOf(principal), ...limits.sharesOf(principal)]
    return [...new Map(all.map((use) => [use.limit, use])).values()]
  }
  const samplesOf = (figure: Figure) => () =>
    [...limits.accounts].flatMap((account) =>
      usesOf(account).flatMap((use) => {
        const value = figure(use, account)
        const labels = { principal: use.principal, limit: use.limit }
        return value === undefined ? [] : [{ labels, value }]
      }),
    )
  metrics.principalLimits.collect(samplesOf(({ max }) => max))
  metrics.principalUse.collect(samplesOf(({ used }) => used))
  metrics.principalRefusals.collect(samplesOf(({ limit }, { refusals }) => refusals[limit] ?? 0))
  return limits
}
