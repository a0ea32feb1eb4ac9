/**
 * Finds the program `etcd` that a node runs as its member.
 *
 * @module
 */

import { execFile } from 'node:child_process'
import { access, constants } from 'node:fs/promises'
import { delimiter, isAbsolute, join, resolve } from 'node:path'
import { promisify } from 'node:util'
import { invalidArgument, RegistryError } from '@rollcall/protocol/errors'
import { isFrom, isUntested, OLDEST_RELEASE } from './releases.ts'

interface System {
  /** As in `process.platform`. */
  readonly platform: string
  /** The content of `/etc/os-release`; empty if there is none. */
  readonly osRelease: string
}

const COMMANDS: readonly (readonly [RegExp, string])[] = [
  [/^(debian|ubuntu)$/, 'apt install etcd-server'],
  [/^fedora$/, 'dnf install etcd'],
  [/^alpine$/, 'apk add etcd'],
]

/** These releases of Debian and Ubuntu package etcd 3.3 or earlier. */
const TOO_OLD = /=\W?(stretch|buster|bullseye|xenial|bionic|focal|jammy)\b/

const ANSWERS_WITHIN_MS = 10_000

export interface FindEtcdOptions {
  /** The path that the operator has set. If it is set, no other program is used. */
  readonly configured: string | undefined
  /** The value of the environment variable `PATH`. */
  readonly path: string
  /** Further folders that may contain the program, in order. */
  readonly folders: readonly string[]
  /** Whether a program may run with the data of the member. */
  readonly fits: (program: EtcdProgram) => Promise<boolean>
  readonly system: System
}

export interface EtcdProgram {
  /** An absolute path. */
  readonly path: string
  /** For example `3.5.16`. */
  readonly version: string
}

/**
 * Returns the first etcd program that is compatible with the member's data, preferring tested
 * releases. If none is compatible, still returns a program, whose launch is then refused with the
 * reason. If there is no supported release at all, throws an error with the command that installs
 * etcd.
 */
export async function findEtcd(options: FindEtcdOptions): Promise<EtcdProgram> {
  const { configured, path, folders, fits, system } = options
  if (configured !== undefined) return await configuredEtcd(configured)
  const programs: EtcdProgram[] = []
  // Relative entries of PATH refer to the working directory, where any user may have put a program.
  for (const folder of new Set([...path.split(delimiter).filter(isAbsolute), ...folders])) {
    const program = await programAt(join(folder, 'etcd'))
    if (!program) continue
    if (isSupported(program) && !isUntested(program.version) && (await fits(program)))
      return program
    programs.push(program)
  }
  for (const program of programs.filter(({ version }) => isUntested(version))) {
    if (await fits(program)) return program
  }
  const unfit = programs.find(isSupported)
  if (unfit) return unfit
  const found = programs.map((program) => `${program.path} is ${program.version}`).join(', ')
  const problem =
    found === ''
      ? 'The program etcd was not found'
      : `No supported release of etcd was found (${found})`
  throw new RegistryError(
    'unavailable',
    `${problem}. ${installHint(system)}, or set --etcd-bin to the path of etcd ${OLDEST_RELEASE} or later.`,
    { details: { reason: 'etcd_missing' } },
  )
}

async function configuredEtcd(configured: string): Promise<EtcdProgram> {
  const program = await programAt(configured)
  if (!program) {
    throw invalidArgument(
      `--etcd-bin is "${configured}", which is not an executable etcd; set it to the path of the program etcd.`,
    )
  }
  if (isSupported(program)) return program
  throw invalidArgument(
    `--etcd-bin is etcd ${program.version}; use etcd ${OLDEST_RELEASE} or later.`,
  )
}

/** Returns undefined if the file is missing or not an etcd. */
async function programAt(file: string): Promise<EtcdProgram | undefined> {
  const path = resolve(file)
  try {
    await access(path, constants.X_OK)
    const options = { env: {}, timeout: ANSWERS_WITHIN_MS }
    const { stdout } = await promisify(execFile)(path, ['--version'], options)
    const version = /^etcd Version: (\d+\.\d+\.\d+)/m.exec(stdout)?.[1]
    return version === undefined ? undefined : { path, version }
  } catch {
    return undefined
  }
}

function isSupported({ version }: EtcdProgram): boolean {
  return isFrom(version, OLDEST_RELEASE)
}

/** Names the command that installs etcd on a system, in a sentence without its full stop. */
function installHint({ platform, osRelease }: System): string {
  const command = platform === 'darwin' ? 'brew install etcd' : commandOf(osRelease)
  if (command !== undefined) return `Install it with "${command}"`
  return 'Install it from https://github.com/etcd-io/etcd/releases'
}

function commandOf(osRelease: string): string | undefined {
  if (TOO_OLD.test(osRelease)) return undefined
  const [, ids = ''] = /^ID=(.*)$/m.exec(osRelease) ?? []
  const [, like = ''] = /^ID_LIKE=(.*)$/m.exec(osRelease) ?? []
  const names = `${ids} ${like}`.replaceAll(/["']/g, '').split(/\s+/)
  return COMMANDS.find(([pattern]) => names.some((name) => pattern.test(name)))?.[1]
}
