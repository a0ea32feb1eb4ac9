/**
 * `rollcall completion`, and the hidden command that its scripts call.
 *
 * @module
 */

import { Argument, type Command } from 'commander'
import { candidatesOf } from '../completion/candidates.ts'
import { registryNames } from '../completion/registry-names.ts'
import { COMPLETE, SCRIPTS } from '../completion/scripts.ts'
import { insertion, shellWords } from '../completion/shell-words.ts'
import type { CommandContext } from '../context.ts'
import { plainText } from '../io/output.ts'

const HELP = `
The shell then completes commands, options and files. It also completes the names of services,
instances, keys, namespaces and groups if the registry answers within a second. The program
"rollcall" must be in the PATH.`

export function addCompletion(program: Command, context: CommandContext): void {
  program
    .command('completion')
    .description('print a script that completes command lines in a shell')
    .addArgument(new Argument('<shell>').choices(Object.keys(SCRIPTS)))
    .addHelpText('after', HELP)
    .action(async (shell: keyof typeof SCRIPTS) => {
      await print([SCRIPTS[shell]], context)
    })
  program
    .command(COMPLETE, { hidden: true })
    .argument('<line>')
    .argument('[replaced]', 'the end of the line that bash replaces')
    .action(async (line: string, replaced: string | undefined) => {
      const words = shellWords(line).slice(1)
      const found = await candidatesOf(program, words, (query) => registryNames(query, context))
      if (found === 'files') return print([found], context)
      const kept = line.slice(0, line.length - (replaced?.length ?? 0))
      const lines = found
        .filter(({ word }) => word === plainText(word) && !word.includes('\n'))
        .map(({ word, description = '' }) =>
          replaced === undefined ? `${word}\t${description}` : insertion(word, kept),
        )
      return print(['words', ...lines], context)
    })
}

/** `io.out` would escape the tabs. */
function print(lines: readonly string[], { io }: CommandContext): Promise<void> {
  return io.bytes(Buffer.from(`${lines.join('\n')}\n`))
}
