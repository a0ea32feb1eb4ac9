/**
 * etcd, wrk and h2load from Debian, without changes to the system: apt downloads them with a separate
 * index into `.cache/debian`, where they are unpacked. Nothing is installed and no service starts, so
 * no privileges are needed.
 *
 * etcd comes from Debian 13 if that is available, since older versions are no longer maintained, and
 * otherwise from the release of the machine. wrk and h2load come from the release of the machine, for
 * matching libraries. Addresses and keys are those of the machine's package sources.
 *
 * @module
 */

import { execFile } from 'node:child_process'
import { existsSync } from 'node:fs'
import { readdir } from 'node:fs/promises'
import { join } from 'node:path'
import { promisify } from 'node:util'
import { Apt, debianSource, ownSources } from './apt.ts'
import { cachedFolder } from '../cached-folder.ts'
import { CACHE } from '../paths.ts'

const run = promisify(execFile)

/** The load drivers and the peer. */
export interface Tools {
  readonly etcd: string
  readonly wrk: string
  readonly h2load: string
  /** Variables that the programs need. */
  readonly env: Readonly<Record<string, string>>
  readonly versions: Readonly<Record<'etcd' | 'wrk' | 'h2load', string>>
}

const PREFERRED_RELEASE = 'trixie'
const FOLDER = join(CACHE, 'debian')
const UNPACKED = join(FOLDER, 'root')
/** Downloads the missing packages. If that fails, rejects with the packages to install manually. */
export async function debianTools(note: (line: string) => void): Promise<Tools> {
  if (!existsSync(UNPACKED)) {
    note('downloading etcd, wrk and h2load with apt into .cache/debian (nothing is installed)')
    try {
      await cachedFolder(UNPACKED, download)
    } catch (error) {
      const advice =
        'Could not download etcd-server, wrk and nghttp2-client with apt; the bench needs a Debian with working package sources.'
      throw new Error(advice, { cause: error })
    }
  }
  return unpackedTools()
}

async function download(fresh: string): Promise<void> {
  const apt = await Apt.open(join(FOLDER, 'own'), await ownSources())
  const loaders = await apt.missing(['wrk', 'nghttp2-client'])
  await apt.unpack(loaders, fresh)
  try {
    const newer = await Apt.open(join(FOLDER, 'preferred'), [await debianSource(PREFERRED_RELEASE)])
    await newer.unpack(['etcd-server'], fresh)
  } catch {
    await apt.unpack(['etcd-server'], fresh) // the release is missing or unreachable
  }
}

async function unpackedTools(): Promise<Tools> {
  const bin = join(UNPACKED, 'usr', 'bin')
  const lib = join(UNPACKED, 'usr', 'lib')
  const folders = (await readdir(lib)).filter((name) => name.includes('-linux-'))
  const libraries = folders.map((name) => join(lib, name)).join(':')
  const env = { LD_LIBRARY_PATH: libraries }
  // Nodes run this program as their member, so the peer must be the same release.
  const etcd = process.env['ROLLCALL_ETCD_BIN'] ?? join(bin, 'etcd')
  const tools = { etcd, wrk: join(bin, 'wrk'), h2load: join(bin, 'h2load') }
  const versions = {
    etcd: await version(tools.etcd, ['--version'], env),
    // wrk prints its version with its usage, and exits with an error.
    wrk: await version(tools.wrk, ['-v'], env),
    h2load: await version(tools.h2load, ['--version'], env),
  }
  return { ...tools, env, versions }
}

async function version(
  program: string,
  args: readonly string[],
  env: Readonly<Record<string, string>>,
): Promise<string> {
  const result = await run(program, args, { env: { ...process.env, ...env } }).catch(
    (error: unknown) => error as { stdout?: string; stderr?: string },
  )
  const found = /\d+\.\d+\.\d+/.exec(`${result.stdout ?? ''}${result.stderr ?? ''}`)?.[0]
  if (found === undefined) {
    throw new Error(`${program} does not run; remove ${FOLDER} and try again.`, { cause: result })
  }
  return found
}
