/**
 * The error answers of this protocol.
 *
 * @module
 */

import type { RegistryError } from '@rollcall/protocol'
import { PLAIN_STATUS_OF } from '../shared/plain-status.ts'

/** The original's message for an unknown or expired lease, which clients may compare. */
const NO_LEASE = 'can not find this Lease'

/** Status and body of an error. */
export interface Refusal {
  readonly status: number
  /** Absent: the body is empty. */
  readonly body?: string
}

/**
 * Presents an error like the original: `null` for wrong parameters, otherwise a JSON string. The
 * answer for a missing key has no body, so that scripts that save it get an empty value.
 */
export function refusalOf({ code, message }: RegistryError): Refusal {
  const status = PLAIN_STATUS_OF[code]
  if (code === 'key_not_found') return { status }
  if (code === 'lease_not_found') return { status, body: JSON.stringify(NO_LEASE) }
  return { status, body: status === 400 ? 'null' : JSON.stringify(message) }
}
