/**
 * Hashes of keys and stamps. Nodes compare them, so they must not change between releases.
 *
 * @module
 */

import type { InstanceKey } from './instance-key.ts'
import type { Origin, Stamp } from './stamp.ts'

/** Two lanes of 32 bits. */
export type Sum = readonly [number, number]

/** The two halves of a hash while it is computed. */
export class Lanes {
  a: number
  b: number

  constructor(key: number) {
    this.a = key | 0
    this.b = finish(key ^ OTHER_SEED) | 0
  }

  add(value: number): void {
    this.a = mix(this.a, value)
    this.b = mix(Math.imul(this.b, OTHER_SEED), value)
  }

  addStamp(stamp: Stamp | undefined): void {
    const at = stamp?.at ?? 0
    // The low word. The remainder operator would call the slow `fmod`.
    this.add(at | 0)
    this.add(Math.floor(at / WORD))
    this.add(stamp ? originHash(stamp.by) : 0)
  }

  finish(): Sum {
    return [finish(this.a), finish(this.b)]
  }
}

const SEED = 0x2f0b_4c47
export const OTHER_SEED = 0x1b87_3593
const WORD = 4_294_967_296

export function hashKey({ env, service, zone, id }: InstanceKey, seed: number = SEED): number {
  const ofService = hashText(hashText(seed, env), service)
  return finish(hashText(hashText(ofService, zone), id))
}

export function hashText(seed: number, text: string): number {
  let hash = mix(seed, text.length)
  for (let at = 0; at < text.length; at += 1) {
    hash = Math.imul(hash ^ text.charCodeAt(at), 0x0100_0193)
  }
  return hash
}

/** A cache, since a few origins created nearly all stamps. */
const origins = new WeakMap<Origin, number>()

function originHash(origin: Origin): number {
  let hash = origins.get(origin)
  if (hash === undefined) {
    hash = finish(mix(hashText(SEED, origin.node), origin.inc % WORD))
    origins.set(origin, hash)
  }
  return hash
}

/** One round of MurmurHash3 (Appleby, public domain). */
function mix(hash: number, value: number): number {
  let word = Math.imul(value | 0, 0xcc9e_2d51)
  word = (word << 15) | (word >>> 17)
  const mixed = hash ^ Math.imul(word, 0x1b87_3593)
  return (Math.imul((mixed << 13) | (mixed >>> 19), 5) + 0xe654_6b64) | 0
}

function finish(hash: number): number {
  let mixed = hash ^ (hash >>> 16)
  mixed = Math.imul(mixed, 0x85eb_ca6b)
  mixed ^= mixed >>> 13
  mixed = Math.imul(mixed, 0xc2b2_ae35)
  return (mixed ^ (mixed >>> 16)) >>> 0
}
