/**
 * Finds out whether the endpoint of an external etcd is `etcd grpc-proxy`. The proxy does not name
 * itself, but it answers the renewal of a missing lease with a ttl of -1, where etcd answers 0.
 *
 * @module
 */

import { untilAborted, type Actor } from '@rollcall/runtime'
import { unlessFailed } from '../client/etcd-failure.ts'
import { KeepAliveStream, type KeepAliveOptions } from './keep-alive-stream.ts'

/** The greatest id, which is above those of all generations and roles. */
const MISSING_LEASE = (2n ** 63n - 1n).toString()
/** The node may have changed to another endpoint, or an operator may have replaced the endpoint. */
const PROBE_EVERY_MS = 2_000
/** The proxy may use half of a renewal's timeout before it asks etcd. */
const TRIES = 3

export class ProxyProbe implements Actor {
  readonly #options: KeepAliveOptions
  #isGrpcProxy = false
  #first: Promise<void> | undefined

  constructor(options: KeepAliveOptions) {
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

  /** Uses a stream of its own, since a failure must not make the node change to another endpoint. */
  async #probe(): Promise<void> {
    for (let tries = 0; tries < TRIES; tries += 1) {
      const stream = KeepAliveStream.open(this.#options)
      const answer = await unlessFailed(stream.renew(MISSING_LEASE))
      stream.close()
      if (!answer) continue
      this.#isGrpcProxy = answer.seconds < 0
      return
    }
  }
}
