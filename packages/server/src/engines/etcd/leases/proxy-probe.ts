/**
 * Finds out whether the endpoint of an external etcd is `etcd grpc-proxy`. The proxy does not name
 * itself, but it answers the renewal of a missing lease with a ttl of -1, where etcd answers 0.
 *
 * @module
 */

import { unlessCode } from '@rollcall/protocol/errors'
import { untilAborted, type Actor, type Clock } from '@rollcall/runtime'
import type { KeepAliveAnswer } from './keep-alive-stream.ts'

/** The greatest id, which is above those of all generations and roles. */
const MISSING_LEASE = (2n ** 63n - 1n).toString()
/** The node may have changed to another endpoint, or an operator may have replaced the endpoint. */
const PROBE_EVERY_MS = 2_000

export interface ProxyProbeOptions {
  readonly clock: Clock
  readonly renew: (lease: string) => Promise<KeepAliveAnswer>
}

export class ProxyProbe implements Actor {
  readonly #options: ProxyProbeOptions
  #isGrpcProxy = false
  #first: Promise<void> | undefined

  constructor(options: ProxyProbeOptions) {
    this.#options = options
  }

  get isGrpcProxy(): boolean {
    return this.#isGrpcProxy
  }

  /** Resolves when the first probe has been answered, or has failed. */
  untilProbed(): Promise<void> {
    this.#first ??= this.#probe()
    return this.#first
  }

  /** A stop does not wait for a probe of an unreachable etcd. It fails when the engine closes. */
  async run(signal: AbortSignal): Promise<void> {
    await Promise.race([this.#repeat(signal), untilAborted(signal)])
  }

  async #repeat(signal: AbortSignal): Promise<void> {
    await this.untilProbed()
    while (await this.#options.clock.sleep(PROBE_EVERY_MS, signal)) await this.#probe()
  }

  async #probe(): Promise<void> {
    const answer = await unlessCode('any', () => this.#options.renew(MISSING_LEASE))
    if (answer) this.#isGrpcProxy = answer.seconds < 0
  }
}
