/**
 * Decides when a node may serve after a start or a long stall: when it has synchronized with its
 * peers, or when no peer answers. A sync that makes progress may take as long as it needs.
 *
 * @module
 */

import { DISCOVERY_SERVICE } from '@rollcall/protocol'
import type { PlaneCore } from '../plane-core.ts'
import { BEAT_MS, BOOT_ALONE_MS, BOOT_MAX_MS, BOOT_OTHERS_MS } from './constants.ts'

/** How a boot ended: with the instances copied from peers, or without any peer. */
export type BootEnd = 'peers' | 'alone'

export class Boot {
  readonly #startedAtMs: number
  /** Plane time of the start, or of the last page of a sync. */
  #progressAtMs: number
  /** Configured addresses or known nodes that have not answered yet. */
  readonly #unanswered: Set<string>
  /** Unanswered addresses at which a process accepts connections. */
  readonly #reached = new Set<string>()
  readonly #asked = new Set<string>()
  readonly #synced = new Set<string>()
  readonly #unreadyAtMs = new Map<string, number>()

  /** `expected` lists the addresses or nodes from which the boot expects an answer. */
  constructor(expected: Iterable<string>, nowMs: number) {
    this.#startedAtMs = nowMs
    this.#progressAtMs = nowMs
    this.#unanswered = new Set(expected)
  }

  /** Records whether a process accepts connections at an address. It may be too busy to answer. */
  reached(address: string, isReached: boolean): void {
    if (isReached && this.#unanswered.has(address)) this.#reached.add(address)
    else this.#reached.delete(address)
  }

  /** Records the node at an address, or `undefined` when the address is not a peer. */
  answered(address: string, node: string | undefined): void {
    this.#unanswered.delete(address)
    this.#reached.delete(address)
    if (node === undefined) return
    this.#unanswered.delete(node)
    this.#asked.add(node)
  }

  /**
   * Records that a sync with a peer failed. Tries it again unless another sync succeeded: the peer may
   * only be slow, and without its answer this node would serve incomplete lists.
   */
  failed(node: string): void {
    this.#asked.delete(node)
    if (this.#synced.size === 0) this.#asked.add(node)
  }

  /**
   * Records that a peer has disconnected. It may connect again: after a long stall, all channels may be
   * broken, and without a sync this node would serve old data.
   */
  gone(node: string): void {
    if (this.#asked.delete(node) && !this.#synced.has(node)) this.#unanswered.add(node)
  }

  /** Records that a peer has sent a page of a sync, and that more will follow. */
  progressed(nowMs: number): void {
    this.#progressAtMs = nowMs
  }

  synced(node: string): void {
    this.#asked.add(node)
    this.#synced.add(node)
  }

  /** Records that a peer is booting too, and cannot answer a sync yet. */
  unready(node: string, nowMs: number): void {
    this.#unreadyAtMs.set(node, nowMs)
  }

  /**
   * Returns the next peer to sync with. The first sync copies most records, and later syncs copy
   * only differences.
   */
  next(nowMs: number): string | undefined {
    for (const node of this.#asked) {
      const unreadyAtMs = this.#unreadyAtMs.get(node)
      if (unreadyAtMs !== undefined && nowMs - unreadyAtMs < BEAT_MS) continue
      if (!this.#synced.has(node)) return node
    }
    return undefined
  }

  /** Returns undefined while the boot continues. */
  end(nowMs: number): BootEnd | undefined {
    const tookMs = nowMs - this.#startedAtMs
    const silentMs = nowMs - this.#progressAtMs
    const isSynced = this.#synced.size > 0
    for (const node of this.#asked) {
      const isAwaited = !this.#synced.has(node) && !this.#unreadyAtMs.has(node)
      if (isAwaited && silentMs < BOOT_MAX_MS) return undefined
    }
    if (this.#unanswered.size === 0) return isSynced ? 'peers' : 'alone'
    if (isSynced && tookMs >= BOOT_OTHERS_MS) return 'peers'
    const aloneAtMs = this.#reached.size > 0 ? BOOT_MAX_MS : BOOT_ALONE_MS
    return silentMs >= aloneAtMs ? 'alone' : undefined
  }
}

/** True when an instance of this zone is visible here, other than the nodes of the registry. */
export function showsInstances({ table }: Pick<PlaneCore, 'table'>): boolean {
  for (const { name, ownCount } of table.services()) {
    if (name !== DISCOVERY_SERVICE && ownCount > 0) return true
  }
  return false
}
