/**
 * Finds the files that are installed with the command: those of `deploy/`, and the manual.
 *
 * @module
 */

import { existsSync, readFileSync } from 'node:fs'

/** Returns the content of a file in `deploy/`. */
export function shipped(path: string): string {
  return readFileSync(new URL(`deploy/${path}`, packageRoot()), 'utf8')
}

/**
 * Returns the `file:` URL of the installed copy of a manual page, which a browser can open while no
 * node runs. `servedPath` is the path at which a node serves the page, starting with `/ui/manual/`.
 */
export function installedPageUrl(servedPath: string): string {
  return new URL(`dist${servedPath}`, packageRoot()).href
}

/** This module is at different depths in the package and in a checkout, so search upwards. */
function packageRoot(): URL {
  let folder = new URL('.', import.meta.url)
  const isRoot = (): boolean => existsSync(new URL('deploy/rollcall.yaml', folder))
  while (!isRoot() && new URL('..', folder).href !== folder.href) folder = new URL('..', folder)
  return folder
}
