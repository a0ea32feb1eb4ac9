/**
 * The releases of Rollcall, built from the history of this repository.
 *
 * @module
 */

import { execFile } from 'node:child_process'
import { readFile } from 'node:fs/promises'
import { join, relative } from 'node:path'
import { isDeepStrictEqual, promisify } from 'node:util'
import { ROOT } from '../processes/run-step.mjs'
import { cachedFolder } from './cached-folder.ts'
import type { LockFile } from './installed-packages.mjs'
import { COMMAND } from './paths.ts'

const COMMITS = {
  '0.1.0': 'b975bf7',
  '0.2.0': '5b69e2a',
  '0.3.0': '9cfc1b6',
  '0.4.0': 'b25e749b',
  '0.5.0': '80a88800',
  '0.6.0': '81d4b925',
  '0.7.0': '0fd0bbbc',
  '0.8.0': 'e05f3be4',
} as const
const run = promisify(execFile)

export type Release = keyof typeof COMMITS

/** From the first to the last. */
export const RELEASES = Object.keys(COMMITS) as readonly Release[]
export const LAST_RELEASE = RELEASES.at(-1) as Release
export const LAST_RELEASE_COMMIT: string = COMMITS[LAST_RELEASE]

/** Returns the path of the `rollcall` command of a release. The first call builds it, which takes a minute. */
export async function commandOf(release: Release, note: (line: string) => void): Promise<string> {
  const folder = await cachedFolder(`releases/${release}`, (fresh) => {
    note(`building release ${release} in .cache/releases`)
    return build(release, fresh)
  })
  return join(folder, relative(ROOT, COMMAND))
}

async function build(release: Release, fresh: string): Promise<void> {
  const archive = join(fresh, 'source.tar')
  await run('git', ['archive', '--output', archive, COMMITS[release]], { cwd: ROOT })
  await run('tar', ['--extract', '--file', archive], { cwd: fresh })
  await installPackages(fresh)
  await run('npm', ['run', 'build'], { cwd: fresh })
}

/** Links the packages of the checkout if the release has the same, which saves most of the time. */
async function installPackages(release: string): Promise<void> {
  const [own, wanted] = [await librariesOf(ROOT), await librariesOf(release)]
  if (process.platform !== 'linux' || !isDeepStrictEqual(own, wanted)) {
    await run('npm', ['ci', '--no-audit', '--no-fund', '--prefer-offline'], { cwd: release })
    return
  }
  const folders = new Set(own.map(([path]) => path.replace(/node_modules\/.*/, 'node_modules')))
  await run('cp', ['--archive', '--link', '--parents', ...folders, release], { cwd: ROOT })
}

/** Returns the path and the checksum of each installed package. */
async function librariesOf(checkout: string): Promise<[string, string | undefined][]> {
  const lock = JSON.parse(await readFile(join(checkout, 'package-lock.json'), 'utf8')) as LockFile
  return Object.entries(lock.packages ?? {})
    .filter(([path]) => path.includes('node_modules/'))
    .map(([path, { version, integrity = version }]) => [path, integrity])
}
