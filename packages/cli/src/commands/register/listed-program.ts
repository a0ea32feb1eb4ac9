/**
 * Keeps the program that `register` runs or watches in the registry, with a status that follows its check.
 *
 * @module
 */

import type { CheckTiming } from '@rollcall/checks'
import type { Registration } from '@rollcall/client'
import type { IdClaim, OwnPort } from '@rollcall/client/self-registration'
import { LIMITS } from '@rollcall/protocol'
import { LinkedSignal, untilAborted, type Clock } from '@rollcall/runtime'
import type { HealthCheck } from './health-check.ts'
import { HealthReports, type StatusReport } from './health-reports.ts'

const PORT_EVERY_MS = 200
/**
 * How long to wait for a port that is in use. A program that cannot listen has usually exited by
 * then.
 */
const PORT_WAIT_MS = 10_000

export interface ListedProgram {
  readonly service: string
  /** The registration, without the address of the port, which the check finds. */
  readonly body: Registration['body']
  readonly claim: Pick<IdClaim, 'offer' | 'hasPredecessor'>
  readonly check: HealthCheck
  readonly timing: Partial<CheckTiming>
  /** Set if the port answered before the program was started, with the address at which it did. */
  readonly occupied?: { readonly port: OwnPort; readonly address: string } | undefined
  readonly clock: Clock
  readonly warn: (line: string) => void
}

/** Resolves as soon as `signal` aborts, also while a check or the registry hangs. */
export async function followProgram(program: ListedProgram, signal: AbortSignal): Promise<void> {
  using ending = new LinkedSignal(signal)
  await Promise.race([follow(program, ending.signal), untilAborted(ending.signal)])
}

async function follow(program: ListedProgram, signal: AbortSignal): Promise<void> {
  const { claim, check, clock } = program
  await untilPortIsOurs(program, signal)
  if (signal.aborted) return
  const reports = new HealthReports(clock.monotonicMs(), program.timing)
  let hasPredecessor = false
  void claim.hasPredecessor().then((has) => (hasPredecessor = has === true))
  do {
    const problem = await check.run(signal)
    if (signal.aborted) return
    const report = reports.next(problem, { nowMs: clock.monotonicMs(), hasPredecessor })
    if (report) publish(program, report)
  } while (await clock.sleep(reports.pauseMs(clock.monotonicMs()), signal))
}

function publish({ service, body, claim, check, warn }: ListedProgram, report: StatusReport): void {
  const { address } = check
  const addresses = address === undefined ? body.addresses : [...body.addresses, address]
  if (report.status === 'up') {
    claim.offer({ ...body, addresses }, { isReady: true })
    return
  }
  const { status, reason, isNews } = report
  if (isNews) warn(`${service} is ${status === 'down' ? 'down' : 'not up yet'}: ${reason}.`)
  const statusReason = reason.slice(0, LIMITS.statusReasonMaxLength)
  claim.offer({ ...body, addresses, status, statusReason }, { isReady: false })
}

/**
 * Waits while another process listens on the port, because the check would then pass for a program
 * that is about to fail. Programs may also share a port, so the wait also ends when the previous
 * process deregisters, or after `PORT_WAIT_MS`.
 */
async function untilPortIsOurs(program: ListedProgram, signal: AbortSignal): Promise<void> {
  const { service, occupied, claim, clock, warn } = program
  if (!occupied) return
  const { port, address } = occupied
  warn(
    `Port ${port.number} is already in use. ${service} is registered when the other process has released the port, or if the command is still running after ${PORT_WAIT_MS / 1_000} s.`,
  )
  const untilMs = clock.monotonicMs() + PORT_WAIT_MS
  let hadPredecessor = false
  do {
    const [found, hasPredecessor] = await Promise.all([port.find(), claim.hasPredecessor()])
    if (found !== address || (hadPredecessor && hasPredecessor === false)) return
    hadPredecessor ||= hasPredecessor === true
  } while ((await clock.sleep(PORT_EVERY_MS, signal)) && clock.monotonicMs() < untilMs)
}
