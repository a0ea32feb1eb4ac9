/**
 * Lists the files of a package, and gives them the modes of an installed program.
 *
 * @module
 */

import { chmodSync, readdirSync, statSync } from 'node:fs'
import { join } from 'node:path'

/** Returns the sorted paths of the regular files in a folder and its subfolders. */
export function filesBelow(folder: string): string[] {
  return pathsBelow(folder).filter((path) => statSync(path).isFile())
}

/** Lets every user read all files, and only the owner write them, whatever the umask of the build. */
export function normalizeModes(folder: string): void {
  for (const path of [folder, ...pathsBelow(folder)]) {
    const isExecutable = (statSync(path).mode & 0o100) !== 0
    chmodSync(path, isExecutable ? 0o755 : 0o644)
  }
}

function pathsBelow(folder: string): string[] {
  return readdirSync(folder, { recursive: true, encoding: 'utf8' })
    .map((path) => join(folder, path))
    .toSorted()
}
