/**
 * Shared parts of the commands that run a program while they hold a lock, a leadership, a lease or
 * a shard: their options and help, and the action of the commands that wait in a queue.
 *
 * @module
 */

import type { Command } from 'commander'
import { present } from '@rollcall/protocol'
import { setAction, type Call } from '../action.ts'
import type { CommandContext } from '../context.ts'
import { durationOption } from '../options/durations.ts'
import { Supervisor } from './supervisor.ts'

export interface HeldFlags {
  readonly ttl?: number
  readonly grace?: number
}

export const STOP_HELP = `
To stop COMMAND, rollcall sends all of its processes the stop signal that rollcall has received, or
SIGTERM. Processes that still run after --grace get SIGKILL. SIGHUP, SIGUSR1 and SIGUSR2 are
forwarded only to the main process of COMMAND.`

export const HELD_HELP = `${STOP_HELP}
While it stops COMMAND, rollcall releases nothing until all of these processes have exited. If the
lease is lost, they get SIGKILL before the ttl expires.`

export function withGrace(command: Command): Command {
  return command.addOption(
    durationOption('--grace', 'how long COMMAND may take to stop; default: 30s'),
  )
}

/** Adds `--ttl` and `--grace`. `ttl` is the description of `--ttl`. */
export function withHeldOptions(command: Command, ttl: string): Command {
  command.addOption(durationOption('--ttl', `${ttl}; default: 15s`))
  return withGrace(command)
}

export interface HeldJob<Flags> extends Call<Flags> {
  /** The name of the lock or the election. */
  readonly name: string
  readonly command: readonly string[]
  readonly supervisor: Supervisor
  /** For the SDK, so that a signal to this process ends the wait. */
  readonly options: { readonly signal: AbortSignal; readonly ttlMs?: number }
}

/**
 * Sets an action that exits with the code that `run` returns. If `run` fails after a stop signal,
 * it exits with the code for that signal.
 */
export function setHeldAction<Flags extends HeldFlags>(
  command: Command,
  context: CommandContext,
  run: (job: HeldJob<Flags>) => Promise<number>,
): void {
  setAction(command, context, async (call: Call<Flags>, name: string, words: string[]) => {
    const { log, flags } = call
    using supervisor = new Supervisor(context, { log, graceMs: flags.grace, isInteractive: true })
    const options = { signal: supervisor.stopping, ...present({ ttlMs: flags.ttl }) }
    try {
      context.exitWith(await run({ ...call, name, command: words, supervisor, options }))
    } catch (error) {
      if (supervisor.stopCode === undefined) throw error
      context.exitWith(supervisor.stopCode)
    }
  })
}
