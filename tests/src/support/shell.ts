/**
 * One bash for a series of commands. Its output is a terminal, so tables look as they do for a user.
 *
 * It has its own network and process namespaces. Commands can therefore use fixed ports, and an agent
 * finds only the programs that the shell has started.
 *
 * @module
 */

import { stripVTControlCharacters } from 'node:util'
import { Child, until } from '@rollcall/runtime/testing'

const END = 'end of the command'
/** With a pipe as its input, bash prints no prompts. */
const BASH = 'stty -echo cols 120 rows 50; cat | bash'
const NAMESPACES = ['--map-root-user', '--net', '--pid', '--mount-proc', '--kill-child']
/** The first process of the namespace stays a shell, which collects the orphans that exit. */
const INIT = 'PATH="$PATH:/usr/sbin" ip link set lo up && "$@"; exit'
/** Bash reports a killed job during some later command. */
const JOB_REPORT = /^bash: line \d+: +\d+ Killed /

/** Disposing kills the shell with its jobs. */
export class Shell implements AsyncDisposable {
  readonly #terminal: Child

  constructor(cwd: string, env: Readonly<Record<string, string>>) {
    // `script` of util-linux provides the terminal.
    const terminal = ['script', '-q', '--echo', 'never', '-c', BASH, '/dev/null']
    const args = [...NAMESPACES, 'bash', '-c', INIT, 'bash', ...terminal]
    this.#terminal = new Child({ program: 'unshare', args, cwd, env, hasInput: true })
  }

  /** Runs one line, and returns what the terminal has shown meanwhile. */
  async run(command: string): Promise<string> {
    const { stdout } = this.#terminal
    const from = stdout.length
    this.#terminal.send(`{ ${command}\n} < /dev/null; echo; echo ${END}`)
    const to = await until(`"${command}" has ended`, () => {
      const at = stdout.indexOf(END, from)
      if (this.#terminal.hasEnded) throw new Error(this.#terminal.output)
      return at === -1 ? undefined : at
    })
    const lines = stdout.slice(from, to).filter((line) => !JOB_REPORT.test(line))
    return stripVTControlCharacters(lines.join('\n'))
  }

  async [Symbol.asyncDispose](): Promise<void> {
    await this.#terminal.kill9()
  }
}
