/**
 * Rewrites errors in the terms of the command line: the registry names a field of its request, but
 * the user gave an option or an argument.
 *
 * @module
 */

import { CommanderError, type Command } from 'commander'
import { isRegistryError, RegistryError } from '@rollcall/protocol'
import { isGroup } from '../command-path.ts'
import { durationText } from './durations.ts'
import { GLOBAL_OPTIONS, isGlobal, type SplitCommandLine } from './global-options.ts'

/**
 * Maps request fields to the options that set them, where the names differ by more than a final
 * `Ms`.
 */
const OPTION_OF: Readonly<Record<string, string>> = {
  addresses: 'address',
  tags: 'tag',
  metadata: 'meta',
  labels: 'label',
  servers: 'server',
}

/** Maps limit names to request fields, where the limit's name does not start with the field. */
const FIELD_OF: Readonly<Record<string, string>> = {
  'shards in a group': 'count',
  'shards of a member': 'capacity',
  'resources of Sentinel in an answer': 'limit',
  'resources with metrics in an answer': 'limit',
}

/** Hints for an excess argument, keyed by the option that the user probably meant to use. */
const EXCESS_HINTS: Readonly<Record<string, string>> = {
  '--file': 'To name a file, use --file FILE.',
  '--to <REVISION>': 'To name a revision, use --to REVISION.',
  '--resource <NAME>': 'To name a resource, use --resource NAME.',
}

export function explained(error: unknown, line: SplitCommandLine): unknown {
  if (error instanceof CommanderError) return withHint(error, line)
  return isRegistryError(error) ? withOptionName(error, line.command) : error
}

export function withOptionName(error: RegistryError, command: Command): RegistryError {
  const { code, details } = error
  const sentence =
    code === 'limit_exceeded'
      ? limitSentence(error, command)
      : (releaseSentence(error, command) ?? fieldSentence(error, command))
  return sentence === undefined
    ? error
    : new RegistryError(code, sentence, { details, cause: error })
}

/**
 * Explains an error about an unknown or repeated parameter. A command sends only parameters that
 * are valid in its own release, so such an error means that the node is older.
 */
function releaseSentence({ details }: RegistryError, command: Command): string | undefined {
  const { field, reason, unknown } = details
  const isUnknown = field === 'query' && typeof unknown === 'string'
  const isRepeated = typeof reason === 'string' && reason.startsWith('must appear only once')
  if (typeof field !== 'string' || !(isUnknown || isRepeated)) return undefined
  const name = sourceOf(isUnknown ? `query.${unknown}` : field, command)
  if (name === undefined && !isUnknown) return undefined
  const lack = isUnknown
    ? `lacks ${name ?? 'a parameter'} for this command`
    : `takes only one ${name}`
  const advice = 'Upgrade it, or name a newer node in --server.'
  return `This node runs an earlier release, which ${lack}. ${advice}`
}

function fieldSentence({ message, details }: RegistryError, command: Command): string | undefined {
  const { field, reason, minimum, maximum } = details
  if (typeof field !== 'string') return undefined
  const name = sourceOf(field, command) ?? argumentWith(reason, command)
  if (name === undefined) return undefined
  if (field.endsWith('Ms') && typeof minimum === 'number' && typeof maximum === 'number') {
    return `${name} must be from ${durationText(minimum)} to ${durationText(maximum)}.`
  }
  if (typeof reason === 'string' && /^(must|needs|cannot) /.test(reason))
    return `${name} ${reason}.`
  // The message is a sentence of its own, and names what it is about.
  return name.startsWith('The ') ? undefined : `${name}: ${message}`
}

/** A limit has a name such as `tag characters` or `ms of graceMs`. */
function limitSentence({ details }: RegistryError, command: Command): string | undefined {
  const { what, limit, actual } = details
  if (typeof what !== 'string' || typeof limit !== 'number' || typeof actual !== 'number')
    return undefined
  const [field = ''] = what.replace(/^ms of /, '').split(' ')
  const name = sourceOf(FIELD_OF[what] ?? field, command)
  if (name === undefined) return undefined
  if (field.endsWith('Ms')) return `${name} must be at most ${durationText(limit)}.`
  return `${name} needs ${actual}, but the limit for ${what} is ${limit}.`
}

/** Returns the option, argument or variable that has set a field such as `body.addresses.0`. */
function sourceOf(field: string, command: Command): string | undefined {
  const [part, ...steps] = field.includes('.') ? field.split('.') : ['', field]
  const argument = command.registeredArguments.find((one) => one.name() === steps[0])
  if (part === 'path' && argument) return `The argument <${argument.name()}>`
  for (const step of steps) {
    const name = Object.hasOwn(OPTION_OF, step) ? OPTION_OF[step] : step.replace(/Ms$/, '')
    const option = command.options.find((one) => one.attributeName() === name)
    if (option === undefined) continue
    if (command.getOptionValueSource(option.attributeName()) === 'cli') return option.long
    if (isGlobal(option)) return `ROLLCALL_${option.name().toUpperCase().replaceAll('-', '_')}`
  }
  return undefined
}

/** Finds an argument by the value that a reason quotes, which may be the last part of a path. */
function argumentWith(reason: unknown, { registeredArguments, args }: Command): string | undefined {
  const [, value] = /, not "(.+)"$/.exec(typeof reason === 'string' ? reason : '') ?? []
  const at = args.findLastIndex((word) => word === value || word.split('/').at(-1) === value)
  const argument = registeredArguments[at]
  return argument && `The argument <${argument.name()}>`
}

function withHint(
  error: CommanderError,
  { command, globals, rest }: SplitCommandLine,
): CommanderError {
  const sentence = (message: string) => new CommanderError(error.exitCode, error.code, message)
  const hint = hintOfWords(error, command)
  if (hint !== undefined) return sentence(`${error.message.replace(/\.$/, '')}. ${hint}`)
  if (error.code !== 'commander.unknownOption') return error
  const names = GLOBAL_OPTIONS.map(({ long }) => long)
  const own = GLOBAL_OPTIONS.find(({ long }) => long === rest[0])
  if (isGroup(command) && own) return sentence(`option '${own.flags}' argument missing`)
  if (error.message.includes('Did you mean')) return error
  if (isGroup(command)) {
    const list = `${names.slice(0, -1).join(', ')} and ${names.at(-1) ?? ''}`
    return sentence(`${error.message}. Only ${list} may come before the command.`)
  }
  const isMoved = globals.some((word) => error.message.endsWith(`'${word}'`))
  if (isMoved || command.registeredArguments.length === 0) return error
  return sentence(`${error.message}. Put "--" before arguments that start with "-".`)
}

/** Returns a hint for a missing or excess argument, or for an unknown command. */
function hintOfWords({ code, message }: CommanderError, command: Command): string | undefined {
  if (code === 'commander.excessArguments') {
    const hints = command.options.map(
      ({ flags, long = '' }) => EXCESS_HINTS[flags] ?? EXCESS_HINTS[long],
    )
    return hints.find((hint) => hint !== undefined)
  }
  if (code === 'commander.missingArgument') {
    const choices = command.registeredArguments[command.args.length]?.argChoices
    return choices && `It is one of ${choices.join(', ')}.`
  }
  const isUnknown = code === 'commander.unknownCommand' && !message.includes('Did you mean')
  if (!isUnknown || !command.parent) return undefined
  return `The commands are ${command.commands.map((one) => one.name()).join(', ')}.`
}
