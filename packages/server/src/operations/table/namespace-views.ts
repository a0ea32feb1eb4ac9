/**
 * The tree as a caller with limited rights sees it. An ancestor of a readable namespace shows only
 * its name and kind. All other unreadable namespaces do not exist for the caller.
 *
 * @module
 */

import type {
  Namespace,
  NamespaceChange,
  NamespaceChanges,
  NamespaceTree,
} from '../../catalog/index.ts'
import { allBelow, someBelow, type Scope } from '../rows.ts'

/** Whether a path is readable, or is an ancestor of a readable path. */
export function isShown({ may }: Scope, path: string): boolean {
  return may(someBelow(path))
}

export function viewOf(scope: Scope, namespace: Namespace | undefined): Namespace | undefined {
  return namespace && isShown(scope, namespace.path) ? readablePart(scope, namespace) : undefined
}

export function readablePart(scope: Scope, namespace: Namespace): Namespace {
  return scope.may(namespace.path)
    ? namespace
    : { ...namespace, match: undefined, comment: '', revision: 0 }
}

/**
 * Hides the unreadable parts of a tree. `tree` must contain only namespaces that `isShown` accepts.
 */
export function treeView(scope: Scope, tree: NamespaceTree): NamespaceTree {
  return {
    ...readablePart(scope, tree),
    children: tree.children.map((child) => treeView(scope, child)),
    resources: scope.may(tree.path) ? tree.resources : new Map(),
  }
}

/** Filters the changes of a revision. Returns undefined if the caller may see none of them. */
export function changesView(
  scope: Scope,
  { revision, changes }: NamespaceChanges,
): NamespaceChanges | undefined {
  if (changes.some((change) => crossesRights(scope, change)))
    return { revision, changes: [], isIncomplete: true }
  const seen = changes.flatMap((change) => changeView(scope, change) ?? [])
  return seen.length === 0 ? undefined : { revision, changes: seen }
}

/**
 * Whether a move may show or hide namespaces, or has a source or target that the caller must not
 * learn.
 */
function crossesRights(scope: Scope, change: NamespaceChange): boolean {
  if (change.kind !== 'moved') return false
  const ends = [change.path, change.namespace.path]
  return (
    ends.some((path) => isShown(scope, path)) && !ends.every((path) => scope.may(allBelow(path)))
  )
}

function changeView(scope: Scope, change: NamespaceChange): NamespaceChange | undefined {
  if (change.kind === 'created') {
    const namespace = viewOf(scope, change.namespace)
    return namespace && { kind: 'created', namespace }
  }
  const path = 'namespace' in change ? change.namespace.path : change.path
  const isSeen = change.kind === 'deleted' ? isShown(scope, path) : scope.may(path)
  return isSeen ? change : undefined
}
