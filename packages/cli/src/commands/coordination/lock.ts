/**
 * `rollcall lock` runs a command while this process holds a lock, and stops it when the lock is
 * lost. `rollcall locks` lists the locks that are held.
 *
 * @module
 */

import type { Command } from 'commander'
import { hasCode, present, type HeldKey, type LockSummary } from '@rollcall/protocol'
import { setRead, type Read } from '../../action.ts'
import type { CommandContext } from '../../context.ts'
import { allOf } from '../../io/input-file.ts'
import { tableLines, timeText, withUsed } from '../../io/output.ts'
import { durationOption } from '../../options/durations.ts'
import {
  setHeldAction,
  HELD_HELP,
  withHeldOptions,
  type HeldJob,
  type HeldFlags,
} from '../../supervisor/held-command.ts'

interface Flags extends HeldFlags {
  readonly wait?: number
}

const HELP = `
COMMAND gets the fencing token in the environment variable ROLLCALL_LOCK_TOKEN. This token is
greater than the tokens of all earlier owners.
${HELD_HELP}

The exit code is that of COMMAND (127: command not found; 128 plus the signal number: terminated by
a signal), or 1 if the lock was not free in time or was lost.`

export function addLock(program: Command, context: CommandContext): void {
  const command = program
    .command('lock')
    .description('run a command while holding a lock')
    .argument('<name>', 'the name of the lock')
    .argument('<command...>', 'the program to run, after --, with its arguments')
    .addOption(
      durationOption(
        '--wait',
        'how long to wait for the lock; 0s: do not wait; default: until it is free',
      ),
    )
    .addHelpText('after', HELP)
  const ttl = 'how long the lock stays held if this machine fails'
  setHeldAction(withHeldOptions(command, ttl), context, runWithLock)
}

async function runWithLock(job: HeldJob<Flags>): Promise<number> {
  const { name, command, flags, client, io, supervisor, options } = job
  const { code, startError } = await client.withLock(
    name,
    (held) => supervisor.run(command, { held, env: { ROLLCALL_LOCK_TOKEN: String(held.token) } }),
    { ...options, ...present({ waitMs: flags.wait }) },
  )
  if (startError !== undefined) io.err(startError)
  return code
}

interface ListFlags {
  readonly prefix?: string
}

const HEADINGS = ['NAME', 'OWNER', 'TOKEN', 'LEASE', 'REQUESTED', 'WAITING']

const LIST_HELP = `
REQUESTED is the time at which the owner requested the lock, and WAITING is the number of clients
that wait for the lock. To take a lock from its owner, revoke its lease:
rollcall lease revoke LEASE.

The table also lists the keys that Consul clients have locked, each with its SESSION. To take such a
key from its holder, end the session: rollcall session end SESSION. With --json, these keys are in
the field "keys".`

export function addLocks(program: Command, context: CommandContext): void {
  const command = program
    .command('locks')
    .description('list the locks that are held, by name')
    .option('--prefix <TEXT>', 'only locks whose name starts with TEXT')
    .addHelpText('after', LIST_HELP)
  setRead(command, context, async ({ client, flags, freshness, print }: Read<ListFlags>) => {
    const query = { ...freshness, ...present({ prefix: flags.prefix }) }
    const keys = await allOf(client.holders.everyKey(query)).catch((error: unknown) =>
      withoutKeys(error, context),
    )
    // Keys locked by Consul clients need only the right to read those keys, so list them even if
    // the caller may not list locks.
    const locks = await allOf(client.locks.every(query)).catch((error: unknown) => {
      if (keys.length > 0 && hasCode(error, 'forbidden')) return []
      throw error
    })
    const table = withUsed(HEADINGS, ['SESSION'], [...locks.map(lockRow), ...keys.map(heldKeyRow)])
    print({ locks, ...(keys.length > 0 && { keys }) }, () => tableLines(...table, context.io))
  })
}

/**
 * Handles a failure to list locked keys. A caller may have the right to list locks, but not keys.
 */
function withoutKeys(error: unknown, { warn }: CommandContext): HeldKey[] {
  if (hasCode(error, 'forbidden') || hasCode(error, 'unauthenticated')) return []
  if (!hasCode(error, 'route_not_found')) throw error
  warn('This node runs a release before 0.4.0, and omits the locks of Consul clients.')
  return []
}

function lockRow({ name, owner, token, lease, since, waiting }: LockSummary): string[] {
  return [name, owner, String(token), String(lease), timeText(since), String(waiting), '-']
}

function heldKeyRow({ key, session }: HeldKey): string[] {
  return [key, session.name || '-', '-', '-', '-', '-', session.id]
}
