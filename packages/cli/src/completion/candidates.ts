/**
 * Finds the completions for the last word of an unfinished command line.
 *
 * @module
 */

import { Help, type Argument, type Command, type Option } from 'commander'
import { commandPath, isGroup } from '../command-path.ts'
import { GLOBAL_OPTIONS, locate } from '../options/global-options.ts'

export interface Candidate {
  readonly word: string
  readonly description?: string
}

/** Things whose names only the registry knows. */
export type NameKind = 'service' | 'instance' | 'key' | 'namespace' | 'group'

export interface NameQuery {
  readonly kind: NameKind
  readonly prefix: string
  /** The arguments and the values of the options that the line has so far. */
  readonly operands: readonly string[]
  readonly values: Readonly<Record<string, string>>
}

export type FindNames = (query: NameQuery) => Promise<readonly string[]>

/**
 * What to complete for each argument or option. The patterns match "COMMAND:ARGUMENT" or
 * "COMMAND:--OPTION <VALUE>".
 */
const KINDS: readonly (readonly [RegExp, NameKind | 'files'])[] = [
  [/:(file|command|.* <(FILE|DIR)>)$/, 'files'],
  [/:(service|--service .*)$/, 'service'],
  [/^(cancel|drain|undrain|weight|explain):id$/, 'instance'],
  [/^kv .*:(key|--prefix .*)$/, 'key'],
  [/:(path|newPath|.* <(PATH|NAMESPACE)>)$/, 'namespace'],
  [/^(group .*:name|work:group)$/, 'group'],
]

/**
 * Returns the completions for the last of `words`, which are the words after the program's name.
 */
export async function candidatesOf(
  program: Command,
  words: readonly string[],
  findNames: FindNames,
): Promise<readonly Candidate[] | 'files'> {
  const last = words.at(-1) ?? ''
  const line = locate(program, words.slice(0, -1))
  const isHelp = commandPath(line.command) === 'help'
  const { command, globals, rest } = isHelp ? locate(program, line.rest) : line
  const options = isGroup(command) ? [...command.options, ...GLOBAL_OPTIONS] : command.options
  const { operands, values, open, isLiteral } = scan([...globals, ...rest], options)
  const [, flag = '', value = last] = (isLiteral ? null : /^(--[^=]+)=(.*)$/s.exec(last)) ?? []
  const valueOf = open ?? options.find(({ long }) => long === flag)
  const matching = (all: readonly Candidate[]) => all.filter(({ word }) => word.startsWith(last))
  if (valueOf === undefined && !isLiteral && last.startsWith('-')) {
    return matching([...options.filter(({ hidden }) => !hidden).map(ofOption), { word: '--help' }])
  }
  if (valueOf === undefined && command.commands.length > 0) {
    return operands.length > 0
      ? []
      : matching(new Help().visibleCommands(command).flatMap(ofCommand))
  }
  const target = valueOf ?? argumentAt(command, isLiteral ? 'program' : operands.length)
  if (target === undefined || isHelp) return []
  const place = `${commandPath(command)}:${'flags' in target ? target.flags : target.name()}`
  const [, kind] = KINDS.find(([pattern]) => pattern.test(place)) ?? []
  if (kind === 'files') return kind
  const prefix = open === undefined ? value : last
  const names =
    target.argChoices ?? (kind && (await findNames({ kind, prefix, operands, values }))) ?? []
  const start = last.slice(0, last.length - prefix.length)
  return matching(names.map((name) => ({ word: start + name })))
}

interface Scanned extends Pick<NameQuery, 'operands' | 'values'> {
  /** The option whose value comes next. */
  readonly open: Option | undefined
  /** True after `--`. */
  readonly isLiteral: boolean
}

function scan(words: readonly string[], options: readonly Option[]): Scanned {
  const operands: string[] = []
  const values: Record<string, string> = {}
  let open: Option | undefined
  let isLiteral = false
  for (const word of words) {
    const [flag, ...value] = word.split('=')
    const option = options.find(({ long, required }) => required && long === flag)
    if (open !== undefined) {
      values[open.attributeName()] = word
      open = undefined
    } else if (isLiteral || !word.startsWith('-')) operands.push(word)
    else if (word === '--') isLiteral = true
    else if (value.length === 0) open = option
    else if (option !== undefined) values[option.attributeName()] = value.join('=')
  }
  return { operands, values, open, isLiteral }
}

function argumentAt(
  { registeredArguments: all }: Command,
  at: number | 'program',
): Argument | undefined {
  if (at === 'program') return all.find((argument) => argument.name() === 'command')
  return all[at] ?? all.find(({ variadic }) => variadic)
}

function ofOption(option: Option): Candidate {
  const [description = ''] = option.description.split(/\. | \(env: /)
  return { word: `--${option.name()}`, description }
}

function ofCommand(command: Command): Candidate[] {
  const description = command.description()
  return [command.name(), ...command.aliases()].map((word) => ({ word, description }))
}
