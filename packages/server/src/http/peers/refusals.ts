/**
 * The reasons to refuse a connection between nodes, and their WebSocket close codes. A code must keep
 * its meaning in every version of the protocol, so that two versions can report that they differ.
 *
 * @module
 */

import { LACKS_SECRET, TLS_REASONS, type TlsFailure } from '../../security/index.ts'

const CODES = {
  other_version: 4_001,
  secret_missing: 4_002,
  wrong_secret: 4_003,
  garbage: 4_004,
  silent: 4_005,
  // Defined by RFC 6455.
  too_big: 1_009,
  // Never sent: the request is rejected with 403 before the WebSocket exists.
  browser: 4_006,
  id_taken: 4_007,
  // Never sent: the TLS handshake fails before the WebSocket exists.
  no_tls: 4_008,
}

export type PeerRefusal = keyof typeof CODES

/** The refusal for each kind of failed TLS handshake. */
export const REFUSAL_BY_TLS: Readonly<Record<TlsFailure, PeerRefusal>> = {
  no_tls: 'no_tls',
  no_secret: 'secret_missing',
  other_secret: 'wrong_secret',
}

/** Which of the two nodes lacks a cluster secret, from the perspective of the node that logs it. */
export type SideWithoutSecret = 'self' | 'other' | 'both'

const SECRET_MISSING: Readonly<Record<SideWithoutSecret, string>> = {
  self: LACKS_SECRET,
  other: TLS_REASONS.no_secret,
  both: 'neither node has a --cluster-secret, which is required since one of them has a --token; start both with the same secret',
}

const SENTENCES: Readonly<Record<Exclude<PeerRefusal, 'secret_missing'>, string>> = {
  other_version:
    'the other node speaks another version of the protocol; run the same release on all nodes',
  wrong_secret: TLS_REASONS.other_secret,
  no_tls: TLS_REASONS.no_tls,
  garbage: 'the connection carried data that no node sends; check for a proxy between the nodes',
  too_big: 'the connection carried a message that is too big',
  silent: 'the handshake was not complete in time',
  id_taken: 'another running node has the same id; start one of them with another --id',
  browser: 'the request has a header that only browsers send (Origin or Sec-Fetch-Site)',
}

/** Replaces the sentence of `wrong_secret` if the other node has not read the proof of the old secret. */
export const CANNOT_ROTATE =
  'the other node has another --cluster-secret, and its release does not support --old-cluster-secret; start this node with the previous secret as --cluster-secret, and upgrade all nodes before you change the secret'

/** Returns the reason of a close code; undefined for a regular close. */
export function refusalOf(code: number): PeerRefusal | undefined {
  // Codes that the WebSocket library sends for a malformed frame or invalid text.
  if (code === 1_002 || code === 1_003 || code === 1_007) return 'garbage'
  return (Object.keys(CODES) as PeerRefusal[]).find((reason) => CODES[reason] === code)
}

export function closeCode(reason: PeerRefusal): number {
  return CODES[reason]
}

/**
 * Returns the reason for a refusal and its remedy, for the log. In `lacking`, `self` means the node
 * that logs it.
 */
export function refusalSentence(reason: PeerRefusal, lacking: SideWithoutSecret): string {
  return reason === 'secret_missing' ? SECRET_MISSING[lacking] : SENTENCES[reason]
}
