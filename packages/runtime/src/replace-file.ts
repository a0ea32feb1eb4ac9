/**
 * Replaces a file so that a crash or a power failure leaves either the old content or the new.
 *
 * @module
 */

import { open, rename, rm, writeFile } from 'node:fs/promises'
import { dirname } from 'node:path'
import { unlessRefused } from './errors.ts'

export interface ReplaceOptions {
  /** The temporary file, on the same file system. Default: the path with the suffix `.new`. */
  readonly temporaryPath?: string
  readonly signal?: AbortSignal
}

/**
 * Windows and some network file systems cannot flush a folder. A user may also have the right to add
 * files to a folder, but not to open it.
 */
const FOLDER_NOT_FLUSHABLE = ['EACCES', 'EINVAL', 'EISDIR', 'ENOTSUP', 'EPERM']

/**
 * Writes a temporary file that only this user may read, flushes it, and renames it to `path`. If the
 * write fails, the old file stays. Calls for the same path must not overlap.
 */
export async function replaceFile(
  path: string,
  content: Parameters<typeof writeFile>[1],
  { temporaryPath = `${path}.new`, signal }: ReplaceOptions = {},
): Promise<void> {
  try {
    await writeFile(temporaryPath, content, { mode: 0o600, flush: true, signal })
    await rename(temporaryPath, path)
  } catch (error) {
    await unlessRefused(rm(temporaryPath, { force: true }))
    throw error
  }
  await syncFolder(dirname(path))
}

/** Makes a rename in a folder survive a power failure, where the system allows that. */
export async function syncFolder(path: string): Promise<void> {
  await using folder = await unlessRefused(open(path, 'r'), FOLDER_NOT_FLUSHABLE)
  if (folder) await unlessRefused(folder.sync(), FOLDER_NOT_FLUSHABLE)
}
