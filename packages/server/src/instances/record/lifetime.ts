/**
 * Compares the processes of a client: an old process must not overwrite the data of its successor.
 *
 * @module
 */

import { RegistryError, invalidArgument } from '@rollcall/protocol/errors'
import { LIMITS } from '@rollcall/protocol'
import type { InstanceRef } from './instance-key.ts'
import type { Life } from './record.ts'
import { compareStamps, lifetimeOf, sessionOf, type Stamp } from './stamp.ts'

/** The lifetime of a client, compared with the registered one; `none` without a session. */
export type SessionOrder = 'none' | 'older' | 'same' | 'newer'

export function compareSession(session: number | undefined, life: Life | null): SessionOrder {
  if (session === undefined) return 'none'
  if (life === null) return 'newer'
  const order = compareStamps(lifetimeOf(session), life.lifetime)
  if (order === 0) return 'same'
  return order < 0 ? 'older' : 'newer'
}

/** Rejects a number that cannot be the start time of a client process. */
export function checkSession(session: number | undefined): void {
  if (session === undefined || session >= LIMITS.sessionMin) return
  const message = 'session must be the start time of the client process in epoch milliseconds.'
  throw invalidArgument(message, { field: 'session', session })
}

/**
 * Rejects a new session that other nodes might not accept. Messages of a known session need no
 * check: a wrong clock must not end the life of an instance.
 */
export function checkNewSession(session: number, wallMs: number): void {
  if (session <= wallMs + LIMITS.sessionAheadMaxMs) return
  const message =
    'session is more than 23 hours ahead of the clock of this node; correct the clock of the client or of the node.'
  throw invalidArgument(message, { field: 'session', session, nodeTime: wallMs })
}

/** The error for an old process of an instance. `lifetime` is the registered one. */
export function superseded({ service, id }: InstanceRef, lifetime: Stamp): RegistryError {
  const message = `A newer process has registered instance "${id}" of "${service}", or this session was cancelled; stop this process, or register with a greater session.`
  return new RegistryError('superseded', message, { details: { session: sessionOf(lifetime) } })
}
