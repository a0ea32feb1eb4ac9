/**
 * The errors that every engine has.
 *
 * @module
 */

import { RegistryError } from '@rollcall/protocol/errors'

export function shuttingDown(): RegistryError {
  return new RegistryError('shutting_down', 'The catalog is shutting down; use another node.')
}

export function restoring(): RegistryError {
  const message = 'A restore is already running; wait until it has finished.'
  return new RegistryError('unavailable', message, { details: { reason: 'restoring' } })
}
