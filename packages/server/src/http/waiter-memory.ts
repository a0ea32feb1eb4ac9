/**
 * Counts the memory of long polls, watches and subscriptions, and shares it among client addresses.
 *
 * @module
 */

import type { IncomingMessage } from 'node:http'
import { RegistryError } from '@rollcall/protocol'
import type { MemoryHolder, MemoryShare } from '@rollcall/runtime'

/** The heap that a waiter needs in addition to its connection, as measured on Node.js 20. */
export const WAITER_BYTES = {
  /** A long poll on the fast path, or a stream of events. */
  plain: 7_000,
  /** A long poll that keeps the objects of the framework. */
  routed: 12_000,
  /**
   * The estimated heap for each byte of the URL and the headers, which are kept both as received
   * and as parsed.
   */
  headByte: 2,
  /** For each service or key of a waiter that watches several. */
  subject: 400,
  /** A subscription on a gRPC connection. */
  subscription: 1_400,
} as const

/** Returns the memory for the head of a request, whose size the client chooses. */
export function headBytesOf({ url = '', rawHeaders }: IncomingMessage): number {
  return WAITER_BYTES.headByte * rawHeaders.reduce((sum, text) => sum + text.length, url.length)
}

export interface WaiterShares {
  readonly usual: MemoryShare
  /**
   * A slightly larger share. While one address holds most of the memory, the other addresses may
   * use this share.
   */
  readonly reserve: Pick<MemoryShare, 'makeRoom'>
}

export interface Claim {
  readonly address: string
  /** Ends the waiter, because the node needs its memory. */
  readonly evict: (error: RegistryError) => void
  /** The memory counted for this claim. Only `WaiterMemory` writes it. */
  bytes: number
}

export class WaiterMemory implements MemoryHolder {
  readonly #shares: WaiterShares
  /** The claims that have memory, the oldest first. */
  readonly #claims = new Set<Claim>()
  readonly #bytesByAddress = new Map<string, number>()
  #bytes = 0
  /** The last address that held more than half of the bytes. */
  #largest = ''

  constructor(shares: WaiterShares) {
    this.#shares = shares
    shares.usual.add(this)
  }

  get heldBytes(): number {
    return this.#bytes
  }

  /** Sets the size of a claim. Throws `too_many_watchers` if it grows and the node has no room. */
  resize(claim: Claim, bytes: number): void {
    const growth = bytes - claim.bytes
    if (growth > 0 && !this.#hasRoom(claim.address, growth)) throw noMemory()
    claim.bytes = bytes
    this.#bytes += growth
    if (bytes > 0) this.#claims.add(claim)
    else this.#claims.delete(claim)
    const ofAddress = this.#bytesOf(claim.address) + growth
    if (ofAddress > 0) this.#bytesByAddress.set(claim.address, ofAddress)
    else this.#bytesByAddress.delete(claim.address)
    if (ofAddress > this.#bytes / 2) this.#largest = claim.address
  }

  /** Frees memory by ending the newest waiters of the addresses that hold the most memory. */
  release(bytes: number): void {
    const goalBytes = this.#bytes - bytes
    const byShare = [...this.#claims]
      .toReversed()
      .toSorted((one, other) => this.#bytesOf(other.address) - this.#bytesOf(one.address))
    const error = noMemory()
    for (const claim of byShare) {
      if (this.#bytes <= goalBytes) return
      this.resize(claim, 0)
      claim.evict(error)
    }
  }

  #hasRoom(address: string, bytes: number): boolean {
    const { usual, reserve } = this.#shares
    if (usual.makeRoom(bytes)) return true
    const isCrowdedOut = address !== this.#largest && this.#bytesOf(this.#largest) > this.#bytes / 2
    return isCrowdedOut && reserve.makeRoom(bytes)
  }

  #bytesOf(address: string): number {
    return this.#bytesByAddress.get(address) ?? 0
  }
}

function noMemory(): RegistryError {
  const message =
    'This node has no memory for more watchers and long polls; use another node, retry later, or give the node more memory.'
  return new RegistryError('too_many_watchers', message, { details: { reason: 'memory' } })
}
