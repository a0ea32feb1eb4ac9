/**
 * `rollcall lock`: runs a command while this process holds a lock, and stops it when the lock is
 * lost.
 *
 * @module
 */

import type { Command } from 'commander'
import { withClientOptions } from '../../client-options.ts'
import type { CommandContext } from '../../context.ts'
import { parseDuration } from '../../options/durations.ts'
import { present } from '../../present.ts'
import { setHeldAction, type HeldJob } from '../../supervisor/held-action.ts'
import { HELD_HELP, withHeldOptions } from '../../supervisor/held-options.ts'

interface Flags {
  readonly wait?: number
}

const HELP = `
ROLLCALL_LOCK_TOKEN holds the fencing token in the environment of COMMAND. It is greater than
the tokens of all earlier owners.
${HELD_HELP}

The exit code is that of COMMAND (127: command not found; 128 plus the signal number: ended by
a signal), or 1 if the lock was not free in time or was lost.`

export function addLock(program: Command, context: CommandContext): void {
  const command = program
    .command('lock')
    .description('run a command while it holds a lock')
    .argument('<name>', 'the name of the lock')
    .argument('<command...>', 'after --, with its arguments')
    .option(
      '--wait <DURATION>',
      'how long to wait for the lock; 0s: not at all; default: until it is free',
      (text) => parseDuration(text, '--wait'),
    )
    .addHelpText('after', HELP)
  const ttl = 'how long the lock stays taken if this machine fails'
  setHeldAction(withClientOptions(withHeldOptions(command, ttl)), context, runWithLock)
}

async function runWithLock(job: HeldJob<Flags>, { io }: CommandContext): Promise<number> {
  const { name, words, flags, client, supervisor, options } = job
  const { code, startError } = await client.withLock(
    name,
    (held) => supervisor.run(words, { held, env: { ROLLCALL_LOCK_TOKEN: String(held.token) } }),
    { ...options, ...present({ waitMs: flags.wait }) },
  )
  if (startError !== undefined) io.err(startError)
  return code
}
