/**
 * Chooses the node from which this node copies another zone. One node of this zone, the relay,
 * follows a node of the other zone, and the relay's peers follow the relay. There is no election: a
 * node that hears of no relay becomes the relay, and if there are two relays, the lower-ranked
 * relay follows the other.
 *
 * @module
 */

import type { Clock } from '@rollcall/runtime'
import { hashRecord } from '../table/digest.ts'
import { EMPTY_RECORD } from '../record/record.ts'
import { RETRY_SOURCE_MS, SOURCE_SILENT_MS, UNREACHABLE_MS } from './constants.ts'
import type { ZoneNote } from './messages.ts'
import type { Contacts } from './contacts.ts'

export interface SourcesOptions {
  readonly zone: string
  /** This node. */
  readonly self: { readonly node: string; readonly zone: string }
  readonly contacts: Pick<Contacts, 'nodesOf'>
  readonly clock: Pick<Clock, 'monotonicMs'>
}

/** The state of the follower. */
interface Progress {
  readonly source: string | undefined
  readonly phase: 'opening' | 'syncing' | 'synced' | undefined
  readonly currentAtMs: number
  readonly changedAtMs: number
}

export class Sources {
  readonly #options: SourcesOptions
  /** The recent notes from the peers in this zone. */
  readonly #notes = new Map<string, ZoneNote & { readonly atMs: number }>()
  /** The recent failures, oldest first. */
  readonly #failedAtMs = new Map<string, number>()

  constructor(options: SourcesOptions) {
    this.#options = options
  }

  noted(peer: string, note: ZoneNote): void {
    this.#notes.set(peer, { ...note, atMs: this.#options.clock.monotonicMs() })
  }

  failed(source: string): void {
    this.#failedAtMs.delete(source)
    this.#failedAtMs.set(source, this.#options.clock.monotonicMs())
  }

  /** Whether a source is a connected node of the other zone. */
  isDirect(source: string | undefined): boolean {
    return source !== undefined && this.#direct().includes(source)
  }

  /**
   * Whether the other zone has a connected node, other than `source`, that has not failed recently.
   */
  hasOtherThan(source: string): boolean {
    return this.#direct().some((node) => node !== source && !this.#hasFailed(node, RETRY_SOURCE_MS))
  }

  /** Returns the best source. It keeps the current source unless there is a reason to change. */
  choose({ source, phase, currentAtMs, changedAtMs }: Progress): string | undefined {
    const { self, contacts } = this.#options
    const isDirect = this.isDirect(source)
    const isPeer = source !== undefined && contacts.nodesOf(self.zone).includes(source)
    if (isPeer && (phase !== 'synced' || this.#notes.get(source)?.isRelay)) return source
    const isWorking = isDirect && phase !== 'opening'
    const peers = this.#peers(isWorking ? RETRY_SOURCE_MS : SOURCE_SILENT_MS)
    const relays = peers.filter(([, { isRelay }]) => isRelay).map(([peer]) => peer)
    const [relay] = this.#ranked(isWorking ? [self.node, ...relays] : relays)
    if (relay !== undefined) return relay === self.node ? source : relay
    // While the zone is unreachable, a node that has restarted takes the copy of a peer.
    const ownAtMs = Math.max(currentAtMs, changedAtMs) + UNREACHABLE_MS
    const ahead = peers.find(([, { atMs, ageMs = Infinity }]) => atMs - ageMs > ownAtMs)
    if (ahead) return ahead[0]
    if (isDirect) return source
    const failed = [...this.#failedAtMs.keys()]
    return this.#ranked(this.#direct()).sort(
      (left, right) => failed.indexOf(left) - failed.indexOf(right),
    )[0]
  }

  #direct(): readonly string[] {
    return this.#options.contacts.nodesOf(this.#options.zone)
  }

  /** Returns the peers with a recent note that have not failed for `pauseMs`. Forgets former nodes. */
  #peers(pauseMs: number): [string, ZoneNote & { readonly atMs: number }][] {
    const { self, contacts, clock } = this.#options
    const connected = contacts.nodesOf(self.zone)
    for (const [peer, { atMs }] of this.#notes) {
      if (clock.monotonicMs() - atMs > SOURCE_SILENT_MS) this.#notes.delete(peer)
    }
    for (const node of this.#failedAtMs.keys()) {
      if (!connected.includes(node) && !this.isDirect(node)) this.#failedAtMs.delete(node)
    }
    return [...this.#notes].filter(
      ([peer]) => connected.includes(peer) && !this.#hasFailed(peer, pauseMs),
    )
  }

  #hasFailed(node: string, withinMs: number): boolean {
    return this.#options.clock.monotonicMs() - (this.#failedAtMs.get(node) ?? -Infinity) < withinMs
  }

  /**
   * Sorts nodes by rendezvous hashing: all nodes of a zone get the same order, and each pair of
   * zones gets a different order.
   */
  #ranked(nodes: readonly string[]): string[] {
    const { zone, self } = this.#options
    const rank = (id: string): number =>
      hashRecord({ env: '', service: self.zone, zone, id }, EMPTY_RECORD)[1][0]
    return nodes.toSorted((left, right) => rank(left) - rank(right))
  }
}
