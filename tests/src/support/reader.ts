/**
 * A reader of the manual, who has a checkout and a terminal, and leaves running what a page starts.
 *
 * @module
 */

import { execFile } from 'node:child_process'
import { mkdir, readdir, readFile, symlink, writeFile } from 'node:fs/promises'
import { join } from 'node:path'
import { promisify } from 'node:util'
import { ROOT, until } from '@rollcall/runtime/testing'
import { expect } from 'vitest'
import { archiveIn } from './archive.ts'
import { patternOf, plain, type CommandStep, type Step } from './page-steps.ts'
import { Shell } from './shell.ts'

const execute = promisify(execFile)

/** Commands that change nothing. A person types more slowly than a test, which repeats them instead. */
const READS =
  /^(curl(?!.*(-X|\/register))|cat|rollcall (services|instances|explain|search|consumers|locks|leaders|members|\w+ (list|get)))\b/
/** A service with two instances could give the expected answer to `curl` once by chance. */
const IN_A_ROW = 3
/** The commands that occupy a terminal, each with what it prints when it is ready. */
const LASTING: readonly (readonly [command: RegExp, ready: RegExp])[] = [
  [/^npm start/, /^Look at:/m],
  [/^npm run (cluster|demo)/, /Ctrl-C stops/],
  [/^(rollcall server|raftd) /, /^listening on /m],
  [/^rollcall ns watch /, /shop\/web/],
  [/^rollcall register /, /^Registered /m],
  [/^rollcall work /, /fetching/],
  [/rollcall sentinel fetch /, /fetcher/],
  [/^java /, /^heartbeat: 200/m],
]
/** The built checkout, without the large folders, which are linked. */
const COPIED = /^(packages|scripts|tests|bench|docs|deploy|dist|\.npmrc|.*\.(json|md))$/
const LINKED = ['node_modules', '.cache']

interface Terminal {
  readonly command: string
  readonly pid: string
  readonly log: string
}

export class Reader implements AsyncDisposable {
  readonly checkout: string
  /** The package, as `npm pack` writes it. */
  readonly archive: string
  readonly #shell: Shell
  readonly #terminals = new Set<Terminal>()
  #opened = 0

  private constructor(checkout: string, archive: string, shell: Shell) {
    this.checkout = checkout
    this.archive = archive
    this.#shell = shell
  }

  /** Everything that the reader writes or installs stays in `folder`. */
  static async open(folder: string): Promise<Reader> {
    const checkout = join(folder, 'rollcall')
    await mkdir(checkout)
    const copied = (await readdir(ROOT)).filter((name) => COPIED.test(name))
    await execute('cp', ['-a', ...copied, checkout], { cwd: ROOT })
    for (const name of LINKED) await symlink(join(ROOT, name), join(checkout, name))
    const archive = await archiveIn(folder)
    const env = {
      npm_config_audit: 'false',
      npm_config_update_notifier: 'false',
      npm_config_cache: join(folder, 'npm-cache'),
    }
    // The shell has no network, so this installation fills the cache for it.
    const args = ['install', '--prefix', join(folder, 'downloads'), archive]
    await execute('npm', args, { cwd: folder, env: { ...process.env, ...env } })
    const registry = await execute('npm', ['config', 'get', 'registry'], { cwd: folder })
    const shell = new Shell(checkout, {
      ...env,
      npm_config_registry: registry.stdout.trim(),
      npm_config_offline: 'true',
      npm_config_progress: 'false',
      // Some versions of npm warn about the machine's own configuration before each command.
      npm_config_loglevel: 'error',
      npm_config_prefix: folder,
      PATH: `${join(folder, 'bin')}:${process.env['PATH']}`,
    })
    return new Reader(checkout, archive, shell)
  }

  async follow(steps: readonly Step[]): Promise<void> {
    for (const step of steps) {
      if ('file' in step) await this.#save(step.file, step.content)
      else await this.type(step)
    }
  }

  /** Types a command. It must print the given output, or succeed if no output is given. */
  async type({ command, output }: CommandStep): Promise<void> {
    const ready = LASTING.find(([pattern]) => pattern.test(command))?.[1]
    if (ready && output === undefined) return await this.#start(command, ready)
    const check = async (): Promise<void> => {
      if (output !== undefined) expect(await this.run(command)).toMatch(patternOf(output))
      else expect(`${command}\n${await this.run(`${command}\necho "exit $?"`)}`).toMatch(/exit 0$/)
    }
    if (!READS.test(command)) return await check()
    await until(`"${command}" prints what the page shows`, async () => {
      const rounds = command.startsWith('curl') ? IN_A_ROW : 1
      for (let round = 0; round < rounds; round += 1) await check()
      return true
    })
  }

  /** Returns the output of a command. */
  async run(command: string): Promise<string> {
    return plain(await this.#shell.run(command))
  }

  /** Returns what a command that occupies a terminal has printed so far. */
  outputOf(command: string): Promise<string> {
    return readFile(this.#terminalOf(command).log, 'utf8')
  }

  /** Stops a command that occupies a terminal. It must exit with 0. */
  async stop(command: string): Promise<void> {
    const terminal = this.#terminalOf(command)
    this.#terminals.delete(terminal)
    await this.type({ command: `kill ${terminal.pid} && wait ${terminal.pid}` })
  }

  /** Returns the commands that should occupy a terminal but have exited, with their output. */
  async exited(): Promise<string[]> {
    const running = (await this.run('jobs -rp')).split('\n')
    const gone = [...this.#terminals].filter(({ pid }) => !running.includes(pid))
    return await Promise.all(
      gone.map(async ({ command, log }) => `${command}\n${await readFile(log, 'utf8')}`),
    )
  }

  [Symbol.asyncDispose](): Promise<void> {
    return this.#shell[Symbol.asyncDispose]()
  }

  async #save(file: string, content: string): Promise<void> {
    await writeFile(join(await this.run('pwd'), file), content, { mode: 0o755 })
  }

  /** A background job takes the place of another terminal. It also shifts the job numbers. */
  async #start(command: string, ready: RegExp): Promise<void> {
    const log = join(this.checkout, `terminal-${(this.#opened += 1)}.log`)
    this.#terminals.add({
      command,
      log,
      pid: await this.run(`${command} > '${log}' 2>&1 & echo $!`),
    })
    const exited = await until(`"${command}" is ready`, async () => {
      const gone = await this.exited()
      if (gone.length === 0) expect(await readFile(log, 'utf8')).toMatch(ready)
      return gone
    })
    expect(exited).toEqual([])
  }

  #terminalOf(command: string): Terminal {
    const terminal = [...this.#terminals].find((one) => one.command === command)
    if (!terminal) throw new Error(`No page has started "${command}".`)
    return terminal
  }
}
