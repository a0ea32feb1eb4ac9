/**
 * Gives a command the client options, and an action that begins with a connection. A command that
 * must first check or read its input uses `withClientOptions` and `openCall` itself.
 *
 * @module
 */

import type { Command } from 'commander'
import type { ReadOptions } from '@rollcall/client'
import { connect, withClientOptions, type ClientFlags, type Connection } from './client-options.ts'
import type { CommandContext } from './context.ts'
import { freshnessOf, withFreshness, type FreshnessFlags } from './options/freshness.ts'

/** One run of a command. `Flags` are its own options. */
export interface Call<Flags = unknown> extends CommandContext, Connection {
  readonly flags: Flags & ClientFlags
}

export interface Read<Flags = unknown> extends Call<Flags> {
  readonly freshness: ReadOptions
}

/** Like `connect`; disposing the call closes its client. */
export async function openCall<Flags>(
  flags: Flags & ClientFlags,
  context: CommandContext,
): Promise<Call<Flags>> {
  return { ...context, ...(await connect(flags, context)), flags }
}

/** `act` receives the call, and then the arguments of the command. */
export function setAction<Flags>(
  command: Command,
  context: CommandContext,
  act: (call: Call<Flags>, ...args: never[]) => Promise<void>,
): Command {
  return withClientOptions(command).action(async () => {
    await using call = await openCall(command.opts<Flags & ClientFlags>(), context)
    await act(call, ...(command.processedArgs as never[]))
  })
}

/** Like `setAction`, with the options that set how fresh a read of the catalog must be. */
export function setRead<Flags>(
  command: Command,
  context: CommandContext,
  act: (read: Read<Flags>, ...args: never[]) => Promise<void>,
): void {
  const withRead = (call: Call<Flags & FreshnessFlags>, ...args: never[]): Promise<void> =>
    act({ ...call, freshness: freshnessOf(call.flags) }, ...args)
  setAction(withFreshness(command), context, withRead)
}
