/**
 * Wrappers around the prober that keep a node's own problems (a lost network, too many sockets)
 * from changing the status of instances.
 *
 * @module
 */

import type { Prober } from '@rollcall/checks'
import { isLoopback } from '@rollcall/protocol'
import type { Logger } from '@rollcall/runtime'

const NO_ANSWER = /\((?:timeout after .*|ETIMEDOUT|EHOSTUNREACH|ENETUNREACH)\)$/

/**
 * Detects failures of checks that the network of this node has probably caused. A node that is cut
 * off cannot ask a second node to confirm them. It would publish all its instances as down, and all
 * clients would see that when it reconnects.
 */
export class NetworkFault {
  readonly #isCutOff: () => boolean
  /** Whether another machine has answered since this node was cut off. */
  #hasReachedOthers = false

  constructor(isCutOff: () => boolean) {
    this.#isCutOff = isCutOff
  }

  /**
   * Whether the network of this node probably caused a failure: the node is cut off, and neither
   * the target nor any other machine answers.
   */
  explains(reason: string): boolean {
    return this.#isCutOff() && !this.#hasReachedOthers && NO_ANSWER.test(reason)
  }

  /**
   * Returns a prober that reports such failures with `isOwnFault`, so that they change no status.
   */
  wrap(prober: Pick<Prober, 'probe'>): Pick<Prober, 'probe'> {
    return {
      probe: async (check, options) => {
        const problem = await prober.probe(check, options)
        const { subject } = check
        if (!this.#isCutOff()) this.#hasReachedOthers = false
        else if (subject.kind !== 'command' && !isLoopback(subject.host)) {
          this.#hasReachedOthers ||= !problem || problem.isClosed
          if (problem && this.explains(problem.reason)) return { ...problem, isOwnFault: true }
        }
        return problem
      },
    }
  }
}

type CheckOutcome = 'passed' | 'failed' | 'skipped'

export interface SocketOptions {
  readonly socketsMax: number
  readonly onCheck: (outcome: CheckOutcome) => void
  readonly log: Logger
}

/** Checks that failed last time may hang again, so they get only this share of the sockets. */
const FAILING_SHARE = 0.75

/** Limits the sockets of checks. A check beyond the limit is skipped. */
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
