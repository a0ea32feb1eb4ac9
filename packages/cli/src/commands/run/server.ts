/**
 * `rollcall server` and `rollcall config print`. The server package defines and validates their
 * options.
 *
 * @module
 */

import { Option, type Command } from 'commander'
import { invariant, Reloads, type Environment } from '@rollcall/runtime'
import { wantsJson } from '../../client-options.ts'
import { COMPLETE } from '../../completion/scripts.ts'
import { shellWords } from '../../completion/shell-words.ts'
import type { CommandContext } from '../../context.ts'
import { afterGlobals } from '../../options/global-options.ts'
import type { ServerFlags, ServerModule, ServerOption } from '../../server-module.ts'

/** The variables that a node inherits from the command that runs it, such as `rollcall leader`. */
const OF_WRAPPERS = /^ROLLCALL_(PARENT_PIPE|LEASE|(LOCK|LEADER)_TOKEN|SHARD(_\w+)?)$/
const LOADED = 'the server is loaded for every command line that names these commands'

/** Returns whether the command line may name one of these commands, which need the server. */
export function mayNameServer(argv: readonly string[]): boolean {
  const [first, ...rest] = afterGlobals(argv)
  const words = first === COMPLETE ? shellWords(rest[1] ?? '').slice(1) : argv
  const [command, ...others] = afterGlobals(words)
  const named = command === 'help' ? afterGlobals(others)[0] : command
  return named === 'start' || named === 'server' || named === 'config'
}

/** Without the server module, the commands only appear in the help. */
export function addServer(
  program: Command,
  context: CommandContext,
  server: ServerModule | undefined,
): void {
  const options = server?.serverOptions ?? []
  const { io } = context
  const run = program
    .command('server')
    .description('run a registry node, until interrupted; SIGHUP reloads its files')
  withServerOptions(run, options).action(async (flags: ServerFlags) => {
    invariant(server !== undefined, LOADED)
    const reloads = new Reloads()
    using lifetime = context.openLifetime({ reloads })
    const code = await server.runServer({
      flags,
      env: environmentOf(context),
      warn: context.warn,
      stdout: io.out,
      reloads,
      signal: lifetime.signal,
      hurry: lifetime.hurry,
    })
    // A pending timer or disk access would otherwise keep the process alive after the node stops.
    lifetime.exit(code)
  })
  const config = program.command('config').description('show the configuration of a node')
  const print = config
    .command('print')
    .description('print each option with its value and where that comes from')
    .option('--json', 'print JSON (env: ROLLCALL_JSON)')
  withServerOptions(print, options).action(async ({ json, ...flags }: ServerFlags) => {
    invariant(server !== undefined, LOADED)
    const text = await server.printConfig({
      flags,
      env: environmentOf(context),
      warn: context.warn,
      json: json === true || wantsJson(context.env),
    })
    io.out(text.trimEnd())
  })
}

/**
 * Adds the options of a node. Their values stay unparsed, since the server validates options,
 * variables and files in the same way.
 */
export function withServerOptions(command: Command, options: readonly ServerOption[]): Command {
  for (const { flag, argument, description, env } of options) {
    const value = argument === undefined ? '' : ` <${argument}>`
    command.addOption(new Option(`${flag}${value}`, `${description} (env: ${env})`))
  }
  return command
}

/**
 * Returns the environment without the variables that wrapper commands set, because the server
 * rejects unknown variables.
 */
export function environmentOf({ env }: CommandContext): Environment {
  return Object.fromEntries(Object.entries(env).filter(([name]) => !OF_WRAPPERS.test(name)))
}
