/**
 * Downloads Debian packages with apt and unpacks them into a folder, without installing them. So it
 * needs no root rights, and no service starts. It uses the package sources and keys of this
 * machine.
 *
 * @module
 */

import { execFile } from 'node:child_process'
import { existsSync, readFileSync } from 'node:fs'
import { mkdir, readdir, writeFile } from 'node:fs/promises'
import { join } from 'node:path'
import { promisify } from 'node:util'
import { THIS_MACHINE } from '../machine.mjs'
import { aptLine, debianMirror, parseAptSources, type AptSource } from './apt-sources.ts'

const run = promisify(execFile)

/** Packages of the C library, which must match the loader of the system. */
const NEVER = /^(libc6|libc-bin|libc6-.*)$/

/** The hooks of the machine would refresh its software catalogs after each update of our index. */
const WITHOUT_HOOKS = '#clear APT::Update;\n'

/** Returns the sources of this machine's release. */
export async function ownSources(): Promise<readonly AptSource[]> {
  const { VERSION_CODENAME: release = '' } = THIS_MACHINE.osRelease
  const sources = await machineSources()
  const own = sources.filter(({ suite }) => suite === release || suite.startsWith(`${release}-`))
  if (own.length > 0) return own
  throw new Error(`apt has no source for this machine's release, "${release}".`)
}

/** Returns a suite of Debian on this machine's mirror. Rejects if the machine uses no Debian mirror. */
export async function debianSource(suite: string): Promise<AptSource> {
  const mirror = debianMirror(await machineSources(), THIS_MACHINE.osRelease)
  if (mirror) return { ...mirror, suite }
  throw new Error(`apt has no Debian mirror on this machine, so it cannot download from ${suite}.`)
}

/** Runs apt with separate sources and a separate index. */
export class Apt {
  readonly #options: readonly string[]
  readonly #folder: string

  private constructor(folder: string, options: readonly string[]) {
    this.#folder = folder
    this.#options = options
  }

  /** Creates the folder, which must not be used for anything else. */
  static async open(folder: string, sources: readonly AptSource[]): Promise<Apt> {
    for (const part of ['lists/partial', 'cache/archives/partial', 'packages']) {
      await mkdir(join(folder, part), { recursive: true })
    }
    const list = join(folder, 'sources.list')
    await writeFile(list, `${sources.map(aptLine).join('\n')}\n`)
    const config = join(folder, 'apt.conf')
    await writeFile(config, WITHOUT_HOOKS)
    const settings = {
      'Dir::Etc::sourcelist': list,
      'Dir::Etc::sourceparts': '/dev/null',
      'Dir::State::lists': join(folder, 'lists'),
      'Dir::Cache': join(folder, 'cache'),
      // Container images switch this cache off, and each command then parses the index again.
      'Dir::Cache::pkgcache': 'pkgcache.bin',
      'Dir::Cache::srcpkgcache': '',
      'Acquire::GzipIndexes': 'false',
    }
    const options = Object.entries(settings).flatMap(([key, value]) => ['-o', `${key}=${value}`])
    const apt = new Apt(folder, ['-c', config, ...options])
    await apt.#get(['-qq', 'update'])
    return apt
  }

  /** Returns the packages and those of their dependencies that this machine lacks. */
  async missing(packages: readonly string[]): Promise<string[]> {
    const asked = ['--simulate', 'install', '--no-install-recommends', ...packages]
    const plan = await this.#get(asked)
    const needed = [...plan.matchAll(/^Inst (\S+)/gm)].flatMap(([, name]) => name ?? [])
    // The plan omits requested packages that are already installed, so add them.
    return [...new Set([...packages, ...needed])].filter((name) => !NEVER.test(name))
  }

  async unpack(packages: readonly string[], into: string): Promise<void> {
    const folder = join(this.#folder, 'packages')
    await this.#get(['-q', 'download', ...packages], folder)
    for (const name of packages) {
      const file = (await readdir(folder)).find((one) => one.startsWith(`${name}_`))
      if (file === undefined) throw new Error(`apt downloaded no file for ${name}.`)
      await run('dpkg', ['-x', join(folder, file), into])
    }
  }

  async #get(args: readonly string[], cwd: string = this.#folder): Promise<string> {
    const { stdout } = await run('apt-get', [...this.#options, ...args], { cwd })
    return stdout
  }
}

async function machineSources(): Promise<AptSource[]> {
  const folder = '/etc/apt/sources.list.d'
  const parts = existsSync(folder) ? (await readdir(folder)).map((name) => join(folder, name)) : []
  return ['/etc/apt/sources.list', ...parts]
    .filter((file) => /\.(list|sources)$/.test(file) && existsSync(file))
    .flatMap((file) => parseAptSources(file, readFileSync(file, 'utf8')))
}
