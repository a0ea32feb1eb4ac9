/**
 * The history of resources as callers see it. A *change* is one action of a client, and has an *edit*
 * for each resource.
 *
 * @module
 */

import type { NamespaceKind } from '../namespaces/namespace-record.ts'

export const ACTIONS = ['add', 'update', 'move', 'delete'] as const
export type Action = (typeof ACTIONS)[number]

/** The values of properties. Null means that a property is absent. */
export type Values = Readonly<Record<string, string | null>>

interface EditKind {
  readonly action: Action
  readonly type: string
  readonly template?: boolean
}

export interface ResourceEdit extends EditKind {
  readonly id: string
  /** The primary key, if the type has one. */
  readonly key?: string
  /** Null is the target of a move that the caller may not read. */
  readonly ns: string | null
  /** The source of a move, or null if the caller may not read it. */
  readonly from?: string | null
  readonly before: Values
  readonly after: Values
  /** Marks a deleted machine whose `ip` came from its agent. */
  readonly ipFromAgent?: boolean
  /** The other readable namespaces that had this deleted machine. Absent if that is unknown. */
  readonly alsoIn?: string[]
}

export interface DeletedNamespace {
  readonly path: string
  /** Absent if the history lacks them. */
  readonly settings?: {
    readonly kind: NamespaceKind
    readonly match?: string
    readonly comment: string
  }
}

/** How far back the history reaches. Times are in epoch milliseconds. */
export interface HistoryReach {
  /** The time of the oldest record, or null if there is none. */
  readonly since: number | null
  /** The principals whose changes are complete only since a later time, the latest first. */
  readonly shortened: (Pick<ResourceChange, 'origin' | 'principal'> & { readonly since: number })[]
}

export interface EditCount extends EditKind {
  count: number
}

export interface ResourceChange {
  readonly id: string
  /** The time of its last transaction, in epoch milliseconds. */
  readonly at: number
  readonly origin: 'client' | 'node'
  readonly principal?: string
  readonly subject?: string
  readonly user?: string
  readonly undoes?: string
  /** Oldest first. Absent if there are none. */
  readonly deletedNamespaces?: DeletedNamespace[]
  readonly counts: EditCount[]
  readonly hasGap: boolean
  readonly edits: ResourceEdit[]
}
