/**
 * The whole command line: from arguments to an exit code.
 *
 * @module
 */

import type { RegistryError } from '@rollcall/protocol'
import { wantsJson } from './client-options.ts'
import { inCommandTerms } from './command-terms.ts'
import { buildProgram } from './command-tree.ts'
import { mayNameServer } from './commands/run/server.ts'
import type { Context } from './context.ts'
import { EXIT, errorText, exitCodeOf } from './errors.ts'
import { jsonLine } from './io/output.ts'
import { explained, withOptionName } from './options/explained-error.ts'
import { locate, withGlobalsMoved } from './options/global-options.ts'
import { asksForHelp, inRaftdTerms, RAFTD_HELP, serverArguments } from './raftd.ts'

const DEFAULT_COMMAND = 'start'

/** Runs one command line (without node and script) and resolves to the exit code. Never rejects. */
export async function runProgram(words: readonly string[], context: Context): Promise<number> {
  const dashesAt = words.includes('--') ? words.indexOf('--') : words.length
  const json = words.slice(0, dashesAt).includes('--json') || wantsJson(context.env)
  let print = context.io.err
  const warn = (message: string): void => {
    print(json ? jsonLine({ level: 'warn', message }) : message)
  }
  let exitCode: number = EXIT.done
  const exitWith = (code: number): void => {
    exitCode = code
  }
  try {
    const [first = DEFAULT_COMMAND, ...rest] = words
    if (first === 'raftd' && asksForHelp(rest)) {
      for (const text of RAFTD_HELP.split('\n')) context.io.out(text)
      return EXIT.done
    }
    const argv = first === 'raftd' ? serverArguments(rest, warn) : [first, ...rest]
    const server = mayNameServer(argv) ? await context.loadServer() : undefined
    if (first === 'raftd' && server)
      print = (text) => context.io.err(inRaftdTerms(text, server.serverOptions))
    const messageOf = (error: RegistryError): string =>
      inCommandTerms(withOptionName(error, line.command).message)
    const ofLine = { words, program: words.slice(dashesAt + 1) }
    const ofCommands = { ...context, ...ofLine, exitWith, warn, messageOf }
    const program = buildProgram(ofCommands, server)
    const line = locate(program, argv)
    await program.parseAsync(withGlobalsMoved(line), { from: 'user' }).catch((error: unknown) => {
      throw explained(error, line)
    })
    return exitCode
  } catch (error) {
    const text = errorText(error, { json })
    if (text !== undefined) print(text)
    return exitCodeOf(error)
  }
}
