/**
 * Decides which namespaces an import must create. A pure function.
 *
 * @module
 */

import { doubtText, namespaceDoubt, type NamespaceTree } from '@rollcall/protocol'
import type { ImportProblem, PlannedNamespace } from './plan.ts'
import { MACHINE, POOL } from './properties.ts'

export interface TreeFacts {
  /** The existing ancestors of the missing namespaces, by path. */
  readonly ancestors: ReadonlyMap<string, Pick<NamespaceTree, 'kind' | 'match' | 'resources'>>
  /** The namespaces that get resources from the file, and so must be leaves. */
  readonly targets: ReadonlySet<string>
  readonly mayWrite: (path: string) => boolean
}

/** The deepest tree that the catalog allows. */
const DEPTH_MAX = 32

/** Returns the namespaces to create for a missing leaf, parents first, or the reason against it. */
export function namespacesFor(
  leaf: string,
  { ancestors, targets, mayWrite }: TreeFacts,
): PlannedNamespace[] | Omit<ImportProblem, 'rows'> {
  const doubt = namespaceDoubt(leaf)
  if (doubt) return { code: 'invalid_argument', message: doubtText('The namespace', leaf, doubt) }
  const start = `The namespace "${leaf}" cannot be created, because`
  const above = pathsAbove(leaf)
  if (above.length > DEPTH_MAX) {
    return { code: 'limit_exceeded', message: `${start} it has more than ${DEPTH_MAX} levels.` }
  }
  const usedLeaf = above.find((path) => {
    const found = ancestors.get(path)
    if (found?.kind === 'inner') return false
    return targets.has(path) || path === POOL || Boolean(found?.match ?? found?.resources[MACHINE])
  })
  if (usedLeaf !== undefined) {
    const message = `${start} "${usedLeaf}" is used as a leaf, and a leaf cannot contain namespaces. Choose another path.`
    return { code: 'invalid_parent', message }
  }
  const denied = [...above, leaf].find(
    (path) => ancestors.get(path)?.kind !== 'inner' && !mayWrite(path),
  )
  if (denied !== undefined)
    return { code: 'forbidden', message: `${start} you may not write "${denied}".` }
  const branches = above.filter((path) => !ancestors.has(path))
  return [
    ...branches.map((path) => ({ path, kind: 'inner' as const })),
    { path: leaf, kind: 'leaf' },
  ]
}

/** Returns the paths of all ancestors, starting with the root. */
export function pathsAbove(path: string): string[] {
  return path.split('/').map((_, depth, names) => names.slice(0, depth).join('/'))
}
