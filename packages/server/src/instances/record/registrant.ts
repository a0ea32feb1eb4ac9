/**
 * The fact `registrant`: the protocol, principal and address of the caller that registered an instance,
 * with spaces between them. It is one text, since every node holds it for every instance.
 *
 * @module
 */

import type { Protocol } from '@rollcall/protocol'

/** The part of a request that says who sends it. `operations` adds the principal and the address. */
export interface RegistrantFields {
  readonly protocol?: Protocol | undefined
  /** The principal, with its subject if it has one. See `signatureOf`. */
  readonly principal?: string | undefined
  readonly address?: string | undefined
}

export interface Registrant extends Omit<RegistrantFields, 'protocol'> {
  /** Any string, since a newer release may know more protocols. */
  readonly protocol: string | undefined
}

type RegistrantFacts = Readonly<Record<'registrant' | 'foreign', string>>

export function registrantText({ protocol, principal, address }: RegistrantFields): string {
  // `join` copies the address, which may be a slice that keeps the head of a request in memory.
  // It takes 310 ns on Node.js 20, and `ownText` of the same text 620 ns.
  return protocol === undefined ? '' : [protocol, principal, address].join(' ')
}

let lastRegistrant = ''

/** Returns the string of the previous call if it is equal, so that the instances of a bulk request share it. */
export function sharedRegistrant(text: string): string {
  if (text !== lastRegistrant) lastRegistrant = text
  return lastRegistrant
}

export function registrantOf(facts: RegistrantFacts): Registrant {
  const [, principal, address] = facts.registrant.split(' ')
  return {
    protocol: protocolOf(facts),
    principal: principal || undefined,
    address: address || undefined,
  }
}

/**
 * Returns the protocol that registered an instance. Releases before 0.4.0 stored no registrant, but
 * their fact `foreign` begins with the protocol.
 */
export function protocolOf({ registrant, foreign }: RegistrantFacts): string | undefined {
  const text = registrant || foreign
  const end = text.indexOf(' ')
  return (end < 0 ? text : text.slice(0, end)) || undefined
}

/**
 * Compares two registrants without their address, so that a registration that a client repeats over
 * another network path does not count as a change.
 */
export function isSameRegistrant(left: string, right: string): boolean {
  const end = left.lastIndexOf(' ') + 1
  return left === right || (end > 0 && right.startsWith(left.slice(0, end)))
}
