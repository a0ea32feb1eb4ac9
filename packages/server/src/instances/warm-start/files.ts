/**
 * The warm-start files in the data folder.
 *
 * @module
 */

import { join } from 'node:path'
import { systemDisk, withFile, type Disk } from './disk.ts'

const FILE = 'instances.ndjson'
const LATER_FACTS_FILE = 'instances-later-facts.ndjson'
const DAMAGED = `${FILE}.damaged-`
const DAMAGED_MAX = 3
const JOURNAL = 'instances-journal-'
const UNLISTED = 'instances-unlisted-'

export interface WarmStartFiles {
  readonly disk: Disk
  readonly folder: string
  readonly file: string
  /** The file that is being written. It replaces `file` when it is complete. */
  readonly unfinished: string
  /** Contains the facts that a reader of the first release would reject in `file`. */
  readonly laterFacts: string
  readonly unfinishedFacts: string
}

export function warmStartFiles(folder: string, disk: Disk = systemDisk): WarmStartFiles {
  const file = join(folder, FILE)
  const laterFacts = join(folder, LATER_FACTS_FILE)
  const unfinishedFacts = `${laterFacts}.tmp`
  return { disk, folder, file, unfinished: `${file}.tmp`, laterFacts, unfinishedFacts }
}

/** The journal of the changes since a snapshot, which is identified by the clock in its header. */
export function journalFile({ folder }: WarmStartFiles, clock: number): string {
  return join(folder, `${JOURNAL}${clock}.ndjson`)
}

/** The tombstones and hidden instances of a snapshot, which earlier releases would reject in it. */
export function unlistedFile({ folder }: WarmStartFiles, clock: number): string {
  return join(folder, `${UNLISTED}${clock}.ndjson`)
}

/**
 * Removes the journals and unlisted files of all snapshots except the snapshot identified by
 * `clock`.
 */
export async function removeOthers(files: WarmStartFiles, clock: number): Promise<void> {
  const kept = [journalFile(files, clock), unlistedFile(files, clock)]
  for (const name of await files.disk.list(files.folder)) {
    const path = join(files.folder, name)
    const isOfSnapshot = name.startsWith(JOURNAL) || name.startsWith(UNLISTED)
    if (isOfSnapshot && !kept.includes(path)) await files.disk.remove(path)
  }
}

/** Makes a rename in a folder survive a power failure. */
export async function syncFolder({ disk, folder }: WarmStartFiles): Promise<void> {
  // Windows cannot flush a folder.
  if (process.platform === 'win32') return
  await syncPath(disk, folder, 'r')
}

/** Makes what was written to a path survive a power failure. Windows needs `r+` for a file. */
export async function syncPath(disk: Disk, path: string, flags: 'r' | 'r+'): Promise<void> {
  await withFile(disk.open(path, flags), (file) => file.sync())
}

/**
 * Renames a damaged file so that an operator can inspect it, and returns the new path. Of the
 * earlier damaged files, it keeps the latest two.
 */
export async function setAside(files: WarmStartFiles, wallMs: number): Promise<string> {
  const name = `${DAMAGED}${wallMs}`
  await files.disk.rename(files.file, join(files.folder, name))
  const others = (await files.disk.list(files.folder))
    .filter((other) => other.startsWith(DAMAGED) && other !== name)
    .sort((left, right) => timeOf(right) - timeOf(left))
  for (const old of others.slice(DAMAGED_MAX - 1)) await files.disk.remove(join(files.folder, old))
  return join(files.folder, name)
}

function timeOf(name: string): number {
  return Number(name.slice(DAMAGED.length)) || 0
}
