/**
 * Allows the options that all client commands share to come before the name of the command.
 *
 * @module
 */

import { Command, type Option } from 'commander'
import { withClientOptions } from '../client-options.ts'
import { isGroup } from '../command-path.ts'

export const GLOBAL_OPTIONS: readonly Option[] = withClientOptions(new Command()).options

/** A command line, divided at the end of the name of its command. */
export interface SplitCommandLine {
  /** The program itself if the line names no command. */
  readonly command: Command
  /** `['kv', 'put']`, as it was typed. */
  readonly names: readonly string[]
  /** The global options before and between the names, with their values. */
  readonly globals: readonly string[]
  readonly rest: readonly string[]
}

export function locate(program: Command, words: readonly string[]): SplitCommandLine {
  const names: string[] = []
  const globals: string[] = []
  let command = program
  let rest = words
  while (command.commands.length > 0) {
    const after = afterGlobals(rest)
    globals.push(...rest.slice(0, rest.length - after.length))
    rest = after
    const [name = '', ...others] = rest
    const inner = subcommand(command, name)
    if (inner === undefined) break
    names.push(name)
    command = inner
    rest = others
  }
  return { command, names, globals, rest }
}

/** Moves global options behind the name of the command, where the parser expects them. */
export function withGlobalsMoved({
  command,
  names,
  globals,
  rest,
}: SplitCommandLine): readonly string[] {
  // If the line names only a group, the error must be about the command, not about the options.
  return [...names, ...(isGroup(command) ? [] : globals), ...rest]
}

/** Skips the global options at the start of `words`. An option that lacks its value remains. */
export function afterGlobals(words: readonly string[]): readonly string[] {
  const [word = ''] = words
  const option = GLOBAL_OPTIONS.find(({ long }) => word.split('=')[0] === long)
  const count = option?.required === true && !word.includes('=') ? 2 : 1
  return option === undefined || words.length < count ? words : afterGlobals(words.slice(count))
}

export function isGlobal(option: Option): boolean {
  return GLOBAL_OPTIONS.some(({ flags, description }) => {
    return flags === option.flags && description === option.description
  })
}

function subcommand(command: Command, name: string): Command | undefined {
  return command.commands.find((inner) => inner.name() === name || inner.aliases().includes(name))
}
