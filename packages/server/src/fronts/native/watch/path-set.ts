/**
 * The namespace paths of one watch.
 *
 * @module
 */

import { isAtOrBelow } from '@rollcall/protocol'
import type { NamespaceChange, NamespaceChanges } from '../../../operations/index.ts'

/** Drops paths that are below another one, so that each namespace belongs to at most one path. */
export class PathSet {
  readonly paths: readonly string[]

  constructor(paths: readonly string[]) {
    const sorted = [...new Set(paths)].sort()
    this.paths = sorted.filter(
      (path) => !sorted.some((other) => other !== path && isAtOrBelow(path, other)),
    )
  }

  /** A string that is the same for equal sets. */
  get text(): string {
    return JSON.stringify(this.paths)
  }

  /** Whether a path is a watched path or is below one. */
  has(path: string): boolean {
    return this.paths.some((watched) => isAtOrBelow(path, watched))
  }

  /**
   * Returns the changes of a revision that concern the watch, if any. Returns `moved_in` if a
   * namespace has moved to a watched path, since the watchers do not know its subtree.
   */
  of({
    revision,
    changes,
    isIncomplete,
  }: NamespaceChanges): NamespaceChanges | 'moved_in' | undefined {
    if (isIncomplete) return 'moved_in'
    const ours = changes.filter((change) => this.#concerns(change))
    if (ours.some((change) => this.#movesIn(change))) return 'moved_in'
    return ours.length === 0 ? undefined : { revision, changes: ours }
  }

  #concerns(change: NamespaceChange): boolean {
    if (change.kind === 'moved') {
      return this.#touches(change.path) || this.#touches(change.namespace.path)
    }
    return this.has('namespace' in change ? change.namespace.path : change.path)
  }

  #movesIn(change: NamespaceChange): boolean {
    if (change.kind !== 'moved') return false
    const to = change.namespace.path
    if (this.#isAboveOne(to)) return true
    // A move from another watched path counts too, since the snapshot may not have reached the
    // subtree yet.
    const into = this.paths.find((watched) => isAtOrBelow(to, watched))
    return into !== undefined && !isAtOrBelow(change.path, into)
  }

  /** Whether a change of a whole subtree concerns a watched path. */
  #touches(path: string): boolean {
    return this.has(path) || this.#isAboveOne(path)
  }

  #isAboveOne(path: string): boolean {
    return this.paths.some((watched) => watched !== path && isAtOrBelow(watched, path))
  }
}
