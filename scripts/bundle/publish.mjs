// @ts-check
import { existsSync, mkdirSync, readdirSync, renameSync, rmSync, statSync } from 'node:fs'
import { dirname, join } from 'node:path'

/**
 * Moves a finished build into `target`, which stays usable after each step. Chunks have new names, so
 * they arrive before the entry points that import them, and the old chunks are deleted afterwards.
 *
 * @param {string} staged
 * @param {string} target
 * @param {string} last The file that marks the build as complete.
 */
export function publish(staged, target, last) {
  const paths = new Set(pathsIn(staged))
  const files = [...paths].filter((path) => path !== last && statSync(join(staged, path)).isFile())
  const added = files.filter((path) => !existsSync(join(target, path)))
  /** @param {string} path */
  const move = (path) => {
    mkdirSync(dirname(join(target, path)), { recursive: true })
    renameSync(join(staged, path), join(target, path))
  }
  for (const path of new Set([...added, ...files])) move(path)
  for (const path of pathsIn(target)) {
    if (!paths.has(path)) rmSync(join(target, path), { recursive: true, force: true })
  }
  move(last)
  rmSync(staged, { recursive: true })
}

/** @param {string} folder */
function pathsIn(folder) {
  return readdirSync(folder, { encoding: 'utf8', recursive: true })
}
