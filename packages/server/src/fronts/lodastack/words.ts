/**
 * Error messages with the names and phrases of this protocol.
 *
 * @module
 */

import { RegistryError, type ErrorCode } from '@rollcall/protocol'
import { nsOf, type Tree } from './ns.ts'

/** The details that contain catalog paths. */
const PATHS = ['path', 'ns', 'parent'] as const

/** Returns the message of an error, with the namespaces in the notation of this protocol. */
export function messageOf({ message, details }: RegistryError, tree: Tree): string {
  let text = message
  for (const name of PATHS) {
    const path = details[name]
    if (typeof path === 'string') text = text.replaceAll(`"${path}"`, `"${nsOf(path, tree)}"`)
  }
  return text
}

/**
 * Returns a handler for `catch` that prefixes errors of these codes with the original's message, on
 * which people or programs may rely.
 */
export function saying(
  words: Readonly<Partial<Record<ErrorCode, string>>>,
): (error: unknown) => never {
  return (error) => {
    if (!(error instanceof RegistryError)) throw error
    const { code, message, details } = error
    const phrase = words[code]
    if (phrase === undefined) throw error
    throw new RegistryError(code, `${phrase}: ${message}`, { details, cause: error })
  }
}
