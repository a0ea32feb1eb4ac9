/**
 * `rollcall lease run`: runs a command that holds a lease, and stops it when the lease is lost.
 *
 * @module
 */

import type { Command } from 'commander'
import { present } from '@rollcall/protocol'
import { start } from '@rollcall/runtime'
import { setAction, type Call } from '../../action.ts'
import type { CommandContext } from '../../context.ts'
import { durationOption } from '../../options/durations.ts'
import { splitPair } from '../../options/properties.ts'
import { HELD_HELP, withGrace } from '../../supervisor/held-command.ts'
import { Supervisor } from '../../supervisor/supervisor.ts'

interface Flags {
  readonly ttl: number
  readonly name?: string
  readonly put?: readonly Pair[]
  readonly grace?: number
}

interface Pair {
  readonly key: string
  readonly value: string
}

const HELP = `
COMMAND gets the id of the lease in the environment variable ROLLCALL_LEASE.
${HELD_HELP}

The exit code is that of COMMAND (127: command not found; 128 plus the signal number: terminated by
a signal), or 1 if the lease was lost.`

export function addLeaseRun(lease: Command, context: CommandContext): void {
  const command = lease
    .command('run')
    .description('run a command while holding a lease, and revoke the lease when the command exits')
    .argument('<command...>', 'the program to run, after --, with its arguments')
    .addOption(
      durationOption('--ttl', 'how long the lease lives without a renewal').makeOptionMandatory(),
    )
    .option('--name <NAME>', 'a name to find the lease by')
    .option(
      '--put <KEY=VALUE>',
      'put a key that is deleted with the lease; may be repeated',
      collectPair,
    )
    .passThroughOptions()
    .addHelpText('after', HELP)
  setAction(withGrace(command), context, async (call: Call<Flags>, words: readonly string[]) => {
    const { client, log, flags } = call
    using supervisor = new Supervisor(context, { log, graceMs: flags.grace, isInteractive: true })
    const { LeaseKeeper } = await import('@rollcall/client')
    const request = { ttlMs: flags.ttl, ...present({ name: flags.name }) }
    const keeper = await LeaseKeeper.grant(request, { client, log })
    await using _ = start(keeper)
    const then = (flags.put ?? []).map((pair) => ({ put: { ...pair, lease: keeper.id } }))
    if (then.length > 0) await client.txn({ then })
    keeper.check()
    keeper.lost.throwIfAborted()
    const env = { ROLLCALL_LEASE: String(keeper.id) }
    const { code, startError } = await supervisor.run(words, { held: keeper, env })
    if (startError !== undefined) call.io.err(startError)
    keeper.lost.throwIfAborted()
    call.exitWith(code)
  })
}

function collectPair(text: string, before: readonly Pair[] = []): readonly Pair[] {
  const [key, value] = splitPair(text, '--put must be KEY=VALUE')
  return [...before, { key, value }]
}
