/**
 * Warns about options that have no effect, or not the one that the user probably expects. The rules
 * apply to every option of every command. A command warns by itself only about a combination of
 * its own options.
 *
 * @module
 */

import { isDeepStrictEqual } from 'node:util'
import type { Command, Option } from 'commander'
import { setIn, type Environment } from '@rollcall/runtime'
import type { RegistryFlags } from '../client-options.ts'
import { commandsBelow } from '../command-path.ts'
import { unitWarning } from './durations.ts'
import { placeWarning, sourceWarning } from './place-options.ts'

/** One occurrence of an option on the command line. A switch has no text. */
interface Given {
  readonly option: Option
  readonly text: string | undefined
}

/** Boolean environment variables that only the command line reads. */
const SWITCHES = ['ROLLCALL_JSON', 'ROLLCALL_PROGRAM_NAMES', 'ROLLCALL_PUBLISH_ARGUMENTS']

/** Makes each command warn before it runs, and hides the options that it does not use from its help. */
export function warnAboutOptions(
  program: Command,
  { env, warn }: { readonly env: Environment; readonly warn: (sentence: string) => void },
): void {
  const given: Given[] = []
  for (const command of commandsBelow(program)) {
    for (const option of command.options) {
      if (placeWarning(command, option) !== undefined) option.hideHelp()
      command.on(`option:${option.name()}`, (text?: string) => given.push({ option, text }))
    }
  }
  program.hook('preAction', (_, command) => {
    const warnings = [
      ...given.map((one, at) => warningOf(command, one, given.slice(at + 1))),
      ...variableWarnings(command, env),
      tokenWarning(command, env),
    ]
    for (const warning of new Set(warnings)) if (warning !== undefined) warn(warning)
  })
}

function warningOf(command: Command, one: Given, later: readonly Given[]): string | undefined {
  const { option, text = '' } = one
  return (
    placeWarning(command, option) ??
    sourceWarning(command, option) ??
    later.map((other) => overrideWarning(one, other)).find((warning) => warning !== undefined) ??
    (option.flags.endsWith('<DURATION>') ? unitWarning(text, `--${option.name()} `) : undefined)
  )
}

/**
 * Warns if a later option overrides an earlier one. The warning shows no value, since it may be a
 * secret.
 */
function overrideWarning(first: Given, later: Given): string | undefined {
  const { option, text = '' } = first
  if (option.attributeName() !== later.option.attributeName()) return undefined
  const flag = `--${option.name()}`
  if (option !== later.option)
    return `${flag} has no effect, since --${later.option.name()} follows it.`
  if (later.text === undefined || later.text === text) return undefined
  if (option.flags.endsWith('<KEY=VALUE>')) {
    const [key = ''] = text.split('=')
    const isSameKey = later.text.startsWith(`${key}=`)
    return isSameKey
      ? `${flag} sets "${key}" more than once; only the last value is used.`
      : undefined
  }
  if (isCollected(option, text, later.text)) return undefined
  const list = option.flags.includes(',…') ? ' Separate several values with commas.' : ''
  return `${flag} is given more than once; only the last value is used.${list}`
}

/** True if the parser of the option keeps the first of two values. */
function isCollected(option: Option, first: string, second: string): boolean {
  const parse = (text: string, before?: unknown): unknown => option.parseArg?.(text, before)
  return option.variadic || !isDeepStrictEqual(parse(second, parse(first)), parse(second))
}

/**
 * Warns about doubtful values of environment variables. A variable that the command does not use
 * causes no warning, since users set variables for all commands.
 */
function variableWarnings(command: Command, env: Environment): (string | undefined)[] {
  const isRead = (name: string): boolean =>
    command.options.some((option) => {
      const isGiven = command.getOptionValue(option.attributeName()) !== undefined
      return !isGiven && option.description.includes(`env: ${name}`)
    })
  const unclear = SWITCHES.filter(
    (name) => isRead(name) && !/^(1|0|true|false|)$/.test(env[name] ?? ''),
  )
  const timeout = isRead('ROLLCALL_TIMEOUT') ? env['ROLLCALL_TIMEOUT'] : undefined
  return [
    ...unclear.map((name) => `${name}=${env[name] ?? ''} has no effect; set it to 1 or true.`),
    unitWarning(timeout ?? '', 'ROLLCALL_TIMEOUT='),
  ]
}

/**
 * Warns if a token overrides a token file, because the old token would stay in use after the file
 * is rotated.
 */
function tokenWarning(command: Command, env: Environment): string | undefined {
  if (!command.options.some(({ long }) => long === '--token-file')) return undefined
  const { token, tokenFile } = command.opts<RegistryFlags>()
  if (token !== undefined) return tokenFile && '--token-file has no effect, since --token is given.'
  return tokenFile === undefined &&
    setIn(env, 'ROLLCALL_TOKEN') &&
    setIn(env, 'ROLLCALL_TOKEN_FILE')
    ? 'ROLLCALL_TOKEN_FILE has no effect, since ROLLCALL_TOKEN is set.'
    : undefined
}
