/**
 * Whether the network of this node is the likely cause when targets do not answer. A node that is
 * cut off has no second node to ask, and its verdicts would reach all clients when it returns.
 *
 * @module
 */

import type { Prober } from '@rollcall/checks'
import { isLoopback } from '@rollcall/protocol'

const SILENCE = /\((?:timeout after .*|ETIMEDOUT|EHOSTUNREACH|ENETUNREACH)\)$/

export class Blindness {
  readonly #isCutOff: () => boolean
  /** Whether another machine has answered since this node was cut off. */
  #hasHeard = false

  constructor(isCutOff: () => boolean) {
    this.#isCutOff = isCutOff
  }

  /** Whether a failure with this reason says nothing about its target. */
  explains(reason: string): boolean {
    return this.#isCutOff() && !this.#hasHeard && SILENCE.test(reason)
  }

  /** Returns a prober that does not count such failures. */
  observing(prober: Pick<Prober, 'probe'>): Pick<Prober, 'probe'> {
    return {
      probe: async (check, options) => {
        const problem = await prober.probe(check, options)
        const { subject } = check
        if (!this.#isCutOff()) this.#hasHeard = false
        else if (subject.kind !== 'command' && !isLoopback(subject.host)) {
          this.#hasHeard ||= !problem || problem.isClosed
          if (problem && this.explains(problem.reason)) return { ...problem, isOwnFault: true }
        }
        return problem
      },
    }
  }
}
