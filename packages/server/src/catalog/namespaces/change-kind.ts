/**
 * Turns an empty leaf into a branch, or the reverse. A namespace starts with copies of its parent's
 * templates, so those copies do not count as content. They are converted between resources and
 * templates, which leaves the namespace as if it had been created with the other kind.
 *
 * @module
 */

import { RegistryError } from '@rollcall/protocol/errors'
import type { Operation } from '../engine.ts'
import type { CommitPart } from '../engine/commit-parts.ts'
import { FAMILY, heldPrefix, rowKey, siblingPrefix } from '../key-schema.ts'
import { invalidParent } from '../refusals.ts'
import { MACHINE, OWN_TYPES } from '../resource-types/known-types.ts'
import { encodeResource, type ResourceRow } from '../resources/resource-record.ts'
import type { ResourceTable } from '../resources/resource-table.ts'
import type { ViewTables } from '../view/tables.ts'
import { checkUpgraded } from './namespace-checks.ts'
import { BUILT_IN } from './namespace-record.ts'
import type { NamespaceNode } from './namespace-table.ts'
import { checkNotBuiltIn, putNode, type NamespaceWrite } from './namespace-write.ts'

/**
 * The empty commit part for a namespace that keeps its kind. A commit that changes the kind must
 * also compare the namespace's record.
 */
export const SAME_KIND: CommitPart = { compares: [], operations: [] }

/** The types whose records describe the namespace itself. */
const OWN: ReadonlySet<string> = new Set(Object.values(OWN_TYPES))

/** The resources for a leaf, and the templates for a branch. */
export function contentOf(tables: ViewTables, { kind }: NamespaceNode): ResourceTable {
  return kind === 'leaf' ? tables.resources : tables.templates
}

/** Waits until no type that the namespace contains is locked. */
export async function freeContent(write: NamespaceWrite, node: NamespaceNode): Promise<void> {
  for (const type of contentOf(write.core.tables, node).counts(node.id).keys()) {
    await write.typeLocks.free(type)
  }
}

/**
 * Returns the commit part that converts a namespace's content for the other kind. The caller puts
 * the namespace's record. Throws `not_empty`.
 */
export function otherKind(write: NamespaceWrite, node: NamespaceNode): CommitPart {
  const path = write.reads.path(node)
  checkNotBuiltIn(node, path)
  const own = ownContent(write.core.tables, node)
  if (!own) return moveContent(write, node)
  const message = `"${path}" contains ${own.what} (${own.count}), and only an empty namespace can change its kind; move or delete them first.`
  throw new RegistryError('not_empty', message, { details: { path, ...own } })
}

/** Prepares a namespace for a child: an empty leaf becomes a branch. Throws `invalid_parent`. */
export function asParent(write: NamespaceWrite, node: NamespaceNode): CommitPart {
  if (node.kind === 'inner') return SAME_KIND
  const path = write.reads.path(node)
  const obstacle = obstacleOf(write, node)
  if (obstacle !== undefined) {
    throw invalidParent(path, `"${path}" is a leaf, and cannot contain namespaces; ${obstacle}.`)
  }
  const { compares, operations } = moveContent(write, node)
  const { parent, name, match, comment } = node
  const branch = putNode(node.id, { parent, name, kind: 'inner', match, comment })
  return { compares, operations: [branch, ...operations] }
}

function obstacleOf(write: NamespaceWrite, leaf: NamespaceNode): string | undefined {
  if (BUILT_IN.has(leaf.id)) return 'choose another parent'
  // Check the permission first, since the other reasons reveal the leaf's content.
  if (write.mayBranch?.(write.reads.path(leaf)) !== true) return 'its kind must be changed first'
  if (leaf.match !== undefined) return 'it becomes a branch if you remove its hostname pattern'
  const own = ownContent(write.core.tables, leaf)
  if (own) return `it becomes a branch if you move or delete its ${own.what} (${own.count})`
  return write.core.hasEarlierRelease() ? 'it becomes a branch once all nodes run 0.4.0' : undefined
}

function moveContent({ core, typeLocks }: NamespaceWrite, node: NamespaceNode): CommitPart {
  // When nodes of earlier releases write resources, they only check that the namespace exists.
  checkUpgraded(core, 'kind', 'The kind of a namespace cannot change')
  const table = contentOf(core.tables, node)
  const target = node.kind === 'leaf' ? FAMILY.template : FAMILY.resource
  const prefix = heldPrefix(table.family, node.id)
  const types = [...table.counts(node.id).keys()]
  const rows = types.flatMap((type) => [...table.rows(type, node.id)])
  return {
    compares: [
      { kind: 'empty', prefix: siblingPrefix(node.id) },
      { kind: 'unchanged_since', prefix, revision: core.view.revision },
      ...types.map((type) => typeLocks.isAsSeen(type)),
    ],
    operations: [
      { kind: 'delete_prefix', prefix },
      ...rows.map((row): Operation => {
        return { kind: 'put', key: rowKey(target, node.id, row), value: encodeResource(row) }
      }),
    ],
  }
}

/** Returns the first content that makes a namespace not empty. */
function ownContent(
  tables: ViewTables,
  node: NamespaceNode,
): { readonly what: string; readonly count: number } | undefined {
  const children = tables.namespaces.childCount(node.id)
  if (children > 0) return { what: 'namespaces', count: children }
  for (const [type, count] of contentOf(tables, node).counts(node.id)) {
    if (OWN.has(type) || (type !== MACHINE && areCopies(tables, node, type))) continue
    const rows = node.kind === 'leaf' ? 'resources' : 'templates'
    return { what: `${rows} of the type ${type}`, count }
  }
  return undefined
}

/**
 * Whether all rows of a type are copies of the parent's templates. A copy has the same primary key
 * as a template, or else the same properties.
 */
function areCopies(tables: ViewTables, node: NamespaceNode, type: string): boolean {
  const { templates } = tables
  const table = contentOf(tables, node)
  if (table.countOf(type, node.id) > templates.countOf(type, node.parent)) return false
  const textOf = ({ properties }: ResourceRow): string => JSON.stringify(properties)
  const originals = new Set(Array.from(templates.rows(type, node.parent), textOf))
  return [...table.rows(type, node.id)].every(
    (row) => templates.row(type, node.parent, row.key) !== undefined || originals.has(textOf(row)),
  )
}
