/**
 * The connections of one client to a cluster. As in the SDK, it uses one node until a request fails there,
 * and then the next one.
 *
 * @module
 */

import { Backoff, systemClock, systemRandom } from '@rollcall/runtime'
import type { Request } from '../clients/requests.ts'
import { textOf } from '../drivers/connections/response-reader.ts'
import { Caller, Refusal } from '../storm/caller.ts'

/** The timeout and the pauses of the SDK. */
const TIMEOUT_MS = 10_000
const RETRY = { firstMs: 100, maxMs: 1_000, random: systemRandom }
const RECONNECT = { firstMs: 1_000, maxMs: 15_000, random: systemRandom }

export class MovingConnections implements Disposable {
  /** The last time at which a request or watch succeeded after a failure. */
  servedAgainAtMs = 0
  readonly #urls: readonly string[]
  readonly #address: string
  readonly #closing = new AbortController()
  readonly #open = new Set<Caller>()
  #idle: Caller[] = []
  /** Counts the moves, from the first node. */
  #turn = 0

  /** Starts with the first of `urls`. */
  constructor(urls: readonly string[], address: string) {
    this.#urls = urls
    this.#address = address
  }

  /** Sends a request until a node answers it, and returns the body. Rejects if a retry cannot help. */
  async ask(request: Request, n: number): Promise<string> {
    const backoff = new Backoff(RETRY)
    for (let failures = 0; ;) {
      const [turn, caller] = [this.#turn, this.#caller()]
      const disarm = systemClock.after(TIMEOUT_MS, () => caller.close())
      try {
        const text = textOf(await caller.ask(request, n).finally(disarm))
        if (failures > 0) this.servedAgainAtMs = systemClock.monotonicMs()
        if (turn === this.#turn) this.#idle.push(caller)
        else this.#close(caller)
        return text
      } catch (error) {
        this.#leave(turn, caller, error)
        failures += 1
        if (failures % this.#urls.length === 0) await this.pause(backoff.nextMs())
      }
    }
  }

  /** Keeps a watch open, which calls `onServed` with each answer. Rejects if a retry cannot help. */
  async follow(watch: (caller: Caller, onServed: () => void) => Promise<void>): Promise<void> {
    const backoff = new Backoff(RECONNECT)
    let hasFailed = false
    const onServed = (): void => {
      if (hasFailed) this.servedAgainAtMs = systemClock.monotonicMs()
      hasFailed = false
      backoff.reset()
    }
    for (; ; await this.pause(backoff.nextMs())) {
      const [turn, caller] = [this.#turn, this.#caller()]
      await watch(caller, onServed).catch((error: unknown) => this.#leave(turn, caller, error))
      hasFailed = true
    }
  }

  /** Rejects when the connections are closed. */
  async pause(ms: number): Promise<void> {
    await systemClock.sleep(ms, this.#closing.signal)
    this.#closing.signal.throwIfAborted()
  }

  get isClosed(): boolean {
    return this.#closing.signal.aborted
  }

  [Symbol.dispose](): void {
    this.#closing.abort()
    for (const caller of this.#open) caller.close()
  }

  #caller(): Caller {
    this.#closing.signal.throwIfAborted()
    const url = this.#urls[this.#turn % this.#urls.length] ?? ''
    const caller = this.#idle.pop() ?? new Caller({ url, requests: 0 }, this.#address)
    this.#open.add(caller)
    return caller
  }

  /** A late failure at an earlier node moves nothing. */
  #leave(turn: number, caller: Caller, error: unknown): void {
    this.#close(caller)
    if (error instanceof Refusal && error.status < 500 && error.status !== 429) throw error
    if (turn !== this.#turn) return
    this.#turn += 1
    for (const idle of this.#idle) this.#close(idle)
    this.#idle = []
  }

  #close(caller: Caller): void {
    caller.close()
    this.#open.delete(caller)
  }
}
