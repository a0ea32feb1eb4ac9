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
  return unavailable('A restore is already running; wait until it has finished.', 'restoring')
}

export function restoreCancelled(): RegistryError {
  return unavailable('The restore was cancelled; nothing was changed.', 'called_off')
}

/** `reason` lets a program tell the causes apart. */
export function unavailable(message: string, reason: string): RegistryError {
  return new RegistryError('unavailable', message, { details: { reason } })
}
