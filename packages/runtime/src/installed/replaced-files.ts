/**
 * Finds the code that a process still runs although an update has replaced or deleted its file.
 *
 * The time of an update comes from the file system. So no state is needed, and the first check after
 * a week already knows that the update is a week old.
 *
 * @module
 */

import { readFile, readlink, stat } from 'node:fs/promises'
import { basename, dirname, join } from 'node:path'
import { isSystemError } from '../errors.ts'

export interface ReplacedFile {
  /** `Rollcall`, `Node.js`, `etcd`, or the file name of a shared library. */
  readonly name: string
  /** When the file was replaced, in epoch milliseconds. If in doubt, a later time. */
  readonly sinceMs: number
  /** True for the build of a development checkout, which is replaced all the time. */
  readonly isCheckout?: boolean
}

export interface RunningCode {
  /** `ReleaseFiles.replacedArchive` of this process. */
  readonly replacedArchive: string | undefined
  /** The process id of the etcd that this process runs. */
  readonly etcdPid?: number | undefined
  /** The mount point of the proc file system. */
  readonly proc?: string
}

/** The time that a rolling upgrade gets between the installation and the restart. */
export const RESTART_WITHIN_MS = 15 * 60_000

/** Linux appends this to the path of an open file that was replaced or deleted. */
const DELETED = ' (deleted)'
/** A line of `maps` for executable code, with the path of its shared library. */
const LIBRARY = /^\S+ ..x. \S+ \S+ \S+ +(\/.*\.so(?:\.\d[^/]*)?) \(deleted\)$/
/** Some programs unpack a library to such a place, load it, and delete it at once. */
const TEMPORARY = /^\/(?:memfd:|(?:tmp|var\/tmp|dev|run)\/)/

/** Returns the replaced files. Without Linux's `/proc`, it finds only a replaced release. */
export async function readReplacedFiles(code: RunningCode): Promise<ReplacedFile[]> {
  const { replacedArchive, etcdPid, proc = '/proc' } = code
  const found = await Promise.all([
    replacedArchive === undefined ? [] : replacedRelease(replacedArchive),
    replacedProgram('Node.js', join(proc, 'self')),
    etcdPid === undefined ? [] : replacedProgram('etcd', join(proc, String(etcdPid))),
    replacedLibraries(join(proc, 'self')),
  ])
  return found.flat()
}

/** Whether one of the files was replaced so long ago that the restart seems to be forgotten. */
export function isRestartOverdue(files: readonly ReplacedFile[], nowMs: number): boolean {
  return files.some(
    ({ sinceMs, isCheckout }) => !isCheckout && nowMs - sinceMs >= RESTART_WITHIN_MS,
  )
}

async function replacedRelease(archive: string): Promise<ReplacedFile[]> {
  // Only a checkout has the scripts that build the bundle.
  const scripts = await unlessUnreadable(stat(join(archive, '../../scripts/bundle')))
  return [
    { name: 'Rollcall', sinceMs: await changedMs(archive), isCheckout: scripts !== undefined },
  ]
}

async function replacedProgram(name: string, folder: string): Promise<ReplacedFile[]> {
  const path = await unlessUnreadable(readlink(join(folder, 'exe')))
  if (path?.endsWith(DELETED) !== true || path.startsWith('/memfd:')) return []
  return [{ name, sinceMs: await changedMs(path.slice(0, -DELETED.length)) }]
}

async function replacedLibraries(folder: string): Promise<ReplacedFile[]> {
  const maps = (await unlessUnreadable(readFile(join(folder, 'maps'), 'utf8'))) ?? ''
  const paths = new Set<string>()
  // A large heap has thousands of lines, so only those of deleted files are parsed.
  for (let at = maps.indexOf(DELETED); at !== -1; at = maps.indexOf(DELETED, at + 1)) {
    const path = LIBRARY.exec(maps.slice(maps.lastIndexOf('\n', at) + 1, at + DELETED.length))?.[1]
    if (path !== undefined && !TEMPORARY.test(path)) paths.add(path)
  }
  return await Promise.all(
    [...paths]
      .toSorted()
      .map(async (path) => ({ name: basename(path), sinceMs: await changedMs(path) })),
  )
}

/**
 * Returns when a file was installed, or when the nearest folder of a missing file last changed. It
 * reads the ctime, because package managers set the mtime to the time of the build.
 */
async function changedMs(path: string): Promise<number> {
  const facts = await unlessUnreadable(stat(path))
  if (facts) return facts.ctimeMs
  return dirname(path) === path ? Number.POSITIVE_INFINITY : await changedMs(dirname(path))
}

async function unlessUnreadable<T>(read: Promise<T>): Promise<T | undefined> {
  try {
    return await read
  } catch (error) {
    if (!isSystemError(error)) throw error
    return undefined
  }
}
