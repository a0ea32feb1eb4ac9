/**
 * The tree of namespaces as the rows of a table.
 *
 * @module
 */

import type { NamespaceTree } from '@rollcall/protocol'
import { matcher } from './filter.ts'

/** Sorted by type, with machines first. */
export type Counts = readonly (readonly [type: string, count: number])[]

export interface Branch {
  readonly namespace: NamespaceTree
  /** The depth in the table. 0 for a direct child of the top namespace. */
  readonly level: number
  /** Undefined if the row has no children to show. */
  readonly isOpen: boolean | undefined
}

export interface TreeView {
  readonly typed: string
  /** The namespaces that the user has opened or closed, by id. */
  readonly opened: ReadonlyMap<string, boolean>
}

export const MACHINE = 'machine'

/** A tree starts with as many levels open as fit into this number of rows. */
const FIRST_ROWS = 40

export function everyBelow(tree: NamespaceTree): NamespaceTree[] {
  return [tree, ...tree.children.flatMap(everyBelow)]
}

export function leavesOf(tree: NamespaceTree): NamespaceTree[] {
  return everyBelow(tree).filter(({ kind }) => kind === 'leaf')
}

/** Counts the resources in all leaves at or below `tree`. Templates are not counted. */
export function countsOf(tree: NamespaceTree): Counts {
  const sums = new Map<string, number>()
  for (const [type, count] of leavesOf(tree).flatMap(({ resources }) => Object.entries(resources)))
    sums.set(type, (sums.get(type) ?? 0) + count)
  return sortedTypes(sums.keys()).map((type) => [type, sums.get(type) ?? 0])
}

export function sortedTypes(types: Iterable<string>): string[] {
  return [...new Set(types)]
    .sort()
    .sort((left, right) => Number(right === MACHINE) - Number(left === MACHINE))
}

export function templatesOf({ kind, resources }: NamespaceTree): number {
  return kind === 'leaf' ? 0 : Object.values(resources).reduce((left, right) => left + right, 0)
}

/** The visible namespaces below `top`. A filter shows its hits, and the namespaces above them. */
export function branchesOf(top: NamespaceTree, { typed, opened }: TreeView): Branch[] {
  const matches = matcher<NamespaceTree>(typed, ({ path, comment, match }) => [
    `${path.slice(top.path.length)}/`,
    comment,
    match ?? '',
  ])
  const openLevels = typed.trim() === '' ? levelsThatFit(top) : Infinity
  const below = (parent: NamespaceTree, level: number): Branch[] =>
    parent.children.flatMap((namespace) => {
      const inside = below(namespace, level + 1)
      if (inside.length === 0)
        return matches(namespace) ? [{ namespace, level, isOpen: undefined }] : []
      const isOpen = opened.get(namespace.id) ?? level < openLevels
      return [{ namespace, level, isOpen }, ...(isOpen ? inside : [])]
    })
  return below(top, 0)
}

function levelsThatFit(top: NamespaceTree): number {
  let level = top.children
  let rows = top.children.length
  for (let open = 0; level.length > 0; open += 1) {
    level = level.flatMap(({ children }) => children)
    rows += level.length
    if (rows > FIRST_ROWS) return open
  }
  return Infinity
}

export function parentOf(path: string): string {
  return path.split('/').slice(0, -1).join('/')
}
