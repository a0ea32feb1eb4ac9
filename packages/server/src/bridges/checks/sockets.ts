/**
 * Limits the sockets of checks. A check beyond the limit is skipped, which changes no status.
 *
 * @module
 */

import type { Prober } from '@rollcall/checks'
import type { Logger } from '@rollcall/runtime'

type CheckOutcome = 'passed' | 'failed' | 'skipped'

export interface SocketOptions {
  readonly socketsMax: number
  readonly onCheck: (outcome: CheckOutcome) => void
  readonly log: Logger
}

/** Checks that failed last time may hang again, so they get only this share of the sockets. */
const FAILING_SHARE = 0.75

export function limitSockets(
  prober: Pick<Prober, 'probe'>,
  { socketsMax, onCheck, log }: SocketOptions,
): Pick<Prober, 'probe'> {
  const failing = new WeakSet<object>()
  let open = 0
  return {
    async probe(check, options) {
      if (open >= socketsMax * (failing.has(check) ? FAILING_SHARE : 1)) {
        onCheck('skipped')
        log.warn({ socketsMax }, 'skipped a check, since too many are waiting for an answer')
        return { reason: 'too many checks are running', isClosed: false, isOwnFault: true }
      }
      open += 1
      const problem = await prober.probe(check, options)
      open -= 1
      const hasFailed = problem !== undefined && problem.isWarning !== true
      if (hasFailed) failing.add(check)
      else failing.delete(check)
      onCheck(hasFailed ? (problem.isOwnFault === true ? 'skipped' : 'failed') : 'passed')
      return problem
    },
  }
}
