/**
 * What the plan of an undo knows of each resource.
 *
 * @module
 */

import type { Resource, ResourceEdit } from '@rollcall/protocol'

export type Row = Pick<Resource, 'id' | 'ns' | 'properties'>

/** One resource, as it is stored and as it will be after the undo. */
export interface Reversal {
  readonly name: string
  readonly stored: Resource | undefined
  wanted: Row | undefined
  /** The delete that this reversal undoes, or that an earlier undo has undone. */
  deletion?: ResourceEdit
  /** The rows that the node has added in its place, which the undo deletes. */
  replaced?: readonly Resource[] | undefined
  /** The rows of this machine in other leaves that may be newer than its delete, and stay. */
  twins?: readonly Resource[]
}

/** The stored resources that an undo concerns. */
export interface PresentRows {
  /**
   * Must include each resource that has the id of an edit, and each that has the same unique name
   * (see `uniqueNameOf`) as a deleted resource.
   */
  readonly rows: readonly Resource[]
  /** The places (see `placeOf`) to which later changes have moved rows. */
  readonly movedTo: ReadonlySet<string>
  /** Whether the history lacks changes that may have moved a row. */
  readonly mayLackMoves?: boolean
  /** The leaves in which the node registers a deleted machine, by its lowercase hostname. */
  readonly placements?: ReadonlyMap<string, readonly string[]>
  /** The unedited copies of templates in the deleted namespaces that exist again. */
  readonly copies?: readonly Resource[]
  readonly primaryKey?: string | undefined
}
