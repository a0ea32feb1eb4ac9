/**
 * Turns an expected failure into a value, so that a test can compare all of it.
 *
 * @module
 */

import { RegistryError } from '@rollcall/protocol'

/** Returns undefined if `act` does not throw. */
export function thrownBy(
  act: () => unknown,
): Pick<RegistryError, 'code' | 'message' | 'details'> | undefined {
  try {
    act()
    return undefined
  } catch (error) {
    if (!(error instanceof RegistryError)) throw error
    const { code, message, details } = error
    return { code, message, details }
  }
}
