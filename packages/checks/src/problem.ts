/**
 * Why a check has failed.
 *
 * @module
 */

import { isError } from '@rollcall/runtime'

export interface Problem {
  /** The same for the same fault. It is published, so it contains no query, body or output. */
  readonly reason: string
  /** Nothing listens, which is normal while a program starts. */
  readonly isClosed: boolean
  /** This process lacks sockets or memory, which says nothing about the target. */
  readonly isOwnFault?: boolean
  /** The target works, and asks for less load. */
  readonly isWarning?: boolean
}

const OWN_FAULTS = new Set(['EMFILE', 'ENFILE', 'ENOBUFS', 'ENOMEM', 'EAGAIN'])

/** A failure with a sentence of its own. */
export function problem(reason: string): Problem {
  return { reason, isClosed: false }
}

/** Names only the code of an error of a library, since its message may quote the target. */
export function problemOfError(what: string, error: unknown): Problem {
  const { code, message }: Partial<NodeJS.ErrnoException> = isError(error) ? error : {}
  return {
    reason: `${what} (${code ?? message ?? 'unknown error'})`,
    isClosed: code === 'ECONNREFUSED',
    ...(code !== undefined && OWN_FAULTS.has(code) && { isOwnFault: true }),
  }
}
