/**
 * The options that define the shards of a worker group, and how many members it should have.
 *
 * @module
 */

import type { Command } from 'commander'
import {
  invalidArgument,
  LIMITS,
  present,
  storedName,
  type GroupSettings,
} from '@rollcall/protocol'
import { checkDuration, durationOption } from '../../options/durations.ts'
import { numberOption } from '../../options/numbers.ts'

export interface SourceFlags {
  readonly count?: number
  readonly service?: string
  readonly machines?: string
  readonly sentinel?: string
}

export interface ElasticFlags {
  readonly shardsPerMember?: number
  readonly minMembers?: number
  readonly maxMembers?: number
  readonly cooldown?: number
}

type Elastic = GroupSettings['elastic']

export function withSource(command: Command): Command {
  return command
    .addOption(numberOption('--count <N>', 'create N shards, named 0 to N-1'))
    .option('--service <NAME>', 'a shard for each live instance of a service in --env')
    .option('--machines <NAMESPACE>', 'a shard for each machine below a namespace')
    .option(
      '--sentinel <APP>',
      'a shard for each machine of a Sentinel application; * means all applications',
    )
}

/**
 * Returns settings with the shard source that the options name, or undefined if they name none.
 * `env` is the env of `--service`. Throws `invalid_argument` if they name several sources.
 */
export function settingsOf(flags: SourceFlags, env?: string): GroupSettings | undefined {
  const { count, service, machines, sentinel } = flags
  const sources = [
    ...(count === undefined ? [] : [{ count }]),
    ...(service === undefined ? [] : [{ service: storedName(service), ...present({ env }) }]),
    ...(machines === undefined ? [] : [{ machines }]),
    ...(sentinel === undefined
      ? []
      : [{ sentinel: sentinel === '*' ? sentinel : storedName(sentinel) }]),
  ]
  const [source, ...others] = sources
  if (others.length === 0) return source && { source }
  throw invalidArgument('Use only one of --count, --service, --machines and --sentinel.')
}

export function withElastic(command: Command): Command {
  return command
    .addOption(
      numberOption(
        '--shards-per-member <N>',
        'make the desired number of members one for every N shards; see "group scale"',
      ),
    )
    .addOption(
      numberOption('--min-members <N>', 'the minimum desired number of members; default: 1'),
    )
    .addOption(numberOption('--max-members <N>', 'the maximum desired number of members'))
    .addOption(
      durationOption(
        '--cooldown',
        'lower the desired number only after fewer members would have sufficed for this long; default: 5m',
      ),
    )
}

export function hasElastic({
  shardsPerMember,
  minMembers,
  maxMembers,
  cooldown,
}: ElasticFlags): boolean {
  return (shardsPerMember ?? minMembers ?? maxMembers ?? cooldown) !== undefined
}

/** Returns `before` with the changes of the options. Throws `invalid_argument` if they do not fit. */
export function elasticOf(flags: ElasticFlags, before?: Elastic): Elastic {
  if (!hasElastic(flags)) return before
  const {
    shardsPerMember = before?.shardsPerMember,
    minMembers: min = before?.min ?? 1,
    maxMembers: max = before?.max,
    cooldown: cooldownMs = before?.cooldownMs,
  } = flags
  if (!shardsPerMember || !max) {
    throw invalidArgument(
      'An elastic group needs both --shards-per-member and --max-members, each at least 1.',
    )
  }
  if (min > max) throw invalidArgument(`--min-members ${min} must not exceed --max-members ${max}.`)
  checkDuration('--cooldown', cooldownMs, [0, LIMITS.groupWaitMaxMs])
  return { shardsPerMember, min, max, ...present({ cooldownMs }) }
}
