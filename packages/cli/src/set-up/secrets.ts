/**
 * Random tokens and secrets.
 *
 * @module
 */

import { randomBytes } from 'node:crypto'

/** This prefix lets secret scanners find a token, and distinguishes a token from its hash. */
const TOKEN_START = 'rollcall_'
const SECRET_BYTES = 32

export function newToken(): string {
  return TOKEN_START + randomBytes(SECRET_BYTES).toString('base64url')
}

export function newClusterSecret(): string {
  return randomBytes(SECRET_BYTES).toString('hex')
}
