/**
 * The real tree of commands and their examples, for tests that walk all of them.
 *
 * @module
 */

import type { Command } from 'commander'
import { commandPath, commandsBelow, isGroup } from '../command-path.ts'
import { buildProgram } from '../command-tree.ts'
import { COMPLETE } from '../completion/scripts.ts'
import { shellWords } from '../completion/shell-words.ts'
import type { CommandContext } from '../context.ts'
import { EXAMPLES } from '../help/examples.ts'
import { locate, withGlobalsMoved } from '../options/global-options.ts'
import type { ServerModule } from '../server-module.ts'

const PARSED = new Error('parsed')

/** All commands that users can run. */
export function runnableCommands(): readonly Command[] {
  const all = commandsBelow(programWith(undefined, () => {}))
  return all.filter((command) => !isGroup(command) && command.name() !== COMPLETE)
}

/** Returns the words of an example that `rollcall` receives. */
export function exampleWords(example: string): readonly string[] {
  const [, words = ''] = /rollcall (.*?)( [|<>] |\)|$)/.exec(example) ?? []
  return shellWords(words)
}

export function firstExample(command: Command): readonly string[] {
  return exampleWords(EXAMPLES[commandPath(command)]?.[0] ?? '')
}

/** Inserts options before the `--` of a command line. */
export function withOptions(words: readonly string[], options: readonly string[]): string[] {
  const at = words.includes('--') ? words.indexOf('--') : words.length
  return [...words.slice(0, at), ...options, ...words.slice(at)]
}

/** Parses a command line, and stops before its command runs. Throws for wrong usage. */
export function parseOnly(
  words: readonly string[],
  server?: ServerModule,
): { readonly path: string; readonly warnings: readonly string[] } {
  const warnings: string[] = []
  let path = ''
  const program = programWith(server, (sentence) => warnings.push(sentence))
  program.hook('preAction', (_, command) => {
    path = commandPath(command)
    throw PARSED
  })
  try {
    program.parse(withGlobalsMoved(locate(program, words)), { from: 'user' })
  } catch (error) {
    if (error !== PARSED) throw error
  }
  return { path, warnings }
}

/** The tree of commands, which cannot run. */
export function programWith(
  server: ServerModule | undefined,
  warn: CommandContext['warn'],
): Command {
  return buildProgram({ version: '0', io: {}, env: {}, warn } as CommandContext, server)
}
