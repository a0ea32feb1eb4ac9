/**
 * Folders for the data of measured servers.
 *
 * @module
 */

import { mkdirSync, rmSync } from 'node:fs'
import { mkdtemp, rm } from 'node:fs/promises'
import { join } from 'node:path'
import { CACHE } from '../../../scripts/programs/paths.ts'

export interface TemporaryFolder extends AsyncDisposable {
  readonly path: string
}

const inUse = new Set<string>()

/** Removes all remaining folders. Called when this process ends early. */
export function removeTemporaryFolders(): void {
  for (const path of inUse) rmSync(path, { recursive: true, force: true, maxRetries: 5 })
}

/**
 * Creates an empty folder in the checkout. Disposing of it removes the folder with its content. The
 * system's folder for temporary files is not used, since it is in memory on many machines, and
 * durable writes must reach a disk.
 */
export async function temporaryFolder(): Promise<TemporaryFolder> {
  const parent = join(CACHE, 'bench-data')
  mkdirSync(parent, { recursive: true })
  const path = await mkdtemp(join(parent, 'run-'))
  inUse.add(path)
  const remove = async () => {
    await rm(path, { recursive: true, force: true })
    inUse.delete(path)
  }
  return { path, [Symbol.asyncDispose]: remove }
}
