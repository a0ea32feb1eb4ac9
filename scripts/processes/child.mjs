// @ts-check
/**
 * A child process that a script starts and later stops.
 *
 * Each child has its own process group (`detached`). In a shared group, Ctrl-C in the terminal
 * would reach every process at once, and the server would stop before the agent has cancelled its
 * registrations. With separate groups, only the script receives Ctrl-C and decides the order.
 *
 * Children must also end when the script is killed. So the stdin of each child is a pipe that only
 * the script holds open, and a child with `ROLLCALL_PARENT_PIPE` ends when the pipe closes.
 *
 * Windows has neither groups nor SIGTERM. There, a script stops a child by closing that pipe.
 *
 * @module
 */
import { spawn } from 'node:child_process'
import { setInterval, setTimeout } from 'node:timers'
import { setTimeout as sleep } from 'node:timers/promises'
import { ROOT } from './run-step.mjs'

// How long to wait for the last output of a dead child, whose pipes a grandchild may hold open.
const OUTPUT_WAIT_MS = 500
const PARENT_CHECK_EVERY_MS = 500
const HAS_GROUPS = process.platform !== 'win32'

/**
 * @typedef {object} ChildEnd
 * @property {number | null} code
 * @property {NodeJS.Signals | null} signal
 *
 * @typedef {object} ChildOptions
 * @property {string} [program] The path of Node. Default: the Node that runs this script.
 * @property {readonly string[]} args What Node runs, and its arguments.
 * @property {NodeJS.ProcessEnv} env
 * @property {'inherit' | 'pipe' | number} stdout A number is the descriptor of an open file.
 * @property {'inherit' | number} [stderr]
 * @property {'ignore' | 'pipe'} stdin
 *
 * @typedef {object} StopOptions
 * @property {number} graceMs Time between SIGTERM and SIGKILL to its group.
 * @property {'leader' | 'group'} to Whether SIGTERM goes to the child alone or to its group.
 */

/** A Node process in its own process group. */
export class Child {
  /**
   * Resolves once the process has ended and its output has been read; never rejects.
   *
   * @readonly @type {Promise<ChildEnd>}
   */
  ended
  /** @readonly @type {number} */
  #pid
  /** @readonly @type {import('node:child_process').ChildProcess} */
  #process

  /** @param {ChildOptions} options */
  constructor({ program = process.execPath, args, env, stdin, stdout, stderr = 'inherit' }) {
    const started = spawn(program, args, {
      cwd: ROOT,
      env,
      detached: HAS_GROUPS,
      stdio: [stdin, stdout, stderr],
    })
    if (started.pid === undefined) throw new Error(`Could not start node ${args.join(' ')}.`)
    this.#pid = started.pid
    this.#process = started
    this.ended = this.#end()
  }

  get pid() {
    return this.#pid
  }

  /** The output of the child if `stdout` is a pipe. */
  get stdout() {
    return this.#process.stdout
  }

  /**
   * Sends SIGTERM, and SIGKILL to the group if the child does not end in time.
   *
   * @param {StopOptions} options
   * @returns {Promise<ChildEnd & { forced: boolean }>}
   */
  async stop({ graceMs, to }) {
    if (!HAS_GROUPS) this.#process.stdin?.destroy()
    else if (this.#isRunning()) signal(to === 'group' ? -this.#pid : this.#pid, 'SIGTERM')
    const waiting = new AbortController()
    const late = sleep(graceMs, 'late', { signal: waiting.signal })
    const first = await Promise.race([this.ended, late])
    waiting.abort()
    if (first === 'late') this.killGroup()
    return { ...(await this.ended), forced: first === 'late' }
  }

  /** Kills all remaining processes of the group. */
  killGroup() {
    if (HAS_GROUPS) signal(-this.#pid, 'SIGKILL')
    else this.#process.kill()
  }

  #isRunning() {
    return this.#process.exitCode === null && this.#process.signalCode === null
  }

  /** @returns {Promise<ChildEnd>} */
  async #end() {
    const closed = new Promise((resolve) => {
      this.#process.once('close', resolve)
    })
    /** @type {ChildEnd} */
    const end = await new Promise((resolve) => {
      this.#process.once('exit', (code, signal) => {
        resolve({ code, signal })
      })
    })
    await Promise.race([closed, sleep(OUTPUT_WAIT_MS, undefined, { ref: false })])
    return end
  }
}

/**
 * @param {number} pid
 * @param {NodeJS.Signals} name
 */
function signal(pid, name) {
  try {
    process.kill(pid, name)
  } catch (error) {
    // The process has already ended.
    if (/** @type {NodeJS.ErrnoException} */ (error).code !== 'ESRCH') throw error
  }
}

/**
 * Describes how a process ended, for use in a sentence.
 *
 * @param {ChildEnd} end
 */
export function describeEnd({ code, signal }) {
  return signal === null ? `exit code ${code}` : `signal ${signal}`
}

/**
 * Returns a signal that aborts at the first SIGINT, SIGTERM or SIGHUP, or when the npm that started
 * the script has ended.
 *
 * @param {{ afterMs: number, reason: string }} [limit] Also aborts after this time.
 */
export function stopRequests(limit) {
  const stopping = new AbortController()
  if (limit) {
    setTimeout(() => {
      stopping.abort(limit.reason)
    }, limit.afterMs).unref()
  }
  for (const name of /** @type {const} */ (['SIGINT', 'SIGTERM', 'SIGHUP'])) {
    // Never removed, because npm forwards a Ctrl-C that the terminal has already sent to us.
    process.on(name, () => {
      stopping.abort(name)
    })
  }
  if (process.env['npm_lifecycle_event'] !== undefined) {
    // If npm or its shell is killed, it forwards no signal.
    const parent = process.ppid
    setInterval(() => {
      if (process.ppid !== parent) stopping.abort('the end of npm')
    }, PARENT_CHECK_EVERY_MS).unref()
  }
  return stopping.signal
}
