/**
 * The type of a row in the table of operations, and the helpers with which rows are declared.
 *
 * @module
 */

import type { Area } from '@rollcall/protocol'
import type { GrowthKind } from '../bridges/index.ts'
import type { AuditSubject, Caller, Need } from '../security/index.ts'
import { ONE_WRITE, REMOVAL, type Cost } from './costs.ts'
import type { Planes } from './planes.ts'
import type { SmallWrites } from './small-writes.ts'

/**
 * A right that a call needs: either a name, or a `Need` whose area and level default to those of
 * the row.
 */
export type RowNeed = string | (Partial<Need> & Pick<Need, 'name'>)

/** The first argument of `forLimitedRights`. */
export interface Scope {
  readonly planes: Planes
  readonly caller: Caller
  /** Whether the caller has a right. */
  readonly may: (need: RowNeed) => boolean
  /** Refuses the call unless the caller has a right. */
  readonly demand: (need: RowNeed) => void
}

/**
 * The subject of an audit line. If `operation` is set, the line uses it instead of the row's name.
 */
export type AuditedEffect = AuditSubject & { readonly operation?: string }

/** Returns the subject of each audit line of a call. `result` is undefined if the call has failed. */
export type AuditLines<Args = readonly unknown[], Result = unknown> = (
  args: Args,
  result: Result | undefined,
) => readonly AuditedEffect[]

/** The indexes of the arguments that have a field `principal`. */
type SignableIndex<Args extends readonly unknown[]> = {
  [K in keyof Args]-?: 'principal' extends keyof NonNullable<Args[K]>
    ? K extends `${infer At extends number}`
      ? At
      : never
    : never
}[number]

/** The optional parts of a row. */
interface Details<Args extends readonly unknown[], Result> {
  /**
   * Runs in place of the method for a caller who has the rights that the row needs, but not all
   * rights. It omits what the caller may not read, or checks rights that depend on the stored data.
   */
  readonly forLimitedRights?: (scope: Scope, ...args: Args) => Result
  /** The audit lines of a call. A refusal is logged even if this returns none. */
  readonly audit?: AuditLines<Args, Awaited<Result>>
  /**
   * The index of the argument to which the caller's principal and address are added, so that the
   * plane can store them.
   */
  readonly signedArgIndex?: SignableIndex<Args>
  /** What the call takes from the limits of a principal. */
  readonly cost?: (planes: Planes, ...args: Args) => Cost
  /** What a call with a cost adds to the memory. The default is `growthOf` in `decide.ts`. */
  readonly growth?: (planes: Planes, ...args: Args) => GrowthKind | undefined
  /** The keys for which a full node may use its reserve. */
  readonly smallWrites?: (planes: Planes, ...args: Args) => SmallWrites
}

/** What the table says about one method. */
export interface Row<Args extends readonly unknown[], Out = unknown> extends Details<Args, Out> {
  readonly area: Area
  readonly level: Need['may']
  /** Returns the rights that a call with these arguments needs. */
  readonly needs: (...args: Args) => RowNeed | readonly RowNeed[]
}

/** Marks a method that needs no right, because it reveals no content and many answers need it. */
export const OPEN_METHOD = 'method'
/** Marks a property that needs no right, because it reveals no content and many answers need it. */
export const OPEN_PROPERTY = 'property'

/** Has the shape of `T`, with a row for each method that callers may use. */
export type Rows<T> = {
  readonly [K in keyof T]?: T[K] extends (...args: infer Args) => infer Result
    ? typeof OPEN_METHOD | Row<Args, Result>
    : typeof OPEN_PROPERTY | Rows<NonNullable<T[K]>>
}

/** The part of `T` that has rows in `R`. */
export type OfferedOperations<T, R> = T extends undefined
  ? undefined
  : {
      readonly [K in keyof R & keyof T]: R[K] extends string | { readonly area: Area }
        ? T[K]
        : OfferedOperations<T[K], R[K]>
    }

/** Needs the right for the name that is the first argument of the call. */
export const oneName = (name: string): RowNeed => name
/** Needs the right for all names that start with a prefix. */
export const allBelow = (name: string): RowNeed => ({ name, below: 'all' })
/** Needs the right for at least one name that starts with a prefix. */
export const someBelow = (name: string): RowNeed => ({ name, below: 'some' })
export const allNames = (): RowNeed => allBelow('')
export const someName = (): RowNeed => someBelow('')
/** For a row whose `forLimitedRights` does all the checking and filtering. */
export const checkedLater = (): readonly RowNeed[] => []

/** An argument list whose first argument is a `T`. */
export type FirstArg<T> = readonly [T, ...unknown[]]

/** Declares a row. A function in place of the details is `forLimitedRights`. */
type Declare = <Args extends readonly unknown[], Result>(
  needs: NoInfer<Row<Args>['needs']>,
  details?: NoInfer<Details<Args, Result> | Details<Args, Result>['forLimitedRights']>,
) => Row<Args, Result>

/** The kinds of rows. They differ in their level, and in the defaults of `cost` and `audit`. */
interface RowKinds {
  /** No cost and no audit line. */
  readonly reads: Declare
  /** As `reads`, but needs the right to write: it prepares a write, or shows what only writers may see. */
  readonly readsAsWriter: Declare
  /**
   * Costs one write, except in the area `operator`. Its audit line names the first name for which
   * the call needs a right.
   */
  readonly writes: Declare
  /** As `writes`, but no limit refuses it. */
  readonly removes: Declare
  /** A write that programs repeat by themselves, such as a heartbeat. No cost and no audit line. */
  readonly writesRoutinely: Declare
}

/** Returns the functions that declare the rows of an area of rights. */
export function area(name: Area): RowKinds {
  const declare =
    (level: Need['may'], cost?: Cost): Declare =>
    (needs, details) => ({
      area: name,
      level,
      needs,
      ...(cost && { audit: (args) => [firstNameOf(needs(...args))] }),
      ...(cost && name !== 'operator' && { cost: () => cost }),
      ...(typeof details === 'function' ? { forLimitedRights: details } : details),
    })
  return {
    reads: declare('read'),
    readsAsWriter: declare('write'),
    writes: declare('write', ONE_WRITE),
    removes: declare('write', REMOVAL),
    writesRoutinely: declare('write'),
  }
}

function firstNameOf(needs: RowNeed | readonly RowNeed[]): AuditSubject {
  const [first = ''] = [needs].flat()
  const { name, env } = typeof first === 'string' ? { name: first, env: undefined } : first
  return { name, env }
}
