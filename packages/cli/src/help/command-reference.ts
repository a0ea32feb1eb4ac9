/**
 * Renders `docs/reference/commands.md` from the commands themselves.
 *
 * @module
 */

import { Help, type Command, type Option } from 'commander'
import { capitalized } from '@rollcall/protocol'
import { commandPath, commandsBelow, isGroup } from '../command-path.ts'
import { buildProgram } from '../command-tree.ts'
import type { CommandContext } from '../context.ts'
import { GLOBAL_OPTIONS, isGlobal } from '../options/global-options.ts'
import { EXAMPLES } from './examples.ts'

const INTRODUCTION = `# Commands

<!-- Generated from packages/cli/src by "npm run docs". Do not edit. -->

\`rollcall help COMMAND\` prints the same in a terminal. Without a command, \`rollcall\` runs [\`start\`](#rollcall-start). The command \`raftd\` has [its own page](raftd.md).`

const RULES = `A command that has no use for \`--env\` or \`--zone\` warns if you give it. The matching environment variables cause no such warning, so you can set them for all commands. An option overrides its variable.

- **Exit codes** are 0 for done, 1 for failed, 2 for wrong usage and 3 for not found. A command that runs a program returns the exit code of that program.
- **Warnings** go to standard error, and do not change the exit code. A command warns about each option that has no effect, for example about the first \`--version\` if a filter has two.
- **Durations** are a number with \`ms\`, \`s\`, \`m\`, \`h\`, \`d\` or \`w\`. A number without a unit means milliseconds, and causes a warning.
- **Arguments that start with \`-\`** need \`--\` before them: \`rollcall kv put flags -- -v\`.
- **Tables** fit the terminal: they omit empty columns, shorten long texts with \`…\`, and then omit columns on the right. In a pipe or a file, each row is one line with all of its text. Control characters appear as escapes, such as \`\\u001b\`.
- **\`--json\`** prints results as one line of JSON, or one line for each event of a watch. Errors and warnings are then JSON too.`

const NODE_COMMANDS: ReadonlySet<string> = new Set(['start', 'server', 'config print'])

export function renderCommandReference(): string {
  // No command runs, so none uses its context.
  const program = buildProgram({ version: '0', io: {} } as CommandContext, undefined)
  const help = new Help()
  const topics = [...new Set(program.commands.map((command) => command.helpGroup()))].map(
    (topic) => {
      const commands = help.visibleCommands(program).filter((one) => one.helpGroup() === topic)
      return { title: topic.replace(/:$/, ''), commands }
    },
  )
  const index = topics.map(({ title, commands }) => [title, commands.map(link).join(', ')])
  const sections = topics.flatMap(({ title, commands }) => [
    `## ${title}`,
    ...commands.flatMap((one) => [one, ...commandsBelow(one)]).flatMap(sectionOf),
  ])
  return `${[
    INTRODUCTION,
    table(['topic', 'commands'], index),
    '## For all commands',
    'All commands that call a registry have these options. You can put them before or after the name of the command.',
    table(['option', 'meaning'], GLOBAL_OPTIONS.map(optionRow)),
    RULES,
    ...sections,
  ].join('\n\n')}\n`
}

function sectionOf(command: Command): string[] {
  const path = commandPath(command)
  const help = new Help()
  const description = capitalized(prose(command.description()))
  const aliases = command.aliases().map((alias) => ` Also named \`${alias}\`.`)
  const start = [`### rollcall ${path}`, `${description}.${aliases.join('')}`]
  if (isGroup(command)) return [...start, `${command.commands.map(link).join(', ')}.`]
  const options = command.options.filter((option) => !option.hidden)
  const rows = [
    ...command.registeredArguments
      .map((argument) => [`\`${argument.name()}\``, prose(help.argumentDescription(argument))])
      .filter(([, meaning]) => meaning !== ''),
    ...options.filter((option) => !isGlobal(option)).map(optionRow),
  ]
  const places = options.filter((one) => isGlobal(one) && ['env', 'zone'].includes(one.name()))
  return [
    ...start,
    fenced('text', [`rollcall ${path} ${command.usage()}`]),
    ...(rows.length === 0 ? [] : [table(['argument or option', 'meaning'], rows)]),
    ...(places.length === 0
      ? []
      : [`Uses ${places.map(({ long }) => `\`${long}\``).join(' and ')}.`]),
    ...(NODE_COMMANDS.has(path) ? ['Accepts [all options of a node](config.md).'] : []),
    ...notesOf(command),
    fenced('sh', EXAMPLES[path] ?? []),
  ]
}

/** Converts the text after the options of the help. Its indented paragraphs are code. */
function notesOf(command: Command): string[] {
  const texts: string[] = []
  command.configureHelp({ formatHelp: () => '' })
  command.configureOutput({ writeOut: (text) => texts.push(text) }).outputHelp()
  const paragraphs = texts.join('\n').split(/\n{2,}/)
  return paragraphs
    .map((paragraph) => paragraph.split('\n').filter((line) => line !== ''))
    .filter(([first]) => first !== undefined && first !== 'Examples:')
    .map((lines) => {
      const isCode = lines.every((line) => line.startsWith('  '))
      return isCode
        ? fenced(
            'text',
            lines.map((line) => line.slice(2)),
          )
        : prose(lines.join(' '))
    })
}

function optionRow(option: Option): string[] {
  const required = option.mandatory ? ' (required)' : ''
  return [`\`${option.flags}\``, `${prose(new Help().optionDescription(option))}${required}`]
}

function link(command: Command): string {
  const path = commandPath(command)
  return `[\`${path}\`](#rollcall-${path.replaceAll(' ', '-')})`
}

/** Marks options, variables and URLs as code, and escapes what Markdown would interpret. */
function prose(text: string): string {
  const words = /`[^`]*`|(?<![\w-])--[a-z][a-z-]*|ROLLCALL_\w+|\w+:\/\/[^\s,;)]+|[*<]|\b_/g
  return text.replaceAll(words, (word) => {
    if (word.startsWith('`')) return word
    return word.length === 1 ? `\\${word}` : `\`${word}\``
  })
}

function table(headings: readonly string[], rows: readonly (readonly string[])[]): string {
  return [headings, headings.map(() => '---'), ...rows]
    .map((cells) => `| ${cells.map((cell) => cell.replaceAll('|', '\\|')).join(' | ')} |`)
    .join('\n')
}

function fenced(language: string, lines: readonly string[]): string {
  return [`\`\`\`${language}`, ...lines, '```'].join('\n')
}
