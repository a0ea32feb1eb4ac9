/**
 * `rollcall leader` keeps one copy of a command running among several machines. `rollcall leaders`
 * lists the leaders of elections.
 *
 * @module
 */

import type { Command } from 'commander'
import type { OwnLead } from '@rollcall/client'
import { present, type ElectionSummary } from '@rollcall/protocol'
import { Backoff, systemClock, systemRandom } from '@rollcall/runtime'
import { setRead, type Read } from '../../action.ts'
import type { CommandContext } from '../../context.ts'
import { allOf } from '../../io/input-file.ts'
import { tableLines, timeText } from '../../io/output.ts'
import {
  setHeldAction,
  HELD_HELP,
  withHeldOptions,
  type HeldJob,
  type HeldFlags,
} from '../../supervisor/held-command.ts'

interface Flags extends HeldFlags {
  readonly value?: string
}

const RESTART = { firstMs: 1_000, maxMs: 60_000 }

const HELP = `
Run this command on several machines. The elected leader runs COMMAND, and the others wait. COMMAND
gets the fencing token in the environment variable ROLLCALL_LEADER_TOKEN. This token is greater than
the tokens of all earlier leaders. If this process loses the leadership, it stops COMMAND and waits
again.
${HELD_HELP}

If COMMAND exits with 0, cannot be started, or exits after this process has received a stop signal,
this process resigns and exits with the same code. If COMMAND fails, this process resigns, and
campaigns again after up to a minute.`

export function addLeader(program: Command, context: CommandContext): void {
  const command = program
    .command('leader')
    .description('run a command on one of several machines')
    .argument('<name>', 'the name of the election')
    .argument('<command...>', 'the program to run, after --, with its arguments')
    .option('--value <TEXT>', 'a value to publish while COMMAND runs, such as its address')
    .addHelpText('after', HELP)
  const ttl = 'how long the other machines wait before they take over if this machine fails'
  setHeldAction(withHeldOptions(command, ttl), context, runWhileLeading)
}

async function runWhileLeading(job: HeldJob<Flags>): Promise<number> {
  const { name, command, flags, client, io, log, supervisor } = job
  const options = { ...job.options, ...present({ value: flags.value }) }
  const backoff = new Backoff({ ...RESTART, random: systemRandom })
  const term = async (held: OwnLead) => {
    const startedMs = systemClock.monotonicMs()
    const env = { ROLLCALL_LEADER_TOKEN: String(held.token) }
    const exit = await supervisor.run(command, { held, env })
    if (systemClock.monotonicMs() - startedMs > RESTART.maxMs) backoff.reset()
    return exit
  }
  for (;;) {
    const { code = 0, startError } = (await client.lead(name, term, options)) ?? {}
    if (startError !== undefined) io.err(startError)
    if (code === 0 || startError !== undefined || supervisor.stopCode !== undefined) return code
    const waitMs = backoff.nextMs()
    log.warn({ code, waitMs: Math.ceil(waitMs) }, 'the command failed, campaigning again')
    await systemClock.sleep(waitMs, options.signal)
  }
}

interface ListFlags {
  readonly prefix?: string
}

const HEADINGS = ['NAME', 'LEADER', 'TOKEN', 'LEASE', 'JOINED', 'CANDIDATES']

const LIST_HELP = `
JOINED is the time at which the leader joined the election, and CANDIDATES is the number of
candidates, including the leader. To take the leadership from a process, revoke its lease:
rollcall lease revoke LEASE.`

export function addLeaders(program: Command, context: CommandContext): void {
  const command = program
    .command('leaders')
    .description('list the leaders of elections, by name')
    .option('--prefix <TEXT>', 'only elections whose name starts with TEXT')
    .addHelpText('after', LIST_HELP)
  setRead(command, context, async ({ client, flags, freshness, print }: Read<ListFlags>) => {
    const query = { ...freshness, ...present({ prefix: flags.prefix }) }
    const elections = await allOf(client.elections.every(query))
    print({ elections }, () => tableLines(HEADINGS, elections.map(leaderRow), context.io))
  })
}

function leaderRow({ name, leader, candidates }: ElectionSummary): string[] {
  const { candidate, token, lease, since } = leader
  return [name, candidate, String(token), String(lease), timeText(since), String(candidates)]
}
