/**
 * Builds or downloads a folder in `.cache` once.
 *
 * @module
 */

import { execFile } from 'node:child_process'
import { randomUUID } from 'node:crypto'
import { existsSync } from 'node:fs'
import { mkdir, rename } from 'node:fs/promises'
import { resolve } from 'node:path'
import { promisify } from 'node:util'
import { CACHE } from './paths.ts'

/**
 * Returns the folder `name` below `.cache`. If it is missing, `fill` gets an empty folder, which takes
 * that name when it is complete. Several callers may fill a folder at the same time; all of them then
 * use the one that was complete first.
 */
export async function cachedFolder(
  name: string,
  fill: (folder: string) => Promise<void>,
): Promise<string> {
  const folder = resolve(CACHE, name)
  if (existsSync(folder)) return folder
  const fresh = `${folder}.new-${randomUUID()}`
  try {
    await mkdir(fresh, { recursive: true })
    await fill(fresh)
    await rename(fresh, folder).catch((error: unknown) => {
      if (!existsSync(folder)) throw error
    })
  } finally {
    // A failed debootstrap may have left /proc mounted.
    await promisify(execFile)('rm', ['-rf', '--one-file-system', fresh])
  }
  return folder
}
