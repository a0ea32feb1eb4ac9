/**
 * Finds the npm packages that the bundle loads at run time: `lmdb` and its dependencies.
 *
 * @module
 */

import { existsSync, readFileSync } from 'node:fs'
import { join, posix } from 'node:path'
import { PackagingError } from './tools.ts'

interface Manifest {
  readonly dependencies?: Readonly<Record<string, string>>
  readonly optionalDependencies?: Readonly<Record<string, string>>
}

/** Returns the folders of the direct and indirect dependencies of the package at `root`, relative to it. */
export function runtimeModules(root: string): string[] {
  const folders = new Set(['.'])
  for (const folder of folders) {
    const text = readFileSync(join(root, folder, 'package.json'), 'utf8')
    const { dependencies = {}, optionalDependencies = {} } = JSON.parse(text) as Manifest
    for (const name of Object.keys({ ...dependencies, ...optionalDependencies })) {
      const found = resolveModule(root, folder, name)
      if (found !== undefined) folders.add(found)
      // npm installs only the optional packages for this platform.
      else if (!(name in optionalDependencies)) {
        throw new PackagingError(`The npm package ${name} is not installed; run "npm ci".`)
      }
    }
  }
  return [...folders].slice(1)
}

/** Whether a file is an addon for musl, or for only one version of Node.js. */
export function isOtherAddon(path: string): boolean {
  return /\.(?:musl|abi\d+\.glibc)\.node$/.test(path)
}

function resolveModule(root: string, from: string, name: string): string | undefined {
  const folder = posix.join(from, 'node_modules', name)
  if (existsSync(join(root, folder))) return folder
  return from === '.' ? undefined : resolveModule(root, posix.dirname(from), name)
}
