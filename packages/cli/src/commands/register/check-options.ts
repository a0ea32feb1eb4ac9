/**
 * The options of `register` that describe checks.
 *
 * @module
 */

import type { Command } from 'commander'
import type { CommandCheck } from '@rollcall/checks'
import {
  endpointOf,
  hasOwnHost,
  HOST_NAME_PATTERN,
  invalidArgument,
  LIMITS,
  present,
  type Check,
} from '@rollcall/protocol'
import { checkDuration, durationOption } from '../../options/durations.ts'
import { collect } from '../../options/filters.ts'
import { wholeNumber } from '../../options/numbers.ts'

const COMMAND = 'command:'

export type AnyCheck = Check | CommandCheck

export interface CheckFlags {
  readonly port?: number
  readonly address?: readonly string[]
  readonly check?: readonly string[]
  readonly checkInterval?: number
  readonly checkTimeout?: number
  readonly checkFailures?: number
  readonly checkSuccesses?: number
  readonly checkHost?: string
  readonly checkSkipVerify?: boolean
}

export function withChecks(command: Command): Command {
  return command
    .option(
      '--check <CHECK>',
      'a health check that must pass for the instance to be up: tcp, http:/PATH, grpc, a URL or command:SCRIPT; may be repeated; default with --port and COMMAND: tcp',
      collect,
    )
    .addOption(
      durationOption(
        '--check-interval',
        'the time between two checks, default 2s; with --persistent 10s',
      ),
    )
    .addOption(durationOption('--check-timeout', 'how long a check may take, default 3s'))
    .option(
      '--check-failures <COUNT>',
      'consecutive failures that mark the instance as down, default 2',
      threshold('--check-failures'),
    )
    .option(
      '--check-successes <COUNT>',
      'consecutive successes that mark the instance as up again, default 1',
      threshold('--check-successes'),
    )
    .option(
      '--check-host <NAME>',
      'the host name that a check sends in the Host header and expects in the certificate',
    )
    .option('--check-skip-verify', 'let a check accept any certificate')
}

/**
 * Builds the checks that the options describe. `fallback` is the target to check if `--check` is
 * not given. Throws `invalid_argument`.
 */
export function checksOf(flags: CheckFlags, fallback?: string): AnyCheck[] {
  const { checkIntervalMinMs, checkIntervalMaxMs, checkTimeoutMinMs, checkTimeoutMaxMs } = LIMITS
  checkDuration('--check-interval', flags.checkInterval, [checkIntervalMinMs, checkIntervalMaxMs])
  checkDuration('--check-timeout', flags.checkTimeout, [checkTimeoutMinMs, checkTimeoutMaxMs])
  const timing = present({
    intervalMs: flags.checkInterval,
    timeoutMs: flags.checkTimeout,
    failures: flags.checkFailures,
    successes: flags.checkSuccesses,
  })
  const tls = present({ host: flags.checkHost, skipVerify: flags.checkSkipVerify })
  const texts = flags.check ?? (fallback === undefined ? [] : [fallback])
  if (texts.length === 0 && Object.keys({ ...timing, ...tls }).length > 0) {
    throw invalidArgument('The options --check-… describe a check. Add one, such as --check tcp.')
  }
  if (texts.length > LIMITS.checksMax) {
    throw invalidArgument(`--check may be given at most ${LIMITS.checksMax} times.`)
  }
  if (tls.host !== undefined && !new RegExp(HOST_NAME_PATTERN).test(tls.host)) {
    throw invalidArgument(`--check-host must be a name such as shop.example, not "${tls.host}".`)
  }
  return texts.map((text) => {
    if (text.startsWith(COMMAND)) return { ...shellCheck(text.slice(COMMAND.length)), ...timing }
    checkTarget(text, flags)
    return { target: text, ...timing, ...tls }
  })
}

function checkTarget(target: string, { port, address = [] }: CheckFlags): void {
  const hasAddress = port !== undefined || address.length > 0
  // The host for `--port` is not known yet. A placeholder is enough to validate the target's
  // syntax.
  endpointOf(target, (port === undefined ? address[0] : undefined) ?? 'tcp://localhost:1')
  if (hasAddress || hasOwnHost(target)) return
  throw invalidArgument(`--check ${target} needs --port or --address.`)
}

function shellCheck(script: string): CommandCheck {
  if (script.trim() !== '') return { command: ['sh', '-c', script], label: 'of --check' }
  throw invalidArgument(`--check ${COMMAND} needs a script, such as "${COMMAND}pg_isready -q".`)
}

function threshold(option: string) {
  return (text: string): number => {
    const count = wholeNumber(option)(text)
    if (count >= 1 && count <= LIMITS.checkThresholdMax) return count
    throw invalidArgument(`${option} must be from 1 to ${LIMITS.checkThresholdMax}.`)
  }
}
