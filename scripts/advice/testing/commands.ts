/**
 * Compares the commands and options in a line with the real ones.
 *
 * @module
 */

import { posix } from 'node:path'
import { commandPath, commandsBelow } from '../../../packages/cli/src/command-path.ts'
import { locate } from '../../../packages/cli/src/options/global-options.ts'
import { programWith } from '../../../packages/cli/src/testing/command-tree.ts'
import * as server from '../../../packages/server/src/index.ts'
import type { Line } from './lines.ts'

const PROGRAM = programWith(server, () => {})
type Command = typeof PROGRAM

/** `rollcall` in quotes, or where a shell or a sentence starts a command. */
const MENTION =
  /(["'`])(?:npx )?rollcall ((?:(?!\1)[^\\])*)\\?\1?|rollcall(?<=(?:^\s*|(?<!summary)[:|$&] |\$\(|<code>|npx |bin\/|sudo |=\S+ )rollcall) ([^`]*)/g
/** The words after this belong to another program, or to a comment. */
const END_OF_COMMAND = / (?:--|[|#<>]|&&?) |[;)]|<\/|(?<=\w)'(?=[,)\]]|$| :)/
const OPTION = /(?<![\w-])--[a-z][a-z\d-]*(?![\w…$*-])/g
/** Such a sentence is wrong if the command needs what the reader wants to learn from it. */
const PROMISES_OUTPUT = /^ (lists|shows|names|prints) /

/** The commands to which the messages of other packages belong. The first match counts. */
const OWNERS: readonly (readonly [start: string, commands: readonly string[]])[] = [
  ['packages/agent/', ['agent']],
  ['packages/fetcher/', ['sentinel fetch']],
  ['packages/mirror/', ['mirror']],
  ['packages/inventory/src/keys/', ['kv']],
  ['packages/inventory/', ['resource import']],
  ['packages/dashboard/src/model/import', ['resource import']],
  ['packages/dashboard/', ['']],
  ['packages/server/src/node/members/recovery.ts', ['server', 'members recover']],
  ['packages/protocol/src/coordination/group-setting-texts.ts', ['group set']],
  ['packages/cli/src/raftd.ts', ['server']],
  ['packages/cli/src/commands/services/drain-machine.ts', ['drain', 'undrain']],
]

/** Returns a sentence for each `rollcall …` in the text that would not run. */
export function commandFaults({ file, text }: Pick<Line, 'file' | 'text'>): readonly string[] {
  const plain = text.replaceAll(/\$\{[^{}]*\}/g, 'VALUE')
  return [...plain.matchAll(MENTION)].flatMap((found) => {
    const [typed = ''] = (found[2] ?? found[3] ?? '').split(END_OF_COMMAND)
    const { command, rest } = locate(PROGRAM, typed.trim().split(/ +/))
    const name = `rollcall ${commandPath(command)}`.trim()
    const [next = ''] = rest
    if (command.commands.length > 0 && /^[a-z]/.test(next))
      return [`"${name}" has no command "${next}"`]
    const needed = command.registeredArguments.filter(({ required }) => required)
    if (
      !file.endsWith('.md') &&
      rest.length < needed.length &&
      PROMISES_OUTPUT.test(plain.slice(found.index + found[0].length))
    )
      return [`"${name}" needs <${needed[rest.length]?.name()}>`]
    const options = typed.replaceAll(/'[^']*'|"[^"]*"/g, '').match(OPTION) ?? []
    return options
      .filter((option) => !hasOption([command], option))
      .map((option) => `"${name}" has no option ${option}`)
  })
}

/** Returns the options in a text that are not part of a `rollcall …`. */
export function looseOptions(text: string): readonly string[] {
  return text.includes('--') ? (text.replaceAll(MENTION, '').match(OPTION) ?? []) : []
}

export function hasOption(commands: readonly Command[], option: string): boolean {
  const has = ({ options }: Command) => options.some(({ long }) => long === option)
  return option === '--help' || commands.some(has)
}

/** Returns the command with this path and those below it; none for an unknown path. */
export function commandsAt(path: string): readonly Command[] {
  const { command, rest } = locate(PROGRAM, path.split(' ').filter(Boolean))
  return rest.length > 0 ? [] : [command, ...commandsBelow(command)]
}

/**
 * Returns a function that finds the commands to which the messages of a file belong. In the CLI,
 * these are the commands that the file defines, or else those of the files that import it.
 * All other packages speak of the options of a node.
 */
export function ownersIn(sources: readonly Line[]): (file: string) => readonly Command[] {
  const imports = sources.flatMap(({ file, text }) => {
    const [, path] =
      (file.startsWith('packages/cli/') && /(?:from |import\()'(\.[^']+)'/.exec(text)) || []
    return path === undefined ? [] : [{ from: file, to: posix.join(file, '..', path) }]
  })
  const definitions = sources.filter(({ text }) => text.includes('.command('))
  const known = new Map<string, readonly Command[]>()
  const find = (file: string): readonly Command[] => {
    const listed = OWNERS.find(([start]) => file.startsWith(start))?.[1]
    if (listed) return listed.flatMap(commandsAt)
    if (!file.startsWith('packages/cli/')) return commandsAt('server')
    const defined = definedIn(file, definitions)
    if (defined.length > 0) return defined
    const importers = imports.filter(({ to }) => to === file)
    if (importers.length === 0) return commandsAt('')
    return [...new Set(importers.flatMap(({ from }) => ownersOf(from)))]
  }
  const ownersOf = (file: string): readonly Command[] => {
    const owners = known.get(file) ?? find(file)
    known.set(file, owners)
    return owners
  }
  return ownersOf
}

/** `kv-history.ts` defines commands below `kv`. A computed name may be any of those. */
function definedIn(file: string, definitions: readonly Line[]): readonly Command[] {
  const top = posix.basename(file, '.ts').replace(/-.*/, '')
  const names = definitions
    .filter((line) => line.file === file)
    .map(({ text }) => /\.command\('([\w-]+)/.exec(text)?.[1])
  if (names.includes(undefined)) return commandsAt(top)
  return commandsBelow(PROGRAM).filter(
    (command) =>
      names.includes(command.name()) &&
      [top, ...names].includes(commandPath(command).split(' ')[0]),
  )
}
