/**
 * The simulated links between nodes, with their faults.
 *
 * @module
 */

import type { Random } from '@rollcall/runtime'

/** The faults of a network. Shares are from 0 to 1. */
export interface Weather {
  readonly delayMinMs: number
  readonly delayMaxMs: number
  /** The share of messages with the longer delays below. */
  readonly slowShare: number
  readonly slowMinMs: number
  readonly slowMaxMs: number
  readonly lossShare: number
  readonly duplicateShare: number
}

/** A network with many faults. */
export const ROUGH: Weather = {
  delayMinMs: 2,
  delayMaxMs: 30,
  slowShare: 0.01,
  slowMinMs: 100,
  slowMaxMs: 600,
  lossShare: 0.01,
  duplicateShare: 0.02,
}

/** A network without losses and long delays. */
export const CALM: Weather = {
  ...ROUGH,
  delayMaxMs: 5,
  slowShare: 0,
  lossShare: 0,
  duplicateShare: 0,
}

/** The links between all nodes, with separate directions. */
export class Links {
  readonly #random: Random
  readonly #weather: Weather
  readonly #cut = new Set<string>()
  readonly #full = new Set<string>()
  readonly #slow = new Map<string, number>()

  constructor(random: Random, weather: Weather) {
    this.#random = random
    this.#weather = weather
  }

  /** Breaks one direction of a link. */
  cut(from: string, to: string): void {
    this.#cut.add(way(from, to))
  }

  heal(from: string, to: string): void {
    this.#cut.delete(way(from, to))
    this.#full.delete(way(from, to))
    this.#slow.delete(way(from, to))
  }

  healAll(): void {
    this.#cut.clear()
    this.#full.clear()
    this.#slow.clear()
  }

  /** Rejects messages at the sender, as with a full buffer. */
  fill(from: string, to: string): void {
    this.#full.add(way(from, to))
  }

  /** Increases the delay of one direction. */
  slow(from: string, to: string, byMs: number): void {
    this.#slow.set(way(from, to), byMs)
  }

  isCut(from: string, to: string): boolean {
    return this.#cut.has(way(from, to))
  }

  isFull(from: string, to: string): boolean {
    return this.#full.has(way(from, to))
  }

  /** True when messages arrive without an extra delay, in both directions. */
  isOpen(one: string, other: string): boolean {
    return this.#isFine(way(one, other)) && this.#isFine(way(other, one))
  }

  /** The extra delay of one direction; infinite while it delivers nothing. */
  lagMs(from: string, to: string): number {
    if (this.isCut(from, to) || this.isFull(from, to)) return Number.POSITIVE_INFINITY
    return this.#slow.get(way(from, to)) ?? 0
  }

  /** The delays after which copies of a message arrive: none, one or two. */
  deliveries(from: string, to: string): number[] {
    if (this.isCut(from, to) || this.#chance(this.#weather.lossShare)) return []
    const isTwice = this.#chance(this.#weather.duplicateShare)
    const first = this.delayMs(from, to)
    return isTwice ? [first, this.delayMs(from, to)] : [first]
  }

  /** The delay of one message. */
  delayMs(from: string, to: string): number {
    const { delayMinMs, delayMaxMs, slowShare, slowMinMs, slowMaxMs } = this.#weather
    const extraMs = this.#slow.get(way(from, to)) ?? 0
    const [minMs, maxMs] = this.#chance(slowShare)
      ? [slowMinMs, slowMaxMs]
      : [delayMinMs, delayMaxMs]
    return extraMs + minMs + this.#random() * (maxMs - minMs)
  }

  #isFine(name: string): boolean {
    return !this.#cut.has(name) && !this.#full.has(name) && !this.#slow.has(name)
  }

  #chance(share: number): boolean {
    return share > 0 && this.#random() < share
  }
}

function way(from: string, to: string): string {
  return `${from}>${to}`
}
