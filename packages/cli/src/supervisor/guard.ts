/**
 * Kills the supervised commands if this process itself is killed.
 *
 * A guard shell reads a pipe that only this process holds, and remembers the last line, which lists
 * the running commands. When the pipe closes, the shell suspends these commands at once, and runs
 * `rollcall end-orphans` to find and kill their process trees. It then kills the commands
 * themselves, even if that step failed.
 *
 * @module
 */

import { spawn } from 'node:child_process'
import type { Socket } from 'node:net'
import process from 'node:process'
import { ProcessTable, sendSignal } from './process-table.ts'
import { membersOf } from './tree-members.ts'

export const END_ORPHANS = 'end-orphans'

/**
 * The paths and the command's name are in variables, so that `pkill -9 -f rollcall` does not hit the
 * guard. The command on the `PATH` steps in if this installation has been removed meanwhile.
 */
const GUARD = `trap '' HUP INT QUIT TERM USR1 USR2
runs=$(tail -n 1)
[ "$runs" ] || exit
for run in $runs; do kill -STOP "\${run#*=}"; done
"$NODE" "$ENTRY" "$VERB" $runs || "$COMMAND" "$VERB" $runs
for run in $runs; do kill -KILL "\${run#*=}"; done`
const ROUNDS_MAX = 20

export class Guard implements Disposable {
  /**
   * For each tag, the command's pid, or its negated session id. Undefined while the command is
   * starting.
   */
  readonly #targets = new Map<string, number | undefined>()
  readonly #pipe: Socket | undefined

  /** `entry`: the file of the `rollcall` command. Without `/bin/sh`, the guard does nothing. */
  constructor(entry: string) {
    const { execPath, env } = process
    const shell = spawn('/bin/sh', ['-c', GUARD], {
      env: {
        PATH: `${env['PATH']}:/usr/bin:/bin`,
        NODE: execPath,
        ENTRY: entry,
        COMMAND: 'rollcall',
        VERB: END_ORPHANS,
      },
      stdio: ['pipe', 'ignore', 'ignore'],
      // A signal to the group of this process must not reach it.
      detached: true,
      cwd: '/',
    })
    shell.on('error', () => {}).unref()
    this.#pipe = (shell.stdin as Socket | null)?.on('error', () => {})
  }

  set(tag: string, target?: number): void {
    this.#targets.set(tag, target)
    this.#tell()
  }

  delete(tag: string): void {
    this.#targets.delete(tag)
    this.#tell()
  }

  [Symbol.dispose](): void {
    this.#pipe?.end()
  }

  #tell(): void {
    const runs = Array.from(this.#targets, ([tag, target]) => `${tag}=${target ?? 'none'}`)
    this.#pipe?.write(`${runs.join(' ')}\n`)
  }
}

/** Kills the process trees of the commands that the guard shell passes as `TAG=TARGET`. */
export async function endOrphans(runs: readonly string[]): Promise<void> {
  const trees = runs.map((run) => {
    const [tag = '', text] = run.split('=')
    const target = Number(text)
    return { tag, ...(target > 0 && { root: target }), ...(target < 0 && { session: -target }) }
  })
  const table = new ProcessTable()
  const suspended = new Set<number>()
  // Suspended processes start no others, and stay the parents of their children.
  for (let round = 0, before = -1; round < ROUNDS_MAX && before < suspended.size; round += 1) {
    before = suspended.size
    const rows = await table.next()
    for (const { pid } of trees.flatMap((tree) => membersOf(rows, tree))) {
      sendSignal(pid, 'SIGSTOP')
      suspended.add(pid)
    }
  }
  for (const pid of suspended) sendSignal(pid, 'SIGKILL')
}
