/**
 * The first four frames of a channel:
 *
 *     dialler ── greeting ──▶ accepter      identity and a fresh nonce
 *             ◀── greeting ──
 *             ──── proof ───▶               first, so that an unknown dialler gets no proof to attack
 *             ◀─── proof ────
 *
 * Without a secret on either side, the proofs are empty, and a node that requires a secret refuses
 * them. A dialler with an old secret sends a proof of each secret, and the accepter answers with a
 * proof of the secret that both have.
 *
 * The handshake is pure: it takes messages and returns the next step.
 *
 * @module
 */

import { isName, isObject } from '@rollcall/protocol'
import { tryJson } from '@rollcall/runtime'
import { commonVersion, type PeerIdentity } from '../../instances/index.ts'
import { PROTOCOL } from './constants.ts'
import { freshNonce, isProof, NONCE, proofOf, type Party, type Role } from './proof.ts'
import {
  CANNOT_ROTATE,
  refusalSentence,
  type SideWithoutSecret,
  type PeerRefusal,
} from './refusals.ts'

/** The step after a message. `open`: the other end is a peer; send `text` first, if any. */
export type HandshakeStep =
  | { readonly kind: 'send'; readonly text: string }
  | { readonly kind: 'open'; readonly peer: PeerIdentity; readonly text?: string }
  | { readonly kind: 'refuse'; readonly reason: PeerRefusal }

/** The proof that a node requires of the other end. */
export interface SecretRule {
  /** The secret that all nodes of the cluster share. */
  readonly secret: string | undefined
  /** The previous secret, which is accepted like `secret` while the cluster rotates its secret. */
  readonly oldSecret?: string | undefined
  /** If true and `secret` is undefined, this node neither accepts nor joins others. */
  readonly isSecretRequired: boolean
}

const ADDRESS_MAX_LENGTH = 300

/** One end of one handshake. */
export class Handshake {
  readonly #role: Role
  /** The secret, then the old one if there is one. */
  readonly #secrets: readonly (string | undefined)[]
  readonly #isBarred: boolean
  readonly #self: Party
  /**
   * The other end. It is set once its greeting was accepted, which means that both ends have a
   * secret or neither has.
   */
  #other: Party | undefined
  /** Whether the other end is a release that ignores the proof of an old secret. */
  #isOldProofIgnored = false

  constructor(role: Role, identity: PeerIdentity, rule: SecretRule) {
    const { secret, oldSecret, isSecretRequired } = rule
    this.#role = role
    this.#secrets = secret === undefined || oldSecret === undefined ? [secret] : [secret, oldSecret]
    this.#isBarred = isSecretRequired && secret === undefined
    this.#self = { identity, nonce: freshNonce(), proves: secret !== undefined }
  }

  /** Returns the greeting, which the dialler sends first. */
  greeting(): string {
    const { identity, nonce, proves } = this.#self
    return JSON.stringify({ protocol: PROTOCOL, ...identity, nonce, proves, readsOldProof: true })
  }

  /** Handles the next message of the other end. */
  take(text: string): HandshakeStep {
    const frame = tryJson(text)
    if (!isObject(frame)) return GARBAGE
    return this.#other ? this.#takeProof(frame, this.#other) : this.#takeGreeting(frame)
  }

  /** Returns the reason for the end of the handshake and its remedy, for the log of this node. */
  explain(reason: PeerRefusal): string {
    if (reason === 'wrong_secret' && this.#isOldProofIgnored) return CANNOT_ROTATE
    const onlyOne: SideWithoutSecret = this.#self.proves ? 'other' : 'self'
    return refusalSentence(reason, this.#other ? 'both' : onlyOne)
  }

  #takeGreeting(frame: Readonly<Record<string, unknown>>): HandshakeStep {
    const { protocol } = frame
    if (typeof protocol !== 'string' || !protocol.startsWith('rollcall-peer/')) return GARBAGE
    if (protocol !== PROTOCOL) return refuse('other_version')
    const party = readParty(frame)
    if (!party) return GARBAGE
    if (party.proves !== this.#self.proves) return refuse('secret_missing')
    this.#other = party
    // Greet even when barred, so that the dialler learns that this end has no secret either.
    if (this.#role === 'accepter') return { kind: 'send', text: this.greeting() }
    if (this.#isBarred) return refuse('secret_missing')
    const [proof, oldProof] = this.#secrets.map((secret) => this.#proof(secret, party))
    this.#isOldProofIgnored = oldProof !== undefined && frame['readsOldProof'] !== true
    return { kind: 'send', text: JSON.stringify({ proof, oldProof }) }
  }

  #takeProof(frame: Readonly<Record<string, unknown>>, other: Party): HandshakeStep {
    const { proof, oldProof = proof } = frame
    if (typeof proof !== 'string' || typeof oldProof !== 'string') return GARBAGE
    if (this.#isBarred) return refuse('secret_missing')
    const role = this.#role === 'dialler' ? 'accepter' : 'dialler'
    const claim = { role, parties: this.#parties(other) } as const
    const shared = this.#secrets.findIndex(
      (secret) => isProof(proof, secret, claim) || isProof(oldProof, secret, claim),
    )
    if (shared === -1) return refuse('wrong_secret')
    const open = { kind: 'open', peer: other.identity } as const
    if (this.#role === 'dialler') return open
    return { ...open, text: JSON.stringify({ proof: this.#proof(this.#secrets[shared], other) }) }
  }

  #proof(secret: string | undefined, other: Party): string {
    return proofOf(secret, this.#role, this.#parties(other))
  }

  #parties(other: Party): Readonly<Record<Role, Party>> {
    const self = this.#self
    return this.#role === 'dialler'
      ? { dialler: self, accepter: other }
      : { dialler: other, accepter: self }
  }
}

const GARBAGE: HandshakeStep = { kind: 'refuse', reason: 'garbage' }

function refuse(reason: PeerRefusal): HandshakeStep {
  return { kind: 'refuse', reason }
}

function readParty({
  node,
  zone,
  inc,
  address,
  version,
  nonce,
  proves,
}: Readonly<Record<string, unknown>>): Party | undefined {
  if (typeof node !== 'string' || !isName(node)) return undefined
  if (typeof zone !== 'string' || !isName(zone)) return undefined
  if (!Number.isSafeInteger(inc) || (inc as number) < 0) return undefined
  if (typeof address !== 'string' || address.length > ADDRESS_MAX_LENGTH) return undefined
  if (typeof nonce !== 'string' || !NONCE.test(nonce)) return undefined
  if (typeof proves !== 'boolean') return undefined
  const identity = { node, zone, inc: inc as number, address, version: commonVersion(version) }
  return { identity, nonce, proves }
}
