/**
 * `rollcall register … -- COMMAND`: registers a program while it runs and answers.
 *
 * @module
 */

import type { CommandContext } from '../../context.ts'
import { Supervisor, type SupervisorOptions } from '../../supervisor/supervisor.ts'

/**
 * Keeps the program registered until `signal` aborts. Resolves when the registration is cancelled,
 * or 3 s after the abort if no server answers. Call it once, when the program has been started.
 */
export type KeepListed = (signal: AbortSignal) => Promise<void>

/**
 * Returns the exit code of the program. A signal to stop cancels the registration before it goes to
 * the program, so that no more requests arrive.
 */
export async function runRegistered(
  keepListed: KeepListed,
  context: CommandContext,
  options: Pick<SupervisorOptions, 'log' | 'graceMs'>,
): Promise<number> {
  const ending = new AbortController()
  const unlist = async (): Promise<void> => {
    ending.abort()
    await Promise.allSettled([listed])
  }
  using supervisor = new Supervisor(context, { ...options, beforeStop: unlist })
  const running = supervisor.run(context.program, { onExit: () => ending.abort() })
  const listed = keepListed(ending.signal)
  const { code, startError } = await running
  if (startError !== undefined) context.io.err(startError)
  await listed
  return code
}
