/**
 * The identity of a caller, and the built-in policies and callers that exist without an access
 * file.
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
  /** The subject together with its principal, in the form that instances store. */
  readonly signature: string
}

export interface Caller {
  /** The name of the principal. If the caller matches several principals, the first by name. */
  readonly principal: string
  /** What has identified the principal. */
  readonly by: 'token' | 'certificate' | 'network' | 'secret' | 'nothing'
  /**
   * The caller's rights. Principals with the same policies share one object, which can serve as a
   * key. If the caller has several principals, `rights.others` has the rights of each, in the order
   * of `principals`.
   */
  readonly rights: Rights
  /** The IP address of the client, also behind a trusted proxy. */
  readonly address: string | undefined
  /** The name of a token in the access file. */
  readonly tokenName?: string | undefined
  /** When the caller's credentials expire, in wall time. */
  readonly endsAtMs?: number | undefined
  /**
   * The hash of the token, if it is a token from the access file. It must never appear in an answer
   * or a log.
   */
  readonly tokenHash?: string | undefined
  /** The IP address of the client's machine. Present only behind a trusted proxy. */
  readonly forwardedMachine?: string
  /** All principals that the token matches, sorted. Present only for a token from an issuer. */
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
  /** A caller that has sent the token of `--token`. */
  root: { principal: 'root', by: 'token', rights: ALL, address: undefined },
  /** A node that has proved that it knows the cluster secret. */
  node: { principal: 'node', by: 'secret', rights: ALL, address: undefined },
  /** Any caller of a node that has neither a token nor an access file. */
  anyone: { principal: 'anonymous', by: 'nothing', rights: ALL, address: undefined },
  /** A caller of a route that is open to everyone. */
  anonymous: { principal: 'anonymous', by: 'nothing', rights: new Rights([]), address: undefined },
} as const satisfies Record<string, Caller>

function whole(policy: string, areas: readonly Area[], may: Level): Policy {
  return new Policy(areas.map((area) => ({ policy, area, prefix: '', may })))
}
