/**
 * `rollcall help`: prints the help of a command at any depth, such as `help kv put`.
 *
 * @module
 */

import type { Command } from 'commander'
import { invalidArgument } from '@rollcall/protocol'
import { commandPath } from '../command-path.ts'
import type { CommandContext } from '../context.ts'
import { locate } from '../options/global-options.ts'

export function addHelp(program: Command, context: CommandContext): void {
  const help = program
    .command('help')
    .description('show the options and examples of a command')
    .argument('[command...]', 'such as kv put')
    .allowUnknownOption()
  help.action((words: readonly string[]) => {
    const { command, rest } = locate(program, words)
    const [unknown] = rest
    if (unknown !== undefined && command.commands.length > 0) {
      const path = commandPath(command)
      const sentence = `There is no command "${`${path} ${unknown}`.trim()}".`
      if (path === '') throw invalidArgument(`${sentence} "rollcall help" lists all commands.`)
      context.warn(sentence)
    }
    command.outputHelp()
  })
}
