/**
 * The programs and files that building the packages needs from this machine.
 *
 * @module
 */

import { execFileSync } from 'node:child_process'
import { onPath, type Machine } from '../programs/machine.mjs'
import { unobtainable, type ProgramName } from '../programs/provide.mjs'

/** The setup downloads or builds these programs in `.cache`. */
export const PROGRAMS: readonly ProgramName[] = ['node-26', 'etcd-3.6', 'nfpm']

/** Each command with its Debian package. */
const COMMANDS = {
  cc: 'gcc',
  go: 'golang-go',
  gzip: 'gzip',
  readelf: 'binutils',
  strip: 'binutils',
  tar: 'tar',
} as const
const OUTPUT_MAX_BYTES = 64 * 2 ** 20

/** An expected failure, whose message says what to do. */
export class PackagingError extends Error {
  override name = 'PackagingError'
}

/** Returns advice for each tool that is missing, and that the setup cannot get. */
export function missingTools(machine: Machine): string[] {
  const commands = Object.entries(COMMANDS)
    .filter(([name]) => onPath(name, machine).length === 0)
    .map(([name, from]) => `${name} is not on the PATH. Debian has it in the package ${from}.`)
  return [...commands, ...unobtainable(PROGRAMS, machine)]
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
