/**
 * The programs and files that building the packages needs from this machine.
 *
 * @module
 */

import { execFileSync, spawnSync } from 'node:child_process'
import { onPath, type Machine } from '../programs/machine.mjs'
import { unobtainable, type ProgramName } from '../programs/provide.mjs'
import { COMMAND_ADVICE, type SystemCommand } from '../programs/system-commands.ts'

/** The setup downloads or builds these programs in `.cache`. */
export const PROGRAMS: readonly ProgramName[] = ['node-26', 'etcd-3.6', 'nfpm']

/** The launcher is written in C23. */
export const C_STANDARD = '-std=c23'

const COMMANDS: readonly SystemCommand[] = ['cc', 'go', 'gzip', 'readelf', 'strip', 'tar']
const OUTPUT_MAX_BYTES = 64 * 2 ** 20

/** An expected failure, whose message says what to do. */
export class PackagingError extends Error {
  override name = 'PackagingError'
}

/** Returns advice for each tool that is missing or too old, and that the setup cannot get. */
export function missingTools(machine: Machine): string[] {
  const commands = COMMANDS.flatMap((name) => {
    const problem = problemOf(name, machine)
    return problem === undefined ? [] : `${problem} ${COMMAND_ADVICE[name]}`
  })
  return [...commands, ...unobtainable(PROGRAMS, machine)]
}

function problemOf(name: SystemCommand, machine: Machine): string | undefined {
  const [path] = onPath(name, machine)
  if (path === undefined) return `${name} is not on the PATH.`
  const isTooOld = name === 'cc' && spawnSync(path, [C_STANDARD, '-E', '-']).status !== 0
  return isTooOld ? `${path} does not accept ${C_STANDARD}.` : undefined
}

/** Returns the stdout of a command. Throws with its stderr if it fails. */
export function output([program = '', ...args]: readonly string[]): string {
  return execFileSync(program, args, {
    encoding: 'utf8',
    stdio: ['ignore', 'pipe', 'pipe'],
    maxBuffer: OUTPUT_MAX_BYTES,
    // The output of `readelf` is parsed, and Go must select the files of a static etcd.
    env: { ...process.env, LC_ALL: 'C', CGO_ENABLED: '0' },
  })
}
