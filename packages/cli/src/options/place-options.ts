/**
 * The commands on which `--env` and `--zone` have an effect. All client commands accept both, so
 * that one alias or script can pass them to any command. A command that is not listed here warns.
 *
 * @module
 */

import type { Command, Option } from 'commander'
import { commandPath } from '../command-path.ts'
import { isGlobal } from './global-options.ts'

interface PlaceOption {
  readonly commands: readonly string[]
  readonly reason: string
}

const OF_INSTANCES = 'agent register cancel drain undrain weight instances watch explain'.split(' ')

/** These commands use `--env` only for the service whose instances are the shards of a group. */
const OF_SOURCES = ['work', 'group put', 'group set']

const OF_MIRRORS =
  'it uses the env and the zone of the node, the --namespace of Nacos, or what Kubernetes says'

const PLACE_OPTIONS: Readonly<Record<string, PlaceOption>> = {
  env: {
    commands: [
      ...OF_INSTANCES,
      ...OF_SOURCES,
      'services',
      'changes',
      'protection',
      'consumers',
      'dependencies',
    ],
    reason: 'envs separate only services; keys, locks, groups and all else are shared',
  },
  zone: { commands: OF_INSTANCES, reason: 'zones select only the instances of a service' },
}

/** Returns the warning for an option that the command accepts but does not use. */
export function placeWarning(command: Command, option: Option): string | undefined {
  const place = isGlobal(option) ? PLACE_OPTIONS[option.name()] : undefined
  const path = commandPath(command)
  if (place === undefined || place.commands.includes(path)) return undefined
  if (path === 'mirror') return `--${option.name()} has no effect on "mirror": ${OF_MIRRORS}.`
  return `--${option.name()} has no effect on "${path}": ${place.reason}.`
}

/** Returns the warning for `--env` on a command that uses it only together with `--service`. */
export function sourceWarning(command: Command, option: Option): string | undefined {
  if (option.name() !== 'env' || !OF_SOURCES.includes(commandPath(command))) return undefined
  if (command.getOptionValue('service') !== undefined) return undefined
  return '--env has no effect without --service: all envs share a group, and its settings name the env of its service.'
}
