import { ROOT_ID, type NamespaceKind } from './namespace-record.ts'
import type { NamespaceNode } from './namespace-table.ts'

export interface Namespace {
  readonly id: string
  readonly path: string
  readonly name: string
  readonly kind: NamespaceKind
  /**
   * An RE2 pattern, found anywhere in a hostname. Machines whose hostname matches register here
   * automatically.
   */
  readonly match: string | undefined
  readonly comment: string
  /** The last change of the namespace itself, not of its content. */
  readonly revision: number
}

/** Converts a namespace to what callers see. */
export function presentNode(node: NamespaceNode, path: string, rootName: string): Namespace {
  const { id, kind, match, comment, revision } = node
  const name = id === ROOT_ID ? rootName : node.name
  return { id, path, name, kind, match, comment, revision }
}
