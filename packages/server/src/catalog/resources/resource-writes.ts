/**
 * The changes that each write of resources makes to a draft. They run again from a newer view after
 * a conflict, so they must not keep state.
 *
 * @module
 */

import {
  checkLimit,
  invalidArgument,
  unlessBug,
  type RegistryError,
} from '@rollcall/protocol/errors'
import type { CatalogCore } from '../catalog-core.ts'
import type { ListFamily } from '../key-schema.ts'
import { RESOURCE_LIMITS } from '../limits.ts'
import type { AmongPaths, NamespaceReads } from '../namespaces/namespace-reads.ts'
import type { NamespaceNode } from '../namespaces/namespace-table.ts'
import { resourceNotFound, revisionConflict } from '../refusals.ts'
import { drawUuid } from '../uuid.ts'
import { mergeProperties } from './resource-checks.ts'
import type { Properties, ResourceRow } from './resource-record.ts'
import type { DraftRow, RowDraft } from './row-draft.ts'
import type { RowWrite, SeenPaths } from './row-attempt.ts'

export interface NewResource {
  /** Generated if absent. A resource has the same id in every namespace that contains it. */
  readonly id?: string | undefined
  readonly properties: Properties
}

export type ResourceOperation =
  | { readonly add: { readonly ns: string } & NewResource }
  | { readonly update: RowTarget & { readonly properties: Patch } }
  | { readonly delete: RowTarget }

interface RowTarget {
  readonly ns: string
  readonly id: string
  /** The revision of the row before the write. */
  readonly ifRevision?: number | undefined
}

/** Why a batch would reject one of its operations. */
export interface OperationProblem {
  readonly index: number
  readonly error: RegistryError
}

export interface CheckOptions {
  /** Called before each operation. Throws to reject it. */
  readonly admit?: ((operation: ResourceOperation) => void) | undefined
}

export interface Transfer {
  readonly type: string
  readonly from: string
  readonly to: string
  readonly ids: readonly string[]
}

type Decide = RowWrite['decide']

/** The state that one attempt at a write is based on. */
interface Upon {
  readonly draft: RowDraft
  readonly paths: SeenPaths
}

/** Merged into the properties; null removes a property. */
export type Patch = Readonly<Record<string, string | null>>

/** The scope of a write. */
export interface WritePlace {
  readonly core: CatalogCore
  readonly reads: NamespaceReads
  readonly family: ListFamily
  /** The path of the namespace. Undefined means all namespaces. */
  readonly ns: string | undefined
  readonly among?: AmongPaths | undefined
}

export function addResource(place: WritePlace, resource: NewResource): Decide {
  return (draft, paths) => [insert(place, { draft, paths }, { ns: place.ns ?? '', ...resource })]
}

/**
 * Replaces all resources of a type in a namespace. The type must be locked, so that the list does not
 * change meanwhile.
 */
export function replaceResources(
  place: WritePlace,
  become: { readonly resources: readonly NewResource[]; readonly ifRevision: number | undefined },
): Decide {
  const { core, family, ns = '' } = place
  const { resources, ifRevision } = become
  checkCount(resources.length)
  return function* (draft, paths) {
    draft.needLock()
    const node = paths.holder(ns)
    const { type } = draft.type
    const table = core.tables.rowsOf(family)
    const actual = table.listRevision(type, node.id)
    if (ifRevision !== undefined && (actual > ifRevision || ifRevision > core.view.revision)) {
      throw revisionConflict({ key: `${ns} ${type}`, expected: ifRevision, actual })
    }
    yield
    checkCount(table.countOf(type, node.id) - resources.length)
    const known = new Set<string>()
    for (const row of Array.from(table.rows(type, node.id))) {
      known.add(row.id)
      draft.remove(row)
      yield
    }
    for (const { id, properties } of resources) {
      const row = { id: id ?? drawUuid(core.options.random), properties }
      const isNamed = id !== undefined && !known.has(id)
      yield isNamed ? draft.addNamed(node.id, row) : draft.add(node.id, row)
    }
  }
}

export function mergeResource(
  place: WritePlace,
  change: {
    readonly id: string
    readonly properties: Patch
    readonly ifRevision: number | undefined
  },
): Decide {
  const { id, properties, ifRevision } = change
  return (draft) => {
    const rows = rowsOf(place, draft, id)
    const actual = Math.max(...rows.map(({ revision }) => revision))
    if (ifRevision !== undefined && actual !== ifRevision) {
      throw revisionConflict({ key: id, expected: ifRevision, actual })
    }
    return rows.map((row) => draft.change(row, mergeProperties(row.properties, properties)))
  }
}

