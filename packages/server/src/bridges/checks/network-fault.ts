/**
 * Detects failures of checks that the network of this node has probably caused. A node that is cut
 * off cannot ask a second node to confirm them. It would publish all its instances as down, and all
 * clients would see that when it reconnects.
 *
 * @module
 */

import type { Prober } from '@rollcall/checks'
import { isLoopback } from '@rollcall/protocol'

const NO_ANSWER = /\((?:timeout after .*|ETIMEDOUT|EHOSTUNREACH|ENETUNREACH)\)$/

export class NetworkFault {
  readonly #isCutOff: () => boolean
  /** Whether another machine has answered since this node was cut off. */
  #hasReachedOthers = false

  constructor(isCutOff: () => boolean) {
    this.#isCutOff = isCutOff
  }

  /**
   * Whether a failure is probably ours: the target did not answer, and nor does any other machine.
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
