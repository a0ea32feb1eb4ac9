/**
 * `rollcall leaders`: lists the leaders of elections.
 *
 * @module
 */

import type { Command } from 'commander'
import type { ElectionSummary } from '@rollcall/protocol'
import { connect, withClientOptions, type ClientFlags } from '../../client-options.ts'
import type { CommandContext } from '../../context.ts'
import { allOf } from '../../io/input-file.ts'
import { jsonLine, tableLines, timeText } from '../../io/output.ts'
import { freshnessOf, withFreshness, type FreshnessFlags } from '../../options/freshness.ts'
import { present } from '../../present.ts'

interface Flags extends ClientFlags, FreshnessFlags {
  readonly prefix?: string
}

const HEADINGS = ['NAME', 'LEADER', 'TOKEN', 'LEASE', 'JOINED', 'CANDIDATES']

const HELP = `
JOINED is the time at which the leader joined the election, and CANDIDATES their number, with the
leader. To take the lead from a process, revoke its lease: rollcall lease revoke LEASE.`

export function addLeaders(program: Command, context: CommandContext): void {
  const command = program
    .command('leaders')
    .description('list the leaders of elections, by name')
    .option('--prefix <TEXT>', 'only elections whose name starts with TEXT')
    .addHelpText('after', HELP)
  withClientOptions(withFreshness(command)).action(async (flags: Flags) => {
    await using connection = await connect(flags, context)
    const query = { ...freshnessOf(flags), ...present({ prefix: flags.prefix }) }
    const elections = await allOf(connection.client.elections.every(query))
    const { out } = context.io
    if (connection.json) out(jsonLine({ elections }))
    else for (const line of tableLines(HEADINGS, elections.map(rowOf), context.io)) out(line)
  })
}

function rowOf({ name, leader, candidates }: ElectionSummary): string[] {
  const { candidate, token, lease, since } = leader
  return [name, candidate, String(token), String(lease), timeText(since), String(candidates)]
}
