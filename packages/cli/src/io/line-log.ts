/**
 * Prints the warnings and errors that the client logs while a command runs.
 *
 * @module
 */

import { capitalized } from '@rollcall/protocol'
import type { LogFields, Logger } from '@rollcall/runtime'
import { inCommandTerms } from '../command-terms.ts'
import type { Io } from '../context.ts'
import { jsonLine } from './output.ts'

const nothing = () => {}

/** Prints warnings and errors, each as one line on stderr. */
export function lineLog(io: Pick<Io, 'err'>, { json }: { json: boolean }): Logger {
  const print = (level: string) => (fields: LogFields, message: string) => {
    const { reason } = fields
    const shown =
      typeof reason === 'string' ? { ...fields, reason: inCommandTerms(reason) } : fields
    io.err(json ? jsonLine({ level, message, ...shown }) : sentence(shown, message))
  }
  return { error: print('error'), warn: print('warn'), info: nothing, debug: nothing }
}

/**
 * Formats a log entry as a sentence. Log messages start in lowercase and have no full stop, whereas
 * `reason` is a full sentence.
 */
function sentence({ reason, ...fields }: LogFields, message: string): string {
  const start = capitalized(message)
  // A summary of repeated messages may be logged after their cause is gone, so say when they
  // occurred.
  const { repeated } = fields
  const times = typeof repeated === 'number' ? ` (${repeated} more in the last minute)` : ''
  if (typeof reason === 'string') return `${start}${times}: ${reason}`
  const facts = Object.entries(fields).map(([name, value]) => ` ${name}=${String(value)}`)
  return `${start}.${facts.join('')}`
}
