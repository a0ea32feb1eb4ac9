/**
 * Finds the program `etcd` that a node runs as its member.
 *
 * @module
 */

import { execFile } from 'node:child_process'
import { access, constants } from 'node:fs/promises'
import { delimiter, dirname, isAbsolute, join, resolve } from 'node:path'
import { promisify } from 'node:util'
import { invalidArgument, RegistryError } from '@rollcall/protocol/errors'
import { isFrom, isUntested, OLDEST_RELEASE, RECOMMENDED_RELEASE } from './releases.ts'

const ANSWERS_WITHIN_MS = 10_000
/** The packages of distributions often contain a version that `doctor` warns about. */
const DOWNLOADS = 'https://github.com/etcd-io/etcd/releases'

export interface FindEtcdOptions {
  /** The path that the operator has set. If it is set, no other program is used. */
  readonly configured: string | undefined
  /** The value of the environment variable `PATH`. */
  readonly path: string
  /** Further folders that may contain the program, in order. */
  readonly folders: readonly string[]
  /**
   * The etcd of Rollcall's package. It is run only if it is preferred or in `folders`. Otherwise,
   * error messages only suggest it.
   */
  readonly included?: string | undefined
  /** Whether to try the included etcd before all other places. */
  readonly prefersIncluded?: (included: EtcdProgram) => boolean
  /** Whether a program may run with the data of the member. */
  readonly fits: (program: EtcdProgram) => Promise<boolean>
}

export interface EtcdProgram {
  /** An absolute path. */
  readonly path: string
  /** For example `3.5.16`. */
  readonly version: string
  /** The etcd of Rollcall's package, if that is a different program. An error may suggest it. */
  readonly included?: EtcdProgram
}

/**
 * Returns the first etcd program that is compatible with the member's data, preferring tested
 * releases. If none is compatible, still returns a program, whose launch is then refused with the
 * reason. If there is no supported release at all, throws an error that says where to get etcd.
 */
export async function findEtcd(options: FindEtcdOptions): Promise<EtcdProgram> {
  const { configured, prefersIncluded, fits } = options
  const included = options.included === undefined ? undefined : await programAt(options.included)
  const isPreferred = configured === undefined && included && prefersIncluded?.(included) === true
  if (isPreferred && (await fits(included))) return included
  const found =
    configured === undefined
      ? await searchEtcd(options)
      : await configuredEtcd(configured, included)
  return included && included.path !== found.path ? { ...found, included } : found
}

async function searchEtcd(options: FindEtcdOptions): Promise<EtcdProgram> {
  const { path, folders, fits } = options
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
  throw new RegistryError('unavailable', `${problem}. ${adviceFor(options)}`, {
    details: { reason: 'etcd_missing' },
  })
}

function adviceFor({ included, folders }: FindEtcdOptions): string {
  if (included === undefined) {
    return `Download etcd ${RECOMMENDED_RELEASE} from ${DOWNLOADS}, and put it on the PATH or set --etcd-bin to its path.`
  }
  if (folders.includes(dirname(included))) {
    return `${included} is missing or does not run; install the package of Rollcall again.`
  }
  return `This member has not used the etcd of the package. Put its own etcd back on the PATH, or set --etcd-bin to ${included} to change to the included one.`
}

async function configuredEtcd(
  configured: string,
  included: EtcdProgram | undefined,
): Promise<EtcdProgram> {
  const program = await programAt(configured)
  const hint = included ? ` The included etcd ${included.version} is ${included.path}.` : ''
  if (!program) {
    throw invalidArgument(
      `--etcd-bin is "${configured}", which is not an executable etcd; set it to the path of the program etcd.${hint}`,
    )
  }
  if (isSupported(program)) return program
  throw invalidArgument(
    `--etcd-bin is etcd ${program.version}; use etcd ${OLDEST_RELEASE} or later.${hint}`,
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
