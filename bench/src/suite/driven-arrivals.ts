/**
 * Runs a driver that writes changes at one server and waits for them at another.
 *
 * @module
 */

import { invariant } from '@rollcall/runtime'
import type { Core } from '@rollcall/runtime/testing'
import type { ArrivalReport } from '../drivers/replication/arrivals.ts'
import { cpuUseOfAll, type CpuUse } from '../tools/cpu-time.ts'
import { Driver } from '../tools/driver.ts'

/** The last change may arrive late. */
const AFTER_LAST_MS = 90_000

export interface DrivenArrivals {
  readonly report: ArrivalReport
  /** The CPU use of all measured processes together. */
  readonly cpu: CpuUse
}

export interface ArrivalsDriver {
  readonly name: string
  readonly core: Core
  readonly input: { readonly seconds: number; readonly warmUpSeconds: number }
}

export async function driveArrivals(
  { name, core, input }: ArrivalsDriver,
  pids: readonly number[],
): Promise<DrivenArrivals> {
  const cpu = cpuUseOfAll(pids)
  await using driver = new Driver(name, core, input)
  const withinMs = (input.seconds + input.warmUpSeconds) * 1_000 + AFTER_LAST_MS
  const report = await driver.report<ArrivalReport>('arrivals', withinMs)
  const used = cpu()
  invariant(report.missing === 0, `${report.missing} of ${report.count} changes did not arrive.`)
  return { report, cpu: used }
}
