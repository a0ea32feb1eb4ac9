/**
 * `rollcall locks`: lists the locks that are held.
 *
 * @module
 */

import type { Command } from 'commander'
import { hasCode, type HeldKey, type LockSummary } from '@rollcall/protocol'
import { connect, withClientOptions, type ClientFlags } from '../../client-options.ts'
import type { CommandContext } from '../../context.ts'
import { allOf } from '../../io/input-file.ts'
import { jsonLine, tableLines, timeText, withUsed } from '../../io/output.ts'
import { freshnessOf, withFreshness, type FreshnessFlags } from '../../options/freshness.ts'
import { present } from '../../present.ts'

interface Flags extends ClientFlags, FreshnessFlags {
  readonly prefix?: string
}

const HEADINGS = ['NAME', 'OWNER', 'TOKEN', 'LEASE', 'REQUESTED', 'WAITING']

const HELP = `
REQUESTED is the time at which the owner requested the lock, and WAITING the number of owners in
its queue. To take a lock from its owner, revoke its lease: rollcall lease revoke LEASE.

The keys that clients of Consul have locked follow, each with its SESSION. To take them from their
holder, end the session: rollcall session end SESSION. With --json, they are in "keys".`

export function addLocks(program: Command, context: CommandContext): void {
  const command = program
    .command('locks')
    .description('list the locks that are held, by name')
    .option('--prefix <TEXT>', 'only locks whose name starts with TEXT')
    .addHelpText('after', HELP)
  withClientOptions(withFreshness(command)).action(async (flags: Flags) => {
    await using connection = await connect(flags, context)
    const query = { ...freshnessOf(flags), ...present({ prefix: flags.prefix }) }
    const { client } = connection
    const keys = await allOf(client.holders.everyKey(query)).catch((error: unknown) =>
      withoutKeys(error, context),
    )
    // The locks of Consul's clients need only the right for their keys.
    const locks = await allOf(client.locks.every(query)).catch((error: unknown) => {
      if (keys.length > 0 && hasCode(error, 'forbidden')) return []
      throw error
    })
    const table = withUsed(HEADINGS, ['SESSION'], [...locks.map(rowOf), ...keys.map(keyRowOf)])
    const { out } = context.io
    if (connection.json) out(jsonLine({ locks, ...(keys.length > 0 && { keys }) }))
    else for (const line of tableLines(...table, context.io)) out(line)
  })
}

/** A caller may have the right for locks, and none for keys. */
function withoutKeys(error: unknown, { warn }: CommandContext): HeldKey[] {
  if (hasCode(error, 'forbidden') || hasCode(error, 'unauthenticated')) return []
  if (!hasCode(error, 'route_not_found')) throw error
  warn("This node runs a release before 0.4.0, and omits the locks of Consul's clients.")
  return []
}

function rowOf({ name, owner, token, lease, since, waiting }: LockSummary): string[] {
  return [name, owner, String(token), String(lease), timeText(since), String(waiting), '-']
}

function keyRowOf({ key, session }: HeldKey): string[] {
  return [key, session.name || '-', '-', '-', '-', '-', session.id]
}
