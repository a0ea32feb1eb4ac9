/**
 * Namespace changes in the form that is kept for watchers that resume. Each change contains the ids
 * from the root to its namespace, so later renames do not affect it. It refers to the view's row
 * objects.
 *
 * @module
 */

import type { Batch } from '../engine.ts'
import { FAMILY, namespaceKey, parseNamespaceKey } from '../key-schema.ts'
import {
  presentRow,
  type Properties,
  type Resource,
  type ResourceRow,
} from '../resources/resource-record.ts'
import type { ChangedList } from '../resources/changed-rows.ts'
import {
  presentNode,
  type Namespace,
  type NamespaceNode,
  type NamespacePlace,
  type NamespaceTable,
} from './namespace-table.ts'

/** A namespace and its place. */
interface PlacedNode {
  readonly node: NamespaceNode
  readonly place: NamespacePlace
}

/** Every namespace that a batch changes, by id; undefined if it did not exist. */
export type NodesBefore = ReadonlyMap<string, PlacedNode | undefined>

const PREFIX = namespaceKey('')
const NONE: NodesBefore = new Map()

export type NamespaceChange =
  | { readonly kind: 'created' | 'changed'; readonly namespace: Namespace }
  /** Renamed or moved from `path`. Its subtree moved too and has no changes of its own. */
  | { readonly kind: 'moved'; readonly path: string; readonly namespace: Namespace }
  | { readonly kind: 'deleted'; readonly path: string; readonly id: string }
  | {
      readonly kind: 'resources' | 'templates'
      readonly path: string
      readonly type: string
      readonly upserted: readonly Resource[]
      /** The ids of the removed resources. */
      readonly removed: readonly string[]
    }

export type KeptChange =
  | ({ readonly kind: 'created' | 'changed' } & PlacedNode)
  | ({ readonly kind: 'moved'; readonly from: NamespacePlace } & PlacedNode)
  | ({ readonly kind: 'deleted' } & PlacedNode)
  | KeptRows

interface KeptRows {
  readonly kind: 'resources' | 'templates'
  readonly place: NamespacePlace
  readonly type: string
  readonly upserted: readonly ResourceRow[]
  readonly removed: readonly string[]
}

/** The changes of a batch. */
export interface TreeChanges {
  readonly nodes: NodesBefore
  readonly rows: readonly ChangedList[]
}

/**
 * Lists the changes of a batch after the tables have applied it: created and changed namespaces,
 * then their content, then deleted namespaces. Omits the subtree of a deleted or moved namespace.
 */
export function keepChanges(
  { nodes, rows }: TreeChanges,
  namespaces: NamespaceTable,
): readonly KeptChange[] {
  const came: KeptChange[] = []
  const went: KeptChange[] = []
  for (const [id, was] of nodes) {
    const kept = keepNode(id, was, namespaces)
    if (kept?.kind === 'deleted') went.push(kept)
    else if (kept) came.push(kept)
  }
  for (const list of rows) {
    const node = namespaces.get(list.nsId)
    if (node) came.push(keepRows(list, namespaces.place(node)))
  }
  return [...came, ...went]
}

function keepNode(
  id: string,
  was: PlacedNode | undefined,
  namespaces: NamespaceTable,
): KeptChange | undefined {
  const node = namespaces.get(id)
  if (!node) return was && { kind: 'deleted', ...was }
  const place = namespaces.place(node)
  if (!was) return { kind: 'created', node, place }
  const isThere = was.node.name === node.name && was.node.parent === node.parent
  return isThere
    ? { kind: 'changed', node, place }
    : { kind: 'moved', from: was.place, node, place }
}

function keepRows(list: ChangedList, place: NamespacePlace): KeptRows {
  const { family, type, upserted } = list
  const kind = family === FAMILY.resource ? 'resources' : 'templates'
  const removed = new Set(list.removed)
  // A row whose key has changed is in both lists.
  if (removed.size > 0) for (const { id } of upserted) removed.delete(id)
  return { kind, place, type, upserted, removed: [...removed] }
}

/** The ids of the namespace and of those above it, before and after the change. */
export function ancestriesOf(kept: KeptChange): readonly (readonly string[])[] {
  return kept.kind === 'moved' ? [kept.from.line, kept.place.line] : [kept.place.line]
}

export function presentChange(kept: KeptChange): NamespaceChange {
  if ('upserted' in kept) {
    const { kind, type, removed } = kept
    const { path } = kept.place
    const upserted = kept.upserted.map((row) => presentRow(row, path, row.revision))
    return { kind, path, type, upserted, removed }
  }
  const { node, place } = kept
  if (kept.kind === 'deleted') return { kind: 'deleted', path: place.path, id: node.id }
  // The root never changes, so its configured name is not needed.
  const namespace = presentNode(node, place.path, '')
  return kept.kind === 'moved'
    ? { kind: 'moved', path: kept.from.path, namespace }
    : { kind: kept.kind, namespace }
}

/** The estimated memory of a change with its place and its lists. */
const CHANGE_BYTES = 400
/** The estimated memory of a row or a namespace, without its strings. */
const ROW_BYTES = 200
/** The header of a string, and the slot that refers to it. */
const TEXT_BYTES = 32
const ID_BYTES = 72

/** The approximate memory of a stored change, including the rows that the view still has. */
export function bytesOfKept(kept: KeptChange): number {
  let bytes = CHANGE_BYTES + kept.place.path.length
  if ('node' in kept) return bytes + ROW_BYTES + kept.node.comment.length
  bytes += kept.removed.length * ID_BYTES
  for (const { properties } of kept.upserted) bytes += ROW_BYTES + bytesOfProperties(properties)
  return bytes
}

/** Counts only the values, because rows share the strings of their property names. */
function bytesOfProperties(properties: Properties): number {
  let bytes = 0
  for (const name in properties) bytes += TEXT_BYTES + (properties[name] as string).length
  return bytes
}

/** Returns the places of namespaces before a batch changes them, since listeners there must be notified too. */
export function nodesBefore({ changes }: Batch, namespaces: NamespaceTable): NodesBefore {
  let nodes: Map<string, PlacedNode | undefined> | undefined
  for (const change of changes) {
    const key = change.kind === 'put' ? change.entry.key : change.key
    if (!key.startsWith(PREFIX)) continue
    const id = parseNamespaceKey(key)
    const node = namespaces.get(id)
    nodes ??= new Map()
    nodes.set(id, node && { node, place: namespaces.place(node) })
  }
  return nodes ?? NONE
}
