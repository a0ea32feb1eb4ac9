/**
 * Tracks which nodes are alive. Nodes gossip heartbeats with their age, so a broken link between two
 * nodes has no effect while a third node hears both.
 *
 * All times are plane times, which exclude the stalls of this node. A stall therefore does not make
 * other nodes look lost.
 *
 * @module
 */

import { LOST_MS, UNKNOWN } from '../../constants.ts'
import type { HomeStanding } from '../../table/entry.ts'
import type { Origin } from '../../record/stamp.ts'
import type { Beat } from '../wire/messages.ts'

interface Heard {
  inc: number
  counter: number
  /** Plane time at which the newest beat was sent, calculated from its age. */
  heardAtMs: number
  /** Plane time at which the node was heard first, or again after a loss. */
  backAtMs: number
  /** Plane time at which the last sync that covered this node's records began. */
  syncedAtMs: number
}

export class Members {
  readonly #heard = new Map<string, Heard>()
  /** The last incarnation of each node that has left. Its beats are ignored. */
  readonly #left = new Map<string, number>()
  #bootAtMs: number

  constructor(nowMs: number) {
    this.#bootAtMs = nowMs
  }

  /** Plane time since which this node has been listening for beats. */
  get bootAtMs(): number {
    return this.#bootAtMs
  }

  /** Clears all beats, when this node takes a new incarnation. */
  startOver(nowMs: number): void {
    this.#heard.clear()
    this.#bootAtMs = nowMs
  }

  /**
   * Records a beat. Returns true for the first beat of a node. An incarnation above `incMax` comes
   * from a clock that was so far ahead that the node's next process starts below it. So in that case
   * the more recent beat counts, and not the higher number.
   */
  hear({ node, inc, counter, ageMs }: Beat, nowMs: number, incMax = Infinity): boolean {
    const left = this.#left.get(node) ?? 0
    if (left > incMax && inc <= incMax && ageMs < LOST_MS) this.#left.delete(node)
    else if (inc <= left) return false
    const sentAtMs = nowMs - ageMs
    const heard = this.#heard.get(node)
    if (!heard) {
      const fresh = { inc, counter, heardAtMs: sentAtMs, backAtMs: nowMs, syncedAtMs: UNKNOWN }
      this.#heard.set(node, fresh)
      return true
    }
    const isLater = Math.max(inc, heard.inc) > incMax ? sentAtMs > heard.heardAtMs : inc > heard.inc
    const isNewLife = inc !== heard.inc && isLater
    if (!isNewLife && (inc !== heard.inc || counter <= heard.counter)) return false
    const wasLost = nowMs - heard.heardAtMs >= LOST_MS
    heard.inc = inc
    heard.counter = counter
    heard.heardAtMs = isNewLife ? sentAtMs : Math.max(heard.heardAtMs, sentAtMs)
    if (wasLost && nowMs - heard.heardAtMs < LOST_MS) heard.backAtMs = nowMs
    return false
  }

  /**
   * Records that an incarnation of a node has left or was removed. A later incarnation may already
   * be known.
   */
  leave(node: string, inc: number): void {
    this.#left.set(node, Math.max(inc, this.#left.get(node) ?? 0))
    if (this.incarnationOf(node) <= inc) this.#heard.delete(node)
  }

  /** True when this incarnation has heard of the node. */
  isKnown(node: string): boolean {
    return this.#heard.has(node) || this.#left.has(node)
  }

  isAlive(node: string, nowMs: number): boolean {
    const heard = this.#heard.get(node)
    return heard !== undefined && nowMs - heard.heardAtMs < LOST_MS
  }

  /** Returns the other nodes that are alive, whether or not they are registered as members. */
  alive(nowMs: number): string[] {
    return [...this.#heard.keys()].filter((node) => this.isAlive(node, nowMs))
  }

  /**
   * Returns those of `nodes` whose changes this node has all received. Excludes nodes that are
   * back, but have not been synchronized yet.
   */
  known(nodes: readonly string[], nowMs: number): string[] {
    const doubted = this.doubted(nowMs)
    return nodes.filter((node) => this.isAlive(node, nowMs) && !doubted.includes(node))
  }

  /** Milliseconds since the last beat of a node; undefined without any beat. */
  silentMs(node: string, nowMs: number): number | undefined {
    const heard = this.#heard.get(node)
    return heard && nowMs - heard.heardAtMs
  }

  incarnationOf(node: string): number {
    return this.#heard.get(node)?.inc ?? 0
  }

  /** The standing of a home. An unknown home is `doubted` until this node has listened for `LOST_MS`. */
  standing(home: Origin, nowMs: number): Exclude<HomeStanding, 'own'> {
    const heard = this.#heard.get(home.node)
    if (home.inc <= (this.#left.get(home.node) ?? 0)) return 'lost'
    if (!heard) return nowMs - this.#bootAtMs < LOST_MS ? 'doubted' : 'lost'
    if (home.inc < heard.inc || nowMs - heard.heardAtMs >= LOST_MS) return 'lost'
    return heard.syncedAtMs >= heard.backAtMs ? 'trusted' : 'doubted'
  }

  /** Plane time at which a home was lost. Uses `nowMs` for a home that was never heard. */
  lostAtMs(home: Origin, nowMs: number): number {
    const heard = this.#heard.get(home.node)
    if (heard?.inc !== home.inc) return nowMs
    return Math.max(heard.heardAtMs + LOST_MS, this.#bootAtMs)
  }

  /** Nodes that are alive, but have to be synchronized before this node trusts them. */
  doubted(nowMs: number): string[] {
    return [...this.#heard]
      .filter(([, { heardAtMs, syncedAtMs, backAtMs }]) => {
        return nowMs - heardAtMs < LOST_MS && syncedAtMs < backAtMs
      })
      .map(([node]) => node)
  }

  /** Records a sync that included the records of a node. */
  synced(node: string, startedAtMs: number): void {
    const heard = this.#heard.get(node)
    if (heard) heard.syncedAtMs = Math.max(heard.syncedAtMs, startedAtMs)
  }

  /**
   * Returns the beats of other nodes for gossip. Includes nodes that have left: if such a node returns
   * with an older incarnation, because its wall clock went back, it learns of the later one.
   */
  beats(nowMs: number): Beat[] {
    const heard = [...this.#heard].map(([node, { inc, counter, heardAtMs }]) => ({
      node,
      inc,
      counter,
      ageMs: Math.max(0, nowMs - heardAtMs),
    }))
    const left = [...this.#left].map(([node, inc]) => ({
      node,
      inc,
      counter: 0,
      ageMs: 2 * LOST_MS,
    }))
    return [...heard, ...left.filter(({ node }) => !this.#heard.has(node))]
  }
}
