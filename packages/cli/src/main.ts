/**
 * The entry point of the `rollcall` command.
 *
 * @module
 */

import { readFileSync } from 'node:fs'
import { hostname } from 'node:os'
import process from 'node:process'
import { isatty } from 'node:tty'
import { fileAdvice } from '@rollcall/protocol'
import { systemClock } from '@rollcall/runtime'
import { StackMapper } from '@rollcall/runtime/stack-mapper'
import { EXIT } from './errors.ts'
import { confirm, hasTerminal, standardIo } from './io/standard-io.ts'
import { endWithNpx, openLifetime } from './lifetime.ts'
import { setTitle } from './process-title.ts'
import { runProgram } from './program.ts'
import { loadServer } from './server-module.ts'
import { END_ORPHANS, endOrphans } from './supervisor/guard.ts'

process.on('uncaughtExceptionMonitor', (error) => void new StackMapper().map(error))

// The agent registers this process under its title. Setting the title also hides secrets that
// were given as options from the process list.
const argv = process.argv.slice(2)
setTitle()
endWithNpx(process, process.env, systemClock)
if (argv[0] === END_ORPHANS) {
  await endOrphans(argv.slice(1))
  process.exit()
}

const { outputGone, writeInBackground, ...io } = standardIo({
  stdout: process.stdout,
  stderr: process.stderr,
  fail: ({ code, message }) => {
    const advice = fileAdvice(code, 'write')
    process.stderr.write(`The output cannot be written (${code ?? message}); ${advice}.\n`)
    process.exit(EXIT.failed)
  },
})

const terminals = [0, 1, 2].filter((fd) => isatty(fd))

process.exitCode = await runProgram(argv, {
  io,
  env: process.env,
  hostname: hostname(),
  version: ownVersion(),
  loadServer,
  setTitle,
  openInput: () => process.stdin,
  confirm: [0, 1, 2].every(isatty)
    ? (question, signal) => confirm(process, question, signal)
    : undefined,
  own: { signals: process, hasTerminal, writeInBackground, entry: process.argv[1] ?? '' },
  openLifetime: (daemon) =>
    openLifetime({
      ...daemon,
      // Windows sends SIGHUP only when the console closes.
      isTerminalGone: () => process.platform === 'win32' || terminals.some((fd) => !isatty(fd)),
      clock: systemClock,
      process,
      outputGone,
      parentPipe: process.env['ROLLCALL_PARENT_PIPE'] === '1' ? process.stdin : undefined,
      exitAtOnce: (code) => process.exit(code),
    }),
})

function ownVersion(): string {
  const text = readFileSync(new URL('../package.json', import.meta.url), 'utf8')
  return (JSON.parse(text) as { version: string }).version
}
