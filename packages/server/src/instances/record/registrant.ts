/**
 * The fact `registrant`: the protocol, principal and address of the caller that registered an instance,
 * with spaces between them. It is one text, since every node holds it for every instance.
 *
 * @module
 */

import type { Protocol } from '@rollcall/protocol'

/** The part of a request that says who sends it. `operations` adds the principal and the address. */
export interface Registering {
  readonly protocol?: Protocol | undefined
  readonly principal?: string | undefined
  readonly address?: string | undefined
}

export interface Registrant extends Omit<Registering, 'protocol'> {
  /** A newer release may know more protocols. */
  readonly protocol: string | undefined
}

export function registrantText({ protocol, principal, address }: Registering): string {
  // `join` copies the address, which may be a slice that keeps the head of a request in memory.
  return protocol === undefined ? '' : [protocol, principal, address].join(' ')
}

/** Releases before 0.4.0 stored no registrant, but began the fact `foreign` with its protocol. */
export function registrantOf(
  facts: Readonly<Record<'registrant' | 'foreign', string>>,
): Registrant {
  const [protocol, principal, address] = facts.registrant
    ? facts.registrant.split(' ')
    : facts.foreign.split(' ', 1)
  return {
    protocol: protocol || undefined,
    principal: principal || undefined,
    address: address || undefined,
  }
}

/** Ignores the address, so that a registration that a client repeats on another path is no change. */
export function isSameRegistrant(left: string, right: string): boolean {
  const end = left.lastIndexOf(' ') + 1
  return left === right || (end > 0 && right.startsWith(left.slice(0, end)))
}
