/**
 * `rollcall work`: takes part in a worker group, and keeps one process for each shard of this member.
 *
 * @module
 */

import type { Command } from 'commander'
import type { OwnShard, WorkShard } from '@rollcall/client'
import { invalidArgument, present, type GroupSettings } from '@rollcall/protocol'
import { LinkedSignal, untilAborted, type Environment } from '@rollcall/runtime'
import { setAction, type Call } from '../../action.ts'
import type { CommandContext } from '../../context.ts'
import { collect } from '../../options/filters.ts'
import { numberOption } from '../../options/numbers.ts'
import { propertiesOf } from '../../options/properties.ts'
import { HELD_HELP, withHeldOptions, type HeldFlags } from '../../supervisor/held-command.ts'
import { Supervisor } from '../../supervisor/supervisor.ts'
import { CheckpointLines } from './checkpoint-lines.ts'
import {
  elasticOf,
  settingsOf,
  withElastic,
  withSource,
  type ElasticFlags,
  type SourceFlags,
} from './group-settings.ts'

interface Flags extends HeldFlags, SourceFlags, ElasticFlags {
  readonly member?: string
  readonly weight?: number
  readonly capacity?: number
  readonly label?: readonly string[]
}

const HELP = `
In the arguments of COMMAND, {shard} is replaced with the id of the shard, and {payload} with the
data that the group attaches to the shard, such as the address of an instance. COMMAND also gets
both in the environment variables ROLLCALL_SHARD and ROLLCALL_SHARD_PAYLOAD, and the fencing token
in ROLLCALL_SHARD_TOKEN.

Each line that COMMAND writes to file descriptor 3 (echo 42 >&3) is saved as the checkpoint of the
shard. The next run, on any member, finds the last checkpoint in ROLLCALL_SHARD_CHECKPOINT.

If COMMAND exits, it is restarted after a pause, and \`rollcall group get GROUP\` shows its
failures. When a shard moves to another member, its COMMAND is stopped before the other member
starts.
${HELD_HELP}

If the group does not exist, --count, --service, --machines or --sentinel creates it. The new group
also gets --shards-per-member and the related options. Groups are shared by all envs, so use a
different group name in each env.`

export function addWork(program: Command, context: CommandContext): void {
  const command = program
    .command('work')
    .description('run a command for each shard that a worker group assigns to this process')
    .argument('<group>', 'the name of the group')
    .argument('<command...>', 'the program to run, after --, with its arguments')
    .option('--member <NAME>', 'a fixed name, to get the same shards again after a restart')
    .addOption(
      numberOption(
        '--weight <N>',
        "this member's share of the shards, relative to other members; default: 1",
      ),
    )
    .addOption(
      numberOption('--capacity <N>', 'the maximum number of shards for this member; default: 1000'),
    )
    .option('--label <KEY=VALUE>', 'a label, for groups with an affinity; repeatable', collect)
    .addHelpText('after', HELP)
  const ttl = 'how long the shards have no owner if this machine fails'
  setAction(withHeldOptions(withElastic(withSource(command)), ttl), context, runWorker)
}

async function runWorker(call: Call<Flags>, group: string, words: string[]): Promise<void> {
  const { client, log, flags, io } = call
  using supervisor = new Supervisor(call, { log, graceMs: flags.grace, stopsWith: 'SIGTERM' })
  using stop = new LinkedSignal(supervisor.stopping)
  const { member: name, weight, capacity, label } = flags
  const labels = label && propertiesOf(label)
  let exitCode = 0
  // If the program's name has no placeholder and the program has never started, a missing program
  // is a typo in the command line, and ends the worker.
  let mayBeMistyped = filledIn(words, { id: '', payload: '' })[0] === words[0]
  const run = async (shard: WorkShard, held: OwnShard): Promise<void> => {
    await using lines = new CheckpointLines((line) => held.save(line), log)
    const { code, startError, isMissing } = await supervisor.run(filledIn(words, shard), {
      held,
      env: variablesOf(shard, held),
      readReports: lines.read,
      onStart: () => (mayBeMistyped = false),
    })
    if (isMissing && mayBeMistyped) {
      if (!stop.signal.aborted) io.err(startError ?? '')
      exitCode = code
      stop.abort()
    } else if (supervisor.stopCode !== undefined) await untilAborted(held.signal)
    else if (code !== 0) throw new Error(startError ?? `The command ended with ${code}.`)
  }
  await client.work(group, {
    ...present({ settings: newGroupOf(flags), ttlMs: flags.ttl }),
    member: present({ name, weight, capacity, labels }),
    signal: stop.signal,
    run,
  })
  call.exitWith(supervisor.stopCode ?? exitCode)
}

function newGroupOf(flags: Flags): GroupSettings | undefined {
  const settings = settingsOf(flags)
  const elastic = elasticOf(flags)
  if (!elastic) return settings
  if (settings) return { ...settings, elastic }
  throw invalidArgument(
    '--shards-per-member is for a new group, so add its shards, such as --count 6. "rollcall group set" changes a group that exists.',
  )
}

/**
 * Replaces `{shard}` and `{payload}` in a single pass, so that a placeholder inside an id or a
 * payload is not expanded.
 */
function filledIn(words: readonly string[], { id, payload = '' }: WorkShard): string[] {
  return words.map((word) =>
    word.replaceAll(/\{shard\}|\{payload\}/g, (found) => (found === '{shard}' ? id : payload)),
  )
}

function variablesOf({ id, payload = '' }: WorkShard, own: OwnShard): Environment {
  const checkpoint = new TextDecoder().decode(own.checkpoint)
  return {
    ROLLCALL_SHARD: id,
    ROLLCALL_SHARD_PAYLOAD: payload,
    ROLLCALL_SHARD_TOKEN: String(own.token),
    // A checkpoint saved with the SDK may contain NUL bytes, which an environment variable cannot
    // hold.
    ROLLCALL_SHARD_CHECKPOINT: checkpoint.includes('\0') ? '' : checkpoint,
  }
}
