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
  const samplesOf = (figure: Figure) => () =>
    [...limits.accounts].flatMap((account) =>
      limits.useOf(account.principal).flatMap((use) => {
        const value = figure(use, account)
        const labels = { principal: use.principal, limit: use.limit }
        return value === undefined ? [] : [{ labels, value }]
      }),
    )
  metrics.principalLimits.collect(samplesOf(({ max }) => max))
  metrics.principalUse.collect(samplesOf(({ used }) => used))
  metrics.principalRefusals.collect(samplesOf(({ limit }, { refusals }) => refusals[limit]))
  return limits
}
