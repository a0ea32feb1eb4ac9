/**
 * Runs the checks of `register`, at the address that is published for its port.
 *
 * @module
 */

import { planCheck, type Problem, type Prober } from '@rollcall/checks'
import type { OwnPort } from '@rollcall/client/self-registration'
import { hasOwnHost } from '@rollcall/protocol'
import type { AnyCheck } from './check-options.ts'

const TCP = { target: 'tcp' }

export interface HealthCheckOptions {
  readonly checks: readonly AnyCheck[]
  readonly port: OwnPort | undefined
  /** The first `--address`, which is checked if `--port` is not given. */
  readonly given: string | undefined
  readonly prober: Prober
}

export class HealthCheck {
  readonly #options: HealthCheckOptions
  #address: string | undefined

  constructor(options: HealthCheckOptions) {
    this.#options = options
  }

  /**
   * The address at which the port last answered. Until it has answered, the address of the network
   * interface.
   */
  get address(): string | undefined {
    return this.#address ?? this.#options.port?.onCard
  }

  /** Resolves to undefined if all checks pass, and the port accepts a connection. Never rejects. */
  async run(signal: AbortSignal): Promise<Problem | undefined> {
    const { checks, port, given } = this.#options
    if (!port) return await this.#firstProblem(checks, given, signal)
    // After a reload, a program may stop listening on the network interface, or may no longer
    // listen only on loopback. So the port is searched again unless it still answers on the
    // interface.
    if (this.#address === port.onCard) {
      const isOfPort = checks.some(({ target }) => target !== undefined && !hasOwnHost(target))
      const all = isOfPort ? checks : [TCP, ...checks]
      const problem = await this.#firstProblem(all, port.onCard, signal)
      if (problem?.isClosed !== true) return problem
    }
    const found = await port.find()
    if (found === undefined) {
      // The search also finds nothing if this process cannot open a socket.
      const problem = await this.#firstProblem([TCP], this.address, signal)
      if (problem?.isOwnFault === true) return problem
      return { reason: `nothing answers on port ${port.number}`, isClosed: true }
    }
    this.#address = found
    const others = checks.filter(({ target }) => target !== TCP.target)
    return await this.#firstProblem(others, found, signal)
  }

  async #firstProblem(
    checks: readonly AnyCheck[],
    address: string | undefined,
    signal: AbortSignal,
  ): Promise<Problem | undefined> {
    const options = { signal, followsRedirects: true }
    const { prober } = this.#options
    const runs = checks.map((check) => prober.probe(planCheck(check, address), options))
    const problems = (await Promise.all(runs)).filter((problem) => problem !== undefined)
    return problems.find(({ isOwnFault }) => isOwnFault !== true) ?? problems[0]
  }
}
