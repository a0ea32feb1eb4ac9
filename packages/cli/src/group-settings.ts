/**
 * The options that define the shards of a worker group.
 *
 * @module
 */

import type { Command } from 'commander'
import { invalidArgument, storedName, type GroupSettings } from '@rollcall/protocol'
import { wholeNumber } from './numbers.ts'

export interface SourceFlags {
  readonly count?: number
  readonly service?: string
  readonly machines?: string
  readonly sentinel?: string
}

export function withSource(command: Command): Command {
  return command
    .option('--count <N>', 'shards named 0 to N-1', wholeNumber('--count'))
    .option('--service <NAME>', 'a shard for each live instance of a service')
    .option('--machines <NAMESPACE>', 'a shard for each machine below a namespace')
    .option('--sentinel <APP>', 'a shard for each machine of a Sentinel application; *: of all')
}

/** Returns undefined without such an option. Throws `invalid_argument` for more than one. */
export function settingsOf(flags: SourceFlags): GroupSettings | undefined {
  const { count, service, machines, sentinel } = flags
  const sources = [
    ...(count === undefined ? [] : [{ count }]),
    ...(service === undefined ? [] : [{ service: storedName(service) }]),
    ...(machines === undefined ? [] : [{ machines }]),
    ...(sentinel === undefined
      ? []
      : [{ sentinel: sentinel === '*' ? sentinel : storedName(sentinel) }]),
  ]
  const [source, ...others] = sources
  if (others.length === 0) return source && { source }
  throw invalidArgument('Use only one of --count, --service, --machines and --sentinel.')
}
