/**
 * Reads a token from a file. Each request reads the file again, so no request carries a token that
 * was replaced.
 *
 * @module
 */

import { readFileSync, statSync } from 'node:fs'
import {
  decodeText,
  fileAdvice,
  invalidArgument,
  isRegistryError,
  LIMITS,
  type RegistryError,
} from '@rollcall/protocol'
import { isSystemError, type Logger } from '@rollcall/runtime'

/** Enough for the longest token, even in UTF-16 and with surrounding whitespace. */
const FILE_MAX_BYTES = 4 * LIMITS.tokenMaxLength

/**
 * Returns a function that reads the token from the file. Throws `invalid_argument` if the file is
 * unusable. If the file becomes unusable later, the function returns the last good token.
 */
export function followTokenFile(path: string, log: Logger): () => string {
  let token = readToken(path)
  let problem: string | undefined
  return () => {
    try {
      token = readToken(path)
      problem = undefined
    } catch (error) {
      if (!isRegistryError(error)) throw error
      const reason = error.message
      if (reason !== problem)
        log.warn({ reason }, 'cannot use a changed file; keeping the last good one')
      problem = reason
    }
    return token
  }
}

function readToken(path: string): string {
  let bytes: Uint8Array | undefined
  try {
    // A pipe could block the process, and cannot be read twice.
    const stats = statSync(path)
    if (stats.isFile() && stats.size <= FILE_MAX_BYTES) bytes = readFileSync(path)
  } catch (error) {
    if (!isSystemError(error)) throw error
    // A token that was given in place of its path must not appear in a log.
    const shown = /[./\\]/.test(path) ? ` ${path}` : ''
    throw unusable(`${shown} cannot be read (${error.code}); ${fileAdvice(error.code, 'read')}`)
  }
  if (!bytes)
    throw unusable(` ${path} is not a small regular file (at most ${FILE_MAX_BYTES / 1_024} KiB)`)
  const token = decodeText(bytes, { name: `The token file ${path}` }).trim()
  if (/^[\x21-\x7e]+$/.test(token)) return token
  throw unusable(` ${path} must contain only the token, in printable ASCII without spaces`)
}

function unusable(problem: string): RegistryError {
  return invalidArgument(`The token file${problem}.`, { field: 'tokenFile' })
}
