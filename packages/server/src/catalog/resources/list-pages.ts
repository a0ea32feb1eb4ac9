/**
 * Pages of resources, in the order of the tree, then of the keys. A page starts after the end of
 * the previous one, even if that place no longer exists.
 *
 * @module
 */

import { invalidArgument } from '@rollcall/protocol/errors'
import type { AmongPaths } from '../namespaces/namespace-reads.ts'
import type { NamespaceNode, NamespaceTable } from '../namespaces/namespace-table.ts'
import { presentRow, type Resource } from './resource-record.ts'
import type { ResourceTable } from './resource-table.ts'

export interface ResourcePageQuery {
  readonly type: string
  readonly after: string | undefined
  readonly limit: number
  readonly among: AmongPaths | undefined
}

export interface ResourcePage {
  readonly resources: readonly Resource[]
  readonly next: string | undefined
}

/** A namespace with its path. */
export interface NodeAtPath {
  readonly node: NamespaceNode
  readonly path: string
}

interface Cursor {
  readonly path: string
  readonly key: string
}

const BETWEEN = ' '

/** Reads namespaces one after another until the page is full. */
export function resourcePageOf(
  table: ResourceTable,
  places: Iterable<NodeAtPath>,
  query: ResourcePageQuery,
): ResourcePage {
  const { type, limit, among } = query
  const cursor = parseCursor(query.after)
  const resources: Resource[] = []
  let last: Cursor | undefined
  for (const { node, path } of places) {
    if (among?.(path) === false) continue
    const afterKey = cursor?.path === path ? cursor.key : undefined
    for (const row of table.rows(type, node.id, afterKey)) {
      if (resources.length === limit) return { resources, next: last && printCursor(last) }
      resources.push(presentRow(row, path, row.revision))
      last = { path, key: row.key }
    }
  }
  return { resources, next: undefined }
}

/** Returns the leaves at or below a namespace, from the end of the last page. */
export function* leavesFrom(
  namespaces: NamespaceTable,
  node: NamespaceNode,
  after: string | undefined,
): Generator<NodeAtPath, void, undefined> {
  const cursor = parseCursor(after)
  const names = cursor ? namesBelow(namespaces.path(node), cursor.path) : []
  for (const found of namespaces.belowFrom(node, names)) {
    if (found.kind === 'leaf') yield { node: found, path: namespaces.path(found) }
  }
}

function namesBelow(top: string, path: string): readonly string[] {
  if (path === top) return []
  const prefix = top === '' ? '' : `${top}/`
  if (!path.startsWith(prefix)) throw notOfThisList()
  return path.slice(prefix.length).split('/')
}

function printCursor({ path, key }: Cursor): string {
  return path + BETWEEN + key
}

function parseCursor(text: string | undefined): Cursor | undefined {
  if (text === undefined) return undefined
  const at = text.indexOf(BETWEEN)
  if (at < 0) throw notOfThisList()
  return { path: text.slice(0, at), key: text.slice(at + BETWEEN.length) }
}

function notOfThisList() {
  const message =
    'The cursor is not valid for this list; start without a cursor, or use the cursor of the previous page.'
  return invalidArgument(message, { field: 'after' })
}
