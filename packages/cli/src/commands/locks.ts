/**
 * `rollcall locks`: lists the locks that are held.
 *
 * @module
 */

import type { Command } from 'commander'
import type { LockSummary } from '@rollcall/protocol'
import { connect, withClientOptions, type ClientFlags } from '../client-options.ts'
import type { CommandContext } from '../context.ts'
import { freshnessOf, withFreshness, type FreshnessFlags } from '../freshness.ts'
import { jsonLine, tableLines, timeText } from '../output.ts'
import { present } from '../present.ts'

interface Flags extends ClientFlags, FreshnessFlags {
  readonly prefix?: string
}

const HEADINGS = ['NAME', 'OWNER', 'TOKEN', 'LEASE', 'REQUESTED', 'WAITING']

const HELP = `
REQUESTED is the time at which the owner requested the lock, and WAITING the number of owners in
its queue. To take a lock from its owner, revoke its lease: rollcall lease revoke LEASE.`

export function addLocks(program: Command, context: CommandContext): void {
  const command = program
    .command('locks')
    .description('list the locks that are held, by name')
    .option('--prefix <TEXT>', 'only locks whose name starts with TEXT')
    .addHelpText('after', HELP)
  withClientOptions(withFreshness(command)).action(async (flags: Flags) => {
    await using connection = await connect(flags, context)
    const query = { ...freshnessOf(flags), ...present({ prefix: flags.prefix }) }
    const locks: LockSummary[] = []
    for await (const each of connection.client.locks.every(query)) locks.push(each)
    const { out } = context.io
    if (connection.json) out(jsonLine({ locks }))
    else for (const line of tableLines(HEADINGS, locks.map(rowOf), context.io)) out(line)
  })
}

function rowOf({ name, owner, token, lease, since, waiting }: LockSummary): string[] {
  return [name, owner, String(token), String(lease), timeText(since), String(waiting)]
}
