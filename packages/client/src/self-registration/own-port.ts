/**
 * Finds the address at which a port of this machine answers.
 *
 * @module
 */

import { exponentialDelayMs, type Clock, type Logger } from '@rollcall/runtime'
import type { Host } from './host.ts'

const LOOPBACKS = ['127.0.0.1', '[::1]']
const ANSWER_WITHIN_MS = 1_000
const RETRY_FIRST_MS = 50
const RETRY_MAX_MS = 2_000
/**
 * When to warn about a silent port. A program that registers before it listens usually listens by
 * then.
 */
const WARN_AFTER_MS = 10_000

/** How others reach a program that this process registers. */
export interface Endpoint {
  readonly port: OwnPort | undefined
  /** All addresses that may be published: the given addresses, followed by the port's URLs. */
  readonly addresses: readonly string[]
  /** The hostname that is published beside a loopback address. */
  readonly machine: string | undefined
}

export function endpointOf(
  given: readonly string[],
  number: number | undefined,
  { host, log }: { readonly host: Host; readonly log: Logger },
): Endpoint {
  const port = number === undefined ? undefined : new OwnPort(number, host, log)
  // No hostname is needed if the user gave the address and the registry is on loopback.
  const machine = port || host.hasRemoteRegistry ? host.hostname : undefined
  return { port, addresses: [...given, ...(port?.urls ?? [])], machine }
}

export class OwnPort {
  readonly number: number
  /** The URL with the address of the network card. */
  readonly onCard: string
  readonly #onLoopback: readonly string[]
  readonly #host: Host
  readonly #log: Logger
  #hasWarned = false

  constructor(port: number, host: Host, log: Logger) {
    this.number = port
    this.onCard = `http://${host.address}:${port}`
    this.#onLoopback = LOOPBACKS.map((loopback) => `http://${loopback}:${port}`)
    this.#host = host
    this.#log = log
  }

  /** Every URL that `find` may return. */
  get urls(): readonly string[] {
    return [this.onCard, ...this.#onLoopback]
  }

  /**
   * Returns the URL at which the port answers: `onCard`, or a loopback URL if the port answers only
   * there. Returns undefined if the port does not answer.
   */
  async find(): Promise<string | undefined> {
    if (await this.#answers(this.onCard)) return this.onCard
    for (const url of this.#onLoopback) {
      if (!(await this.#answers(url))) continue
      // A program on all addresses may have begun to listen since the first probe.
      if (await this.#answers(this.onCard)) return this.onCard
      this.#warnOfLoopback(url)
      return url
    }
    return undefined
  }

  /** Repeats `find` until the port answers. Returns undefined if `signal` aborts first. */
  async findLater(clock: Clock, signal: AbortSignal): Promise<string | undefined> {
    const retries = { firstMs: RETRY_FIRST_MS, maxMs: RETRY_MAX_MS }
    let failures = 0
    let warnAtMs = clock.monotonicMs() + WARN_AFTER_MS
    while (await clock.sleep(exponentialDelayMs(failures, retries), signal)) {
      const url = await this.find()
      if (url !== undefined) return signal.aborted ? undefined : url
      failures += 1
      if (signal.aborted || clock.monotonicMs() < warnAtMs) continue
      warnAtMs = Infinity
      const reason = `Nothing answers at ${this.onCard}. Check the port, and let the program listen on all addresses.`
      this.#log.warn({ reason }, 'other machines cannot reach this instance')
    }
    return undefined
  }

  #answers(url: string): Promise<boolean> {
    return this.#host.probe(url, ANSWER_WITHIN_MS)
  }

  #warnOfLoopback(url: string): void {
    if (this.#hasWarned || !this.#host.hasRemoteRegistry) return
    this.#hasWarned = true
    const reason = `The port answers at ${url}, but not at ${this.onCard}. Let the program listen on all addresses.`
    this.#log.warn({ reason }, 'other machines cannot reach this instance')
  }
}
