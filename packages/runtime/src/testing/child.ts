/**
 * Runs a process for a test or a benchmark, captures its output and ensures that it ends.
 *
 * @module
 */

import { spawn, type ChildProcessWithoutNullStreams, type StdioOptions } from 'node:child_process'
import { once } from 'node:events'
import { cpus } from 'node:os'
import { join, resolve as resolvePath } from 'node:path'
import { createInterface } from 'node:readline'
import { until } from './until.ts'

/** The root of the checkout. */
export const ROOT = join(import.meta.dirname, '../../../../')
/** The arguments with which Node runs a script in TypeScript. */
export const FROM_SOURCE = ['--import', 'tsx', '--conditions=rollcall-source'] as const

/** How a process ended. */
export interface ChildEnd {
  readonly code: number | null
  readonly signal: NodeJS.Signals | null
}

/** One core, or any core of the machine. */
export type Core = number | 'any'

export interface ChildOptions {
  /** Default: Node. */
  readonly program?: string
  readonly args: readonly string[]
  /** Default: the root of the checkout. */
  readonly cwd?: string
  /** Additional environment variables. `undefined` removes a variable. */
  readonly env?: Readonly<Record<string, string | undefined>>
  /** How many files the process may open. Default: as this process. */
  readonly openFilesMax?: number | undefined
  /** For a measured process: where it runs. It may open as many files as the machine allows. */
  readonly core?: Core
  /** Allows `send`. */
  readonly hasInput?: boolean
}

const running = new Set<Child>()
process.on('exit', () => {
  for (const child of running) child.signal('SIGKILL')
})

/** A process and its output. Disposing kills it, and so does the exit of this process. */
export class Child implements AsyncDisposable {
  readonly pid: number
  /** The lines so far, without line breaks. */
  readonly stdout: string[] = []
  readonly stderr: string[] = []
  /** Resolves after its end, when all output of it and its children has been read. */
  readonly ended: Promise<ChildEnd>
  readonly #process: ChildProcessWithoutNullStreams
  readonly #exited: Promise<unknown>
  readonly #listeners = new Set<(line: string) => void>()
  #end: ChildEnd | undefined

  constructor(options: ChildOptions) {
    const { cwd = ROOT, env = {}, hasInput = false } = options
    const [program = '', ...args] = commandOf(options)
    const stdio: StdioOptions = [hasInput ? 'pipe' : 'ignore', 'pipe', 'pipe']
    const given = { cwd, env: { ...machineEnvironment(), ...env }, stdio }
    const child = spawn(program, args, given) as ChildProcessWithoutNullStreams
    if (child.pid === undefined) throw new Error(`Could not start ${program} ${args.join(' ')}.`)
    this.pid = child.pid
    this.#process = child
    // Writing to an ended child fails; its end is reported elsewhere.
    if (hasInput) child.stdin.on('error', () => {})
    createInterface({ input: child.stderr }).on('line', (line) => {
      this.stderr.push(line)
    })
    createInterface({ input: child.stdout }).on('line', (line) => {
      this.stdout.push(line)
      for (const listener of this.#listeners) listener(line)
    })
    running.add(this)
    this.#exited = once(child, 'exit').then(() => running.delete(this))
    this.ended = new Promise((resolve) => {
      child.once('close', (code, signal) => {
        this.#end = { code, signal }
        resolve(this.#end)
      })
    })
  }

  /** Whether it has ended and its output has been read. */
  get hasEnded(): boolean {
    return this.#end !== undefined
  }

  /** Its stdout, then its stderr. */
  get output(): string {
    return [...this.stdout, ...this.stderr].join('\n')
  }

  /** Writes a line to its stdin. */
  send(line: string): void {
    this.#process.stdin.write(`${line}\n`)
  }

  signal(name: NodeJS.Signals): void {
    this.#process.kill(name)
  }

  /** Sends a signal and waits for the end of the process. */
  async stop(name: NodeJS.Signals = 'SIGTERM'): Promise<ChildEnd> {
    this.signal(name)
    return await this.waitForEnd()
  }

  /** Sends SIGKILL. Child processes may keep running. */
  async kill9(): Promise<void> {
    this.signal('SIGKILL')
    await this.#exited
  }

  /** Waits until it ends by itself. */
  waitForEnd(): Promise<ChildEnd> {
    return until(`process ${this.pid} ended`, () => this.#end)
  }

  /** Waits until it ends by itself. Rejects unless its exit code is 0. */
  async succeed(): Promise<void> {
    const { code, signal } = await this.ended
    if (code !== 0)
      throw new Error(`Process ${this.pid} ended with ${code ?? signal}:\n${this.output}`)
  }

  /** Returns the first result of `find` for a past or future line of stdout. Fails if the process ends first. */
  async line<T>(
    what: string,
    find: (line: string) => T | undefined,
    withinMs = 100_000,
  ): Promise<T> {
    const found = await new Promise<T | undefined>((resolve, reject) => {
      const finish = (value?: T) => {
        clearTimeout(timer)
        this.#listeners.delete(look)
        resolve(value)
      }
      const look = (line: string) => {
        try {
          const value = find(line)
          if (value !== undefined) finish(value)
        } catch (error) {
          reject(error)
          finish()
        }
      }
      const timer = setTimeout(finish, withinMs)
      this.#listeners.add(look)
      for (const line of this.stdout) if (this.#listeners.has(look)) look(line)
      void this.ended.then(() => {
        finish()
      })
    })
    if (found !== undefined) return found
    const how = this.hasEnded ? 'ended' : `ran for ${withinMs} ms`
    throw new Error(
      `Process ${this.pid} ${how} without printing ${what}. Its output was:\n${this.output}`,
    )
  }

  [Symbol.asyncDispose](): Promise<void> {
    return this.kill9()
  }
}

/** `exec` and `taskset` replace themselves, so the id of the process does not change. */
function commandOf({
  program = process.execPath,
  args,
  openFilesMax,
  core,
}: ChildOptions): string[] {
  const after = (limit: string) => ['sh', '-c', `${limit} && exec "$@"`, 'sh']
  if (openFilesMax) return [...after(`ulimit -n ${openFilesMax}`), program, ...args]
  if (core === undefined) return [program, ...args]
  const most = '{ ulimit -n 65536 2>/dev/null || ulimit -n "$(ulimit -Hn)"; }'
  const cores = core === 'any' ? `0-${cpus().length - 1}` : String(core)
  return [...after(most), 'taskset', '-c', cores, program, ...args]
}

/** The environment without the variables that would affect a child, except the etcd under test. */
function machineEnvironment(): NodeJS.ProcessEnv {
  const steers = /^(ROLLCALL_|ETCD_|VITEST|npm_|NODE_)/
  const kept = Object.entries(process.env).filter(([name]) => !steers.test(name))
  const etcd = process.env['ROLLCALL_ETCD_BIN']
  return { ...Object.fromEntries(kept), ROLLCALL_ETCD_BIN: etcd ? resolvePath(etcd) : undefined }
}
