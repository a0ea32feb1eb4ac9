/**
 * Decides which addresses to dial: seeds, members, and nodes that connect to this node.
 *
 * @module
 */

import type { PlaneCore } from '../../plane-core.ts'
import { members } from './membership.ts'
import type { PeerIdentity, PeerTransport } from '../peer-transport.ts'
import type { Routes } from '../routes.ts'

/** How long this node waits for another node with its own id to answer. */
const PROBE_MS = 1_000
/** How long this node waits before it dials a new member, since a seed may already lead to it. */
const DIAL_AFTER_MS = 1_000

export interface DiallingOptions {
  readonly core: PlaneCore
  readonly routes: Routes
  readonly transport: PeerTransport
  /** The address of this node. */
  readonly address: () => string
  readonly seeds: readonly string[]
  /** See `ReplicatorOptions`. */
  readonly mayDial?: (seed: string) => boolean
}

export class MemberDialler {
  readonly #options: DiallingOptions
  /** The seeds that are being dialled. Until then, a seed is treated like any other address. */
  readonly #seeds = new Set<string>()
  /** The members, with the plane time at which each became known. */
  readonly #known = new Map<string, number>()
  /** The addresses that were dialled for each node, other than seeds. */
  readonly #dialled = new Map<string, Set<string>>()
  #isStarted = false
  #probe: { readonly address: string; readonly sinceMs: number } | undefined

  constructor(options: DiallingOptions) {
    this.#options = options
  }

  /** Starts to dial each seed that may be dialled by now. */
  dialSeeds(): void {
    const { seeds, mayDial, transport } = this.#options
    this.#isStarted = true
    for (const seed of seeds) {
      if (this.#seeds.has(seed) || mayDial?.(seed) === false) continue
      this.#seeds.add(seed)
      for (const addresses of this.#dialled.values()) addresses.delete(seed)
      transport.connect(seed)
    }
  }

  /** Dials a node that has connected to this node, unless there is a channel to it. */
  dialBack({ node, address }: PeerIdentity): void {
    // The boot waits for the answer of each seed, and would miss an answer before its start.
    if (!this.#isStarted && this.#options.seeds.includes(address)) return
    if (this.#options.routes.links.get(node)?.connected !== true) this.#dial(node, address)
  }

  /** Stops dialling the other addresses of a node that was reached at the addresses in `open`. */
  connected(node: string, open: ReadonlySet<string>): void {
    for (const address of this.#dialled.get(node) ?? []) {
      if (!open.has(address)) this.#hangUp(node, address)
    }
  }

  /** True when the node was a member at the last tick. */
  isMember(node: string): boolean {
    return this.#known.has(node)
  }

  /** Dials new members, and calls `drop` for former members. */
  tick(nowMs: number, drop: (node: string) => void): void {
    const { node: self } = this.#options.core.options
    this.dialSeeds()
    const present = new Set<string>()
    for (const { node, address } of members(this.#options.core)) {
      present.add(node)
      if (node === self) this.#probeOwn(address, nowMs)
      else this.#reach(node, address, nowMs)
    }
    for (const node of this.#known.keys()) {
      if (present.has(node)) continue
      this.#known.delete(node)
      for (const address of this.#dialled.get(node) ?? []) this.#hangUp(node, address)
      drop(node)
    }
  }

  /** True while this node checks whether another process uses its id. */
  isProbing(nowMs: number): boolean {
    return this.#probe !== undefined && nowMs - this.#probe.sinceMs < PROBE_MS
  }

  #reach(node: string, address: string, nowMs: number): void {
    // Create the link before there is a channel, since another peer may relay messages to the node.
    const link = this.#options.routes.linkTo(node, nowMs)
    const sinceMs = this.#known.get(node)
    if (sinceMs === undefined) this.#known.set(node, nowMs)
    // Wait before dialling, since a seed may lead to the same node under another address.
    else if (nowMs - sinceMs >= DIAL_AFTER_MS && !link.connected) {
      this.#dial(node, address)
    }
  }

  #dial(node: string, address: string): void {
    const dialled = this.#dialled.get(node) ?? new Set()
    if (this.#seeds.has(address) || dialled.has(address)) return
    this.#dialled.set(node, dialled.add(address))
    this.#options.transport.connect(address)
  }

  #hangUp(node: string, address: string): void {
    this.#dialled.get(node)?.delete(address)
    // The address may now belong to another node, after a restart with another id.
    const other = this.#options.routes.nodeAt(address)
    if (other !== undefined && other !== node) return
    for (const addresses of this.#dialled.values()) if (addresses.has(address)) return
    // The transport does not report that this channel closed, so remove the address here. The node
    // is then dialled again when it returns.
    this.#options.routes.links.get(node)?.open.delete(address)
    this.#options.transport.disconnect(address)
  }

  /** Dials another address that is registered for the id of this node: an earlier process, or a second node with the same id. */
  #probeOwn(address: string, nowMs: number): void {
    if (address === this.#options.address() || address === '') {
      if (this.#probe && !this.#seeds.has(this.#probe.address)) {
        this.#options.transport.disconnect(this.#probe.address)
      }
      this.#probe = undefined
    } else if (this.#probe?.address !== address) {
      this.#probe = { address, sinceMs: nowMs }
      this.#options.transport.connect(address)
    }
  }
}
