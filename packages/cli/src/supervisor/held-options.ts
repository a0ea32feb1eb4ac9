/**
 * The options and the help that all commands share which run another one.
 *
 * @module
 */

import type { Command } from 'commander'
import { parseDuration } from '../options/durations.ts'

export interface HeldFlags {
  readonly ttl?: number
  readonly grace?: number
}

export const STOP_HELP = `
To stop COMMAND, all its processes receive the signal, or SIGTERM, and SIGKILL after --grace.
SIGHUP, SIGUSR1 and SIGUSR2 go to COMMAND alone.`

export const HELD_HELP = `${STOP_HELP}
Nothing is released before all have ended. If the lease is lost, SIGKILL comes before the ttl ends.`

export function withGrace(command: Command): Command {
  return command.option(
    '--grace <DURATION>',
    'how long COMMAND may take to stop; default: 30s',
    (text) => parseDuration(text, '--grace'),
  )
}

/** `ttl` says what lasts for the ttl. */
export function withHeldOptions(command: Command, ttl: string): Command {
  command.option('--ttl <DURATION>', `${ttl}; default: 15s`, (text) => parseDuration(text, '--ttl'))
  return withGrace(command)
}
