/**
 * Runs the program of a command check.
 *
 * @module
 */

import { spawn } from 'node:child_process'
import { basename } from 'node:path'
import process from 'node:process'
import type { Attempt } from './attempt.ts'
import type { CommandSubject } from './plan.ts'
import { problem, problemOfError, type Problem } from './problem.ts'

/**
 * Runs a command check. The result contains neither the arguments nor the output, because both may
 * contain secrets.
 */
export async function runCommand(
  { command: [program, ...words], label, variables }: CommandSubject,
  attempt: Attempt,
): Promise<Problem | undefined> {
  const what = `the command ${label ?? basename(program)}`
  try {
    return await attempt.wait((resolve, reject) => {
      const child = spawn(program, words, {
        env: { ...process.env, ...variables },
        stdio: 'ignore',
        // Use a separate process group, so that the children of a script are killed with the
        // script.
        detached: process.platform !== 'win32',
        windowsHide: true,
      })
      attempt.own(child, () => {
        if (child.pid === undefined || child.exitCode !== null || child.signalCode !== null) return
        if (process.platform === 'win32') child.kill('SIGKILL')
        else killGroup(child.pid)
      })
      child.on('error', reject).on('exit', (code, signal) => {
        if (child.pid !== undefined && process.platform !== 'win32') killGroup(child.pid)
        const end = code === null ? `was ended by ${signal}` : `exits with ${code}`
        resolve(code === 0 ? undefined : problem(`${what} ${end}`))
      })
    })
  } catch (error) {
    return problemOfError(`${what} fails`, error)
  }
}

function killGroup(pid: number): void {
  try {
    process.kill(-pid, 'SIGKILL')
  } catch {
    // The group is empty, or runs as another user.
  }
}
