/**
 * `rollcall help`, and the parts of the help that commands do not write themselves: the first
 * steps, examples, global options and exit codes.
 *
 * @module
 */

import { Help, type Command } from 'commander'
import { invalidArgument } from '@rollcall/protocol'
import { commandPath, commandsBelow, isGroup } from '../command-path.ts'
import type { CommandContext } from '../context.ts'
import { GLOBAL_OPTIONS, locate } from '../options/global-options.ts'
import { EXAMPLES, GET_STARTED } from './examples.ts'

const EXIT_CODES = 'Exit codes: 0 done, 1 failed, 2 wrong usage, 3 not found.'

export function addHelpTexts(program: Command): void {
  program.configureHelp({
    // Arguments and options would leave no room for the descriptions of so many commands.
    subcommandTerm: (command) => [command.name(), ...command.aliases()].join(', '),
    // Commander has no hook for text between the description and the options.
    formatHelp: (command, help) =>
      Help.prototype.formatHelp
        .call(help, command, help)
        .replace(/^(?=Options:$)/m, `${getStartedText(help)}\n\n`),
  })
  program.addHelpText('after', () => globalOptionsText(program))
  for (const command of commandsBelow(program)) {
    command.addHelpText('after', () => examplesText(command))
  }
  program.addHelpText('after', `\n${EXIT_CODES}`)
}

function getStartedText(help: Help): string {
  const width = Math.max(...GET_STARTED.map(([example]) => example.length))
  const items = GET_STARTED.map(([example, effect]) =>
    help.formatItem(example, width, effect, help),
  )
  const pointer = 'Run "rollcall help COMMAND" for the options and examples of a command.'
  return ['Get started:', ...items, '', pointer].join('\n')
}

/** A group shows the first example of each of its commands. */
function examplesText(command: Command): string {
  const own = EXAMPLES[commandPath(command)]
  const inner = isGroup(command) ? command.commands : []
  const examples = own ?? inner.flatMap((one) => EXAMPLES[commandPath(one)]?.slice(0, 1) ?? [])
  return examples.length === 0 ? '' : ['\nExamples:', ...examples].join('\n  ')
}

function globalOptionsText(program: Command): string {
  const help = program.createHelp()
  const width = Math.max(...GLOBAL_OPTIONS.map(({ flags }) => flags.length))
  const items = GLOBAL_OPTIONS.map(({ flags, description }) =>
    help.formatItem(flags, width, description, help),
  )
  return ['\nOptions of all client commands, before or after the command:', ...items].join('\n')
}

export function addHelp(program: Command, context: CommandContext): void {
  const help = program
    .command('help')
    .description('show the options and examples of a command')
    .argument('[command...]', 'the name of a command, such as kv put')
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
