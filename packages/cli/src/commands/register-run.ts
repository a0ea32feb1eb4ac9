/**
 * `rollcall register … -- COMMAND`: registers a program while it runs and answers.
 *
 * @module
 */

import { startChild } from '../child-process.ts'
import type { CommandContext } from '../context.ts'

/**
 * Keeps the program registered until `signal` aborts. Resolves when the registration is cancelled,
 * or 3 s after the abort if no server answers. Call it once, when the program has been started.
 */
export type KeepListed = (signal: AbortSignal) => Promise<void>

/**
 * Returns the exit code of the program. The first signal cancels the registration, so that no more
 * requests arrive, before it goes to the program.
 */
export async function runRegistered(
  keepListed: KeepListed,
  { io, env, program, relaySignals }: CommandContext,
): Promise<number> {
  const ending = new AbortController()
  const child = startChild(program, { env, onStartError: io.err })
  const listed = keepListed(ending.signal)
  using _relaying = relaySignals((name) => {
    const pass = () => {
      child.signal(name)
    }
    if (ending.signal.aborted) pass()
    else listed.then(pass, pass)
    ending.abort()
  })
  const code = await child.ended
  ending.abort()
  await listed
  return code
}