export function deleteResource(place: WritePlace, id: string): Decide {
  return (draft) => {
    const rows = rowsOf(place, draft, id)
    for (const row of rows) draft.remove(row)
    return rows
  }
}

export function batchResources(
  place: WritePlace,
  operations: readonly ResourceOperation[],
): Decide {
  checkCount(operations.length)
  return function* (draft, paths) {
    for (const operation of operations) yield applyOne(place, { draft, paths }, operation)
  }
}

/** As `batchResources`, but reports each rejected operation and continues without it. */
export function checkResources(
  place: WritePlace,
  operations: readonly ResourceOperation[],
  { admit, report }: CheckOptions & { readonly report: (problem: OperationProblem) => void },
): Decide {
  checkCount(operations.length)
  return function* (draft, paths) {
    for (const [index, operation] of operations.entries()) {
      try {
        admit?.(operation)
        applyOne(place, { draft, paths }, operation)
      } catch (error) {
        report({ index, error: unlessBug(error) })
      }
      yield
    }
  }
}

export function transferResources(
  place: WritePlace,
  how: 'move' | 'copy',
  { from, to, ids }: Transfer,
): Decide {
  const { core } = place
  if (how === 'copy') checkCount(ids.length)
  else checkLimit('resources in one move', RESOURCE_LIMITS.rekeyedRows, ids.length)
  if (from === to) {
    throw invalidArgument('Source and target are the same namespace.', { field: 'to' })
  }
  checkDistinct(ids)
  return function* (draft, paths) {
    const source = paths.holder(from)
    const target = paths.holder(to)
    for (const id of ids) {
      const row = found(draft, source, { id, ns: from })
      if (how === 'move') draft.remove(row)
      const { properties } = row
      yield draft.add(target.id, {
        id: how === 'move' ? id : drawUuid(core.options.random),
        properties,
      })
    }
  }
}

function applyOne(place: WritePlace, upon: Upon, operation: ResourceOperation): DraftRow {
  if ('add' in operation) return insert(place, upon, operation.add)
  const { draft, paths } = upon
  const target = 'update' in operation ? operation.update : operation.delete
  const row = found(draft, paths.holder(target.ns), target)
  const { id, ifRevision: expected } = target
  if (expected !== undefined) {
    const actual = draft.revisionBefore(row)
    if (actual !== expected) throw revisionConflict({ key: id, expected, actual })
  }
  if ('update' in operation) {
    return draft.change(row, mergeProperties(row.properties, operation.update.properties))
  }
  draft.remove(row)
  return row
}

function insert(
  place: WritePlace,
  { draft, paths }: Upon,
  { ns, id, properties }: { readonly ns: string } & NewResource,
): DraftRow {
  const node = paths.holder(ns)
  return id === undefined
    ? draft.add(node.id, { id: drawUuid(place.core.options.random), properties })
    : draft.addNamed(node.id, { id, properties })
}

/** Returns every row of an id in the scope. Throws `resource_not_found`. */
function rowsOf(place: WritePlace, draft: RowDraft, id: string): readonly ResourceRow[] {
  const { core, reads, family, ns, among } = place
  const table = core.tables.rowsOf(family)
  const { type } = draft.type
  const node = ns === undefined ? undefined : reads.get(ns)
  const rows = table
    .byId(type, id)
    .filter(({ nsId }) => (!node || nsId === node.id) && among?.(reads.pathOf(nsId)) !== false)
  if (rows.length === 0) {
    throw resourceNotFound(ns === undefined ? { type, id } : { type, id, ns })
  }
  return rows
}

function found(
  draft: RowDraft,
  node: NamespaceNode,
  { id, ns }: { readonly id: string; readonly ns: string },
): DraftRow {
  const row = draft.byId(node.id, id)
  if (!row) throw resourceNotFound({ type: draft.type.type, id, ns })
  return row
}

function checkCount(count: number): void {
  checkLimit('resources in one write', RESOURCE_LIMITS.rows, count)
}

function checkDistinct(ids: readonly string[]): void {
  const known = new Set<string>()
  for (const id of ids) {
    if (known.has(id)) {
      throw invalidArgument(`"${id}" is listed twice; list each id once.`, { field: 'ids', id })
    }
    known.add(id)
  }
}
