/**
 * Whether the node is ready to serve requests.
 *
 * @module
 */

import { RegistryError, type NotReady } from '@rollcall/protocol'
import { Listeners } from '@rollcall/runtime'

/** Collects the parts of the node that are not ready, each with a readable reason. */
export class Readiness {
  readonly #reasons = new Map<string, string>()
  readonly #waiting = new Listeners()
  #isLeaving = false

  /** Marks a part as not ready. */
  block(part: string, reason: string): void {
    this.#reasons.set(part, reason)
  }

  /** Marks a part as ready. */
  allow(part: string): void {
    this.#reasons.delete(part)
    if (this.isReady) this.#waiting.notify()
  }

  /** Makes the probes of load balancers fail from now on. The node still serves all requests. */
  announceStop(): void {
    this.#isLeaving = true
  }

  /** Calls back whenever all parts are ready, until the returned function is called. */
  whenReady(then: () => void): () => void {
    return this.#waiting.add(then)
  }

  get isReady(): boolean {
    return this.#reasons.size === 0
  }

  reasons(): NotReady['reasons'] {
    return [...this.#reasons].map(([part, reason]) => ({ part, reason }))
  }

  /** Why a load balancer should choose another node. */
  probeReasons(): NotReady['reasons'] {
    return this.#isLeaving && this.isReady
      ? [{ part: 'node', reason: 'shutting down' }]
      : this.reasons()
  }

  /** Throws `not_ready` unless all parts are ready. */
  check(): void {
    if (!this.isReady) throw notReady(this.reasons())
  }

  /** Throws `not_ready` if a load balancer should choose another node. */
  checkProbe(): void {
    const reasons = this.probeReasons()
    if (reasons.length > 0) throw notReady(reasons)
  }
}

function notReady(reasons: NotReady['reasons']): RegistryError {
  const why = reasons.map(({ part, reason }) => `${part}: ${reason}`).join('; ')
  const message = `This node is not ready (${why}); use another node, or wait until GET /readyz returns 200.`
  return new RegistryError('not_ready', message, { details: { reasons } })
}
