/**
 * Parses and formats paths of namespaces. A leading slash is optional.
 *
 * @module
 */

import { invalidArgument } from '@rollcall/protocol'

export interface SplitPath {
  readonly parent: string
  readonly name: string
}

/** Parses a path; `/` is the root. */
export function pathOf(text: string): string {
  return text.normalize().replace(/^\//, '').replace(/\/$/, '')
}

/** Throws `invalid_argument` for the root, which has no parent. */
export function splitPath(text: string): SplitPath {
  const path = pathOf(text)
  if (path === '') throw invalidArgument('The root has no name; give a path such as shop/db.')
  const slash = path.lastIndexOf('/')
  return { parent: path.slice(0, Math.max(slash, 0)), name: path.slice(slash + 1) }
}

/** Formats a path; the root is `/`, since an empty path would be invisible. */
export function pathText(path: string): string {
  return path === '' ? '/' : path
}
