/**
 * Finds the programs that `npm run etcd` has downloaded into the checkout of the running code.
 * The working folder is never searched, because any user may have put a program there.
 *
 * @module
 */

import { existsSync } from 'node:fs'
import { join } from 'node:path'

/** The newest release first. */
const RELEASES = ['trixie', 'bookworm']
/** The path of a module below the root: as source, compiled, or in the bundle. */
const BELOW_ROOT = /\/(?:packages\/server\/(?:src|dist)\/node\/members|dist)\/[^/]+$/
/** A checkout has the script that downloads etcd; an installed package does not. */
const SCRIPT = 'scripts/debian/etcd.ts'

/** Returns the folders that may contain etcd, given the file of a module of this folder. */
export function downloadFolders(moduleFile: string): readonly string[] {
  const root = moduleFile.replace(BELOW_ROOT, '/')
  if (!existsSync(join(root, SCRIPT))) return []
  return RELEASES.map((release) => join(root, '.cache/debian/etcd', release, 'usr/bin'))
}
