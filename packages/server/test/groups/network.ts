/**
 * Simulated machines whose clocks run at different rates, and calls between them that may be slow
 * or lost.
 *
 * @module
 */

import { RegistryError } from '@rollcall/protocol'
import { seededRandom, type Random } from '@rollcall/runtime'
import { EventQueue } from '../../src/testing/simulation/event-queue.ts'
import { SimProcess } from '../../src/testing/simulation/sim-process.ts'

const TIMEOUT_MS = 3_000
/** The share of messages that take seconds while faults are injected. */
const SLOW_SHARE = 0.01

export interface Route {
  readonly from: SimProcess
  readonly to: SimProcess
  readonly timeoutMs?: number | undefined
  readonly signal?: AbortSignal | undefined
}

export class Network {
  readonly queue = new EventQueue()
  readonly random: Random
  /** Processes whose messages are lost. */
  readonly mute = new Set<SimProcess>()
  /** Processes that receive no messages. */
  readonly deaf = new Set<SimProcess>()
  isCalm = true
  readonly #fastestRate: number

  constructor(seed: number, fastestRate: number) {
    this.random = seededRandom(seed)
    this.#fastestRate = fastestRate
  }

  between(least: number, most: number): number {
    return least + this.random() * (most - least)
  }

  pick<Item>(items: readonly Item[]): Item {
    return items[Math.floor(this.random() * items.length)] as Item
  }

  /** Two of three clocks have an extreme rate. */
  spawn(): SimProcess {
    const { queue, random } = this
    const rate = this.pick([1, this.#fastestRate, this.between(1, this.#fastestRate)])
    return new SimProcess({ queue, random, rate, wallMs: () => queue.nowMs })
  }

  /** Runs `serve` in another process. A request may still arrive after its time-out. */
  call<Answer>(route: Route, serve: () => Promise<Answer>): Promise<Answer> {
    const { from, to, timeoutMs = TIMEOUT_MS, signal } = route
    return new Promise((resolve, reject) => {
      signal?.throwIfAborted()
      const settle = (outcome: Promise<Answer>) => {
        cancel()
        signal?.removeEventListener('abort', abort)
        outcome.then(resolve, reject)
      }
      const abort = () => settle(Promise.reject(signal?.reason))
      const cancel = from.clock.after(timeoutMs, () => settle(Promise.reject(NO_ANSWER)))
      signal?.addEventListener('abort', abort)
      this.#send(from, to, () => {
        const outcome = serve()
        const answer = () => this.#send(to, from, () => settle(outcome))
        outcome.then(answer, answer)
      })
    })
  }

  /** Resolves in the receiver, as soon as a stream can deliver its next item. */
  stream({ from, to }: Route): Promise<void> {
    return new Promise((resolve) => {
      const attempt = () => {
        if (!this.#send(from, to, resolve)) this.queue.after(500, attempt)
      }
      attempt()
    })
  }

  /** Advances the time, and lets all promises settle after each event. */
  async pass(ms: number): Promise<void> {
    const untilMs = this.queue.nowMs + ms
    do await new Promise((settled) => process.nextTick(settled))
    while (this.queue.runNext(untilMs))
  }

  #send(from: SimProcess, to: SimProcess, receive: () => void): boolean {
    if (this.mute.has(from) || this.deaf.has(to)) return false
    const isSlow = !this.isCalm && this.random() < SLOW_SHARE
    this.queue.after(this.between(0, isSlow ? 6_000 : 20), () => to.arrive(receive))
    return true
  }
}

const NO_ANSWER = new RegistryError('outcome_unknown', 'The request got no answer in time.')
