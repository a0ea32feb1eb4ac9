/**
 * Derives the role of this node for one persistent instance. Pure. Each review derives the state
 * again from both planes, so there is no event that a node could miss. `SPEC.md` lists the
 * transitions.
 *
 * @module
 */

import type { StoredDefinition } from '../../catalog/index.ts'
import { isLive, type InstanceRecord } from '../../instances/index.ts'
import { verdictIn } from './listing.ts'
import { needsSecond, type CheckVerdict } from './verdict.ts'

export interface DutyFacts {
  readonly node: string
  /** Undefined if the view has no definition, or if there is no view. */
  readonly defined: RankedDefinition | undefined
  readonly record: InstanceRecord
  /** Undefined until this node has a view of the catalog. */
  readonly viewRevision: number | undefined
  /**
   * The revision of the definition whose record was cancelled in the instance plane, or 0 if there
   * was no cancel.
   */
  readonly cancelledRevision: number
  /** Whether this node knows no other node that runs checks. */
  readonly isAlone: boolean
  /**
   * Whether the definition has been unchanged for long enough that the record from the node that
   * wrote it should have arrived.
   */
  readonly isSettled: boolean
}

export interface RankedDefinition {
  readonly stored: StoredDefinition
  /**
   * The nodes by rank for this instance: the first runs the checks, the second confirms failures.
   */
  readonly ranks: readonly string[]
  /** False if the checks may be called only from the registering machine, and no live node is on it. */
  readonly canCheck: boolean
}

export type DutyState =
  /** There is neither a definition nor a live persistent record. */
  | { readonly kind: 'gone' }
  /** Other nodes do the work. */
  | { readonly kind: 'idle' }
  /** This node has a record, but no catalog view in which to look up the definition. */
  | { readonly kind: 'viewless'; readonly renews: boolean; readonly ttlMs: number }
  /** This node is the home of a record whose definition is not in the view. */
  | { readonly kind: 'orphaned'; readonly isCertain: boolean }
  /**
   * A node has cancelled the record while the catalog was unavailable, so the definition remains.
   */
  | { readonly kind: 'cancelled'; readonly isFirst: boolean; readonly revision: number }
  /** One plane is ahead of the other, so a write could undo a newer one. */
  | { readonly kind: 'settling'; readonly isFirst: boolean; readonly renews: boolean }
  /**
   * This node is asked to act as the second node, but the first node has not yet written the record
   * for this definition.
   */
  | { readonly kind: 'standby' }
  | First
  | Second

/** This node takes the place of the client: it runs the checks, and writes and renews the record. */
export interface First {
  readonly kind: 'first'
  readonly stored: StoredDefinition
  readonly published: CheckVerdict
  readonly canCheck: boolean
  readonly hasSecond: boolean
}

/** The checks of the first node fail, so this node runs them too, and its results decide. */
export interface Second {
  readonly kind: 'second'
  readonly stored: StoredDefinition
  readonly published: CheckVerdict
}

export function dutyState(facts: DutyFacts): DutyState {
  return facts.defined ? withDefinition(facts, facts.defined) : withoutDefinition(facts)
}

/** Whether the state means that this node ranks first for the instance. */
export function ranksFirst(state: DutyState): boolean {
  return 'isFirst' in state ? state.isFirst : state.kind === 'first'
}

function withoutDefinition(facts: DutyFacts): DutyState {
  const { node, record, viewRevision, isAlone, isSettled } = facts
  if (!isLive(record) || !record.content.persistence) return { kind: 'gone' }
  const { ttlMs, persistence } = record.content
  // The node has loaded the record from disk, and cannot read the catalog. If no other node can
  // renew the record, this one keeps it alive with its last status.
  if (viewRevision === undefined) return { kind: 'viewless', renews: isAlone, ttlMs }
  // Only the home cancels the record. If the home is lost, no node renews the record, and it lapses.
  if (record.life.home.node !== node) return { kind: 'idle' }
  // A view that is older than the record may lack a definition that was only just written.
  return { kind: 'orphaned', isCertain: viewRevision >= persistence.revision && isSettled }
}

function withDefinition(
  facts: DutyFacts,
  { stored, ranks, canCheck }: RankedDefinition,
): DutyState {
  const { node, record, viewRevision = 0, cancelledRevision, isSettled } = facts
  const { revision } = stored
  const isFirst = ranks[0] === node
  if (cancelledRevision >= revision) return { kind: 'cancelled', isFirst, revision }

  const published = verdictIn(record, stored)
  const isSecond = ranks[1] === node && canCheck && needsSecond(published)
  if (!isFirst && !isSecond) return { kind: 'idle' }

  const recordRevision = record.content?.persistence?.revision ?? 0
  const isViewBehind = recordRevision > Math.max(revision, viewRevision)
  const isRecordPending = recordRevision < revision && !isSettled
  if (isViewBehind || isRecordPending) {
    return { kind: 'settling', isFirst, renews: isFirst && recordRevision > 0 }
  }
  if (isFirst) return { kind: 'first', stored, published, canCheck, hasSecond: ranks.length > 1 }
  return recordRevision === revision ? { kind: 'second', stored, published } : { kind: 'standby' }
}
