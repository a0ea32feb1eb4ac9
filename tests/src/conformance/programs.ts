/**
 * Runs the programs of this machine, and downloads others from Debian, PyPI, npm, Maven Central and the Go module proxy into `.cache`.
 *
 * @module
 */

import { execFile } from 'node:child_process'
import { createHash } from 'node:crypto'
import { existsSync } from 'node:fs'
import { mkdir, rename, rm } from 'node:fs/promises'
import { basename, join } from 'node:path'
import { promisify } from 'node:util'
import { Child, ROOT, type ChildOptions } from '@rollcall/runtime/testing'
import { cachedFolder } from '../../../scripts/programs/cached-folder.ts'
import { Apt, debianSource } from '../../../scripts/programs/debian/apt.ts'

/** Returns the output. Rejects with it if the command fails. */
export async function run(
  [program = '', ...args]: readonly string[],
  options: Pick<ChildOptions, 'cwd' | 'env'> = {},
): Promise<string> {
  await using child = new Child({ program, args, ...options })
  await child.succeed()
  return child.output
}

/** Returns the folder with the files of a package of Debian 12 and of its `libraries`. Installs nothing. */
export function debianPackage(name: string, libraries: readonly string[] = []): Promise<string> {
  return cachedFolder(`debian/${name}`, async (folder) => {
    const apt = await Apt.open(`${folder}.apt`, [await debianSource('bookworm')])
    await apt.unpack([name, ...libraries], folder)
    await rm(`${folder}.apt`, { recursive: true })
  })
}

/** Returns the folder with a minimal system of a release of Debian, and these packages. Needs root. */
export function debianRoot(release: string, packages: readonly string[] = []): Promise<string> {
  return cachedFolder(['debian/root', release, ...packages].join('-'), async (folder) => {
    const tool = await debianPackage('debootstrap')
    const included = packages.length > 0 ? [`--include=${packages.join(',')}`] : []
    const options = ['--variant=minbase', ...included]
    await run([join(tool, 'usr/sbin/debootstrap'), ...options, release, folder], {
      env: { DEBOOTSTRAP_DIR: join(tool, 'usr/share/debootstrap') },
    })
  })
}

/** Returns a folder for `PYTHONPATH` with a package of PyPI, such as `patroni[consul]==4.1.5`. */
export function pythonPackage(requirement: string): Promise<string> {
  return cachedFolder(`python/${requirement.replaceAll(/[^\w.]+/g, '-')}`, async (folder) => {
    const options = ['--disable-pip-version-check', '--target', folder]
    await run(['python3', '-m', 'pip', 'install', ...options, requirement])
  })
}

/** Returns a folder whose `node_modules` has packages of npm, such as `koa@3.3.0`. */
export function npmPackages(specs: readonly string[]): Promise<string> {
  const hash = createHash('sha256').update(specs.join(' ')).digest('hex').slice(0, 12)
  return cachedFolder(`npm/${hash}`, (folder) => installFromNpm(folder, specs))
}

/** Runs no scripts of the packages. Some ask for a newer Node.js for parts that no test loads. */
export async function installFromNpm(folder: string, specs: readonly string[]): Promise<void> {
  await mkdir(folder, { recursive: true })
  const options = [
    '--ignore-scripts',
    '--no-engine-strict',
    '--no-audit',
    '--no-fund',
    '--prefer-offline',
  ]
  // `run` omits the variables of Node.js and npm, which may say how to reach the registry.
  await promisify(execFile)('npm', ['install', ...options, '--prefix', folder, ...specs], {
    cwd: folder,
  })
}

/** Returns a folder for `PATH` with a program of the Go module proxy, given as `PACKAGE@VERSION`. */
export function goProgram(name: string): Promise<string> {
  return cachedFolder(`go/${basename(name)}`, async (folder) => {
    await run(['go', 'install', name], { env: { GOBIN: folder } })
  })
}

/** Returns the folder with the source of a module of the Go module proxy, given as `MODULE@VERSION`. */
export async function goModule(name: string): Promise<string> {
  const { stdout } = await promisify(execFile)('go', ['mod', 'download', '-json', name])
  return (JSON.parse(stdout) as { Dir: string }).Dir
}

/** Returns the file of a jar of Maven Central, such as `com/alibaba/fastjson/1.2.83`. */
export async function mavenJar(path: string): Promise<string> {
  const name = `${path.split('/').slice(-2).join('-')}.jar`
  const file = join(ROOT, '.cache/maven', name)
  if (existsSync(file)) return file
  const url = `https://repo.maven.apache.org/maven2/${path}/${name}`
  const download = `${file}.new-${process.pid}`
  await run(['curl', '-sSf', '--create-dirs', '-o', download, url])
  await rename(download, file)
  return file
}
