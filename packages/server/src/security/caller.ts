/**
 * Who is calling, and the policies and callers that exist without a file.
 *
 * @module
 */

import { AREAS, type Area, type Level } from '@rollcall/protocol'
import { Policy, Rights } from './rights.ts'

/** The person or program to which an issuer has given a token. */
interface Subject {
  /** `SUB@ISSUER`. No principal and no issuer has an `@` in its name. */
  readonly id: string
  /** The claim `email` unless it is unverified, or else `preferred_username`. */
  readonly user: string | undefined
  /** With the principal, as instances store it. */
  readonly signature: string
}

export interface Caller {
  /** Of several, the first by name. */
  readonly principal: string
  /** What has identified the principal. */
  readonly by: 'token' | 'certificate' | 'network' | 'secret' | 'nothing'
  /**
   * Principals with the same policies have the same object, which can serve as a key. With several
   * principals, `rights.others` has those of each, in their order.
   */
  readonly rights: Rights
  /** The IP address of the client, also behind a trusted proxy. */
  readonly address: string | undefined
  /** The name of a token in the access file. */
  readonly tokenName?: string | undefined
  /** When its credentials expire, by the wall clock. */
  readonly endsAtMs?: number | undefined
  /** Only for a token of the access file. No answer and no log may show it. */
  readonly tokenHash?: string | undefined
  /** Only behind a trusted proxy: the IP address of the machine of the client. */
  readonly forwardedMachine?: string
  /** Only for the token of an issuer: all principals that it matches, sorted. */
  readonly principals?: readonly string[] | undefined
  readonly subject?: Subject | undefined
}

export function principalsOf(caller: Caller): readonly string[] {
  return caller.principals ?? [caller.principal]
}

/** Returns the name under which a caller has leases, sessions and idempotency keys. */
export function ownerOf({ subject, principal }: Caller): string {
  return subject?.id ?? principal
}

const OPERATOR = whole('operator', AREAS, 'write')

export const BUILT_IN_POLICIES: ReadonlyMap<string, Policy> = new Map([
  [
    'reader',
    whole(
      'reader',
      AREAS.filter((area) => area !== 'operator'),
      'read',
    ),
  ],
  ['agent', whole('agent', ['services'], 'write')],
  ['operator', OPERATOR],
])

const ALL = new Rights([OPERATOR])

export const CALLERS = {
  /** Has sent the token of `--token`. */
  root: { principal: 'root', by: 'token', rights: ALL, address: undefined },
  /** Has proved the cluster secret. */
  node: { principal: 'node', by: 'secret', rights: ALL, address: undefined },
  /** Calls a node that has neither a token nor an access file. */
  anyone: { principal: 'anonymous', by: 'nothing', rights: ALL, address: undefined },
  /** Calls a route that is open to everybody. */
  anonymous: { principal: 'anonymous', by: 'nothing', rights: new Rights([]), address: undefined },
} as const satisfies Record<string, Caller>

function whole(policy: string, areas: readonly Area[], may: Level): Policy {
  return new Policy(areas.map((area) => ({ policy, area, prefix: '', may })))
}
