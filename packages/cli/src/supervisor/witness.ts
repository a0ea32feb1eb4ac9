/**
 * Finds out whether a signal to this process has reached its commands too.
 *
 * Ctrl-C, `kill %1` and by default systemd signal many processes, and `kill PID` signals one.
 * Node.js cannot see the sender. So a shell runs beside the commands and reports what it receives.
 *
 * @module
 */

import { spawn, type ChildProcess } from 'node:child_process'
import { createInterface } from 'node:readline'
import { pause, systemClock, within } from '@rollcall/runtime'

/**
 * The script prints the name of each signal, and answers each input line with an empty line. A
 * signal interrupts `read`, so the answer comes after the reports of all earlier signals.
 */
const WITNESS = `for name in HUP INT QUIT TERM USR1 USR2; do trap "echo SIG$name; hit=1" $name; done
while hit=; read -r _ && echo || [ "$hit" ]; do :; done`
/**
 * How long to wait before asking the witness. A sender that signals processes one by one has
 * finished by then.
 */
const ASK_AFTER_MS = 30
const ANSWER_WITHIN_MS = 1_000
/** A report older than this belongs to a signal that only the witness received, and is ignored. */
const REPORT_MAX_AGE_MS = 5_000

export class Witness implements Disposable {
  readonly #shell: ChildProcess
  /** When each signal was reported. */
  readonly #reportedMs = new Map<string, number>()
  #isRunning = true
  #answered = () => {}

  /** `isDetached` must be the same as for the commands. */
  constructor(isDetached: boolean) {
    const shell = spawn('/bin/sh', ['-c', WITNESS], {
      env: {},
      stdio: ['pipe', 'pipe', 'ignore'],
      detached: isDetached,
      cwd: '/',
    })
    const hear = (line: string | null) => {
      if (line) this.#reportedMs.set(line, systemClock.monotonicMs())
      else this.#answered()
    }
    const end = (signal: string | null) => {
      this.#isRunning = false
      hear(signal)
      this.#answered()
    }
    shell.on('error', () => end(null)).on('exit', (_, signal) => end(signal))
    shell.stdin?.on('error', () => {})
    if (shell.stdout) createInterface(shell.stdout).on('line', hear)
    this.#shell = shell
  }

  /**
   * Whether the witness has received this signal too. Call this once for each signal, and never
   * concurrently.
   */
  async hasReceived(name: NodeJS.Signals): Promise<boolean> {
    await pause(systemClock, ASK_AFTER_MS)
    const isReported = (await this.reported()).includes(name)
    this.#reportedMs.delete(name)
    return isReported
  }

  /** Lists the signals that `hasReceived` would confirm. Do not call this concurrently. */
  async reported(): Promise<readonly string[]> {
    if (this.#isRunning) await this.#ask()
    const sinceMs = systemClock.monotonicMs() - REPORT_MAX_AGE_MS
    return [...this.#reportedMs].flatMap(([name, atMs]) => (atMs > sinceMs ? name : []))
  }

  [Symbol.dispose](): void {
    this.#shell.kill('SIGKILL')
  }

  #ask(): Promise<void> {
    const answered = new Promise<void>((resolve) => (this.#answered = resolve))
    this.#shell.stdin?.write('\n')
    return within(answered, { clock: systemClock, ms: ANSWER_WITHIN_MS })
  }
}
