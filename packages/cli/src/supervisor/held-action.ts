/**
 * The action of the commands that wait for a lock or for the lead, and run another command while
 * they hold it.
 *
 * @module
 */

import type { Command } from 'commander'
import { connect, type ClientFlags, type Connection } from '../client-options.ts'
import type { CommandContext } from '../context.ts'
import { present } from '../present.ts'
import type { HeldFlags } from './held-options.ts'
import { Supervisor } from './supervisor.ts'

export interface HeldJob<Flags> extends Pick<Connection, 'client' | 'log'> {
  /** Of the lock or the election. */
  readonly name: string
  readonly words: readonly string[]
  readonly flags: Flags
  readonly supervisor: Supervisor
  /** For the SDK, so that a signal to this process ends the wait. */
  readonly options: { readonly signal: AbortSignal; readonly ttlMs?: number }
}

/** Exits with the code that `run` returns, or with that of a signal that has made it fail. */
export function setHeldAction<Flags>(
  command: Command,
  context: CommandContext,
  run: (job: HeldJob<Flags>, context: CommandContext) => Promise<number>,
): void {
  command.action(async (name: string, words: string[], flags: Flags & ClientFlags & HeldFlags) => {
    await using connection = await connect(flags, context)
    const { client, log } = connection
    using supervisor = new Supervisor(context, { log, graceMs: flags.grace, isInteractive: true })
    const options = { signal: supervisor.stopping, ...present({ ttlMs: flags.ttl }) }
    try {
      context.exitWith(await run({ name, words, flags, client, log, supervisor, options }, context))
    } catch (error) {
      if (supervisor.stopCode === undefined) throw error
      context.exitWith(supervisor.stopCode)
    }
  })
}
