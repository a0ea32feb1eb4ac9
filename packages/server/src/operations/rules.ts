/**
 * What the table says about one operation.
 *
 * @module
 */

import type { Area } from '@rollcall/protocol'
import type { GrowthKind } from '../bridges/index.ts'
import type { AuditSubject, Caller, Need } from '../security/index.ts'
import { ONE_WRITE, REMOVAL, type Cost } from './costs.ts'
import type { Planes } from './planes.ts'

/** A name, or a need whose area and level are those of the rule unless it has its own. */
export type Touched = string | (Partial<Need> & Pick<Need, 'name'>)

/** What the variant of an operation for limited rights works with. */
export interface Scope {
  readonly planes: Planes
  readonly caller: Caller
  /** Whether the caller has a right. */
  readonly may: (touched: Touched) => boolean
  /** Refuses the call unless the caller has a right. */
  readonly demand: (touched: Touched) => void
}

/** `result` is undefined if the call has failed. Each subject gets a line in the audit log. */
export type Describe<Args = readonly unknown[], Result = unknown> = (
  args: Args,
  result: Result | undefined,
) => readonly AuditSubject[]

/** The positions of the arguments that have a field `principal`. */
type Signable<Args extends readonly unknown[]> = {
  [K in keyof Args]-?: 'principal' extends keyof NonNullable<Args[K]>
    ? K extends `${infer At extends number}`
      ? At
      : never
    : never
}[number]

/** The optional parts of a rule. */
interface Details<Args extends readonly unknown[], Result> {
  /**
   * Replaces the method for a caller who has these rights, but not all rights. It omits what the
   * caller may not read, or checks rights that depend on the stored data.
   */
  readonly limited?: (scope: Scope, ...args: Args) => Result
  /**
   * Says what the call concerns. An empty list means that it was a heartbeat or changed nothing, so
   * it gets no line. Default: the first name that a write touches, and nothing for other calls.
   */
  readonly audit?: Describe<Args, Awaited<Result>>
  /** The argument that gets the principal and the address of the caller, which the plane stores. */
  readonly signs?: Signable<Args>
  /**
   * What the call takes from the limits of a principal. Default: one write for a write outside the
   * area `operator`, and nothing for other calls.
   */
  readonly costs?: (planes: Planes, ...args: Args) => Cost
  /** What a call that costs something adds to the memory. The default is in `growth.ts`. */
  readonly grows?: (planes: Planes, ...args: Args) => GrowthKind | undefined
}

export interface Rule<Args extends readonly unknown[], Result = unknown> extends Details<
  Args,
  Result
> {
  readonly area: Area
  readonly may: Need['may']
  /** Whether it only keeps something alive, which is no change for the audit log. */
  readonly isRenewal: boolean
  /** Returns the rights that a call with these arguments needs. */
  readonly touches: (...args: Args) => Touched | readonly Touched[]
}

/** For methods that tell about the node, are part of many answers, and show no content. */
export const OPEN = 'open'
/** The same for properties. */
export const FACT = 'fact'

/** Has the shape of `T`, with a rule for each method that callers may use. */
export type Rules<T> = {
  readonly [K in keyof T]?: T[K] extends (...args: infer Args) => infer Result
    ? typeof OPEN | Rule<Args, Result>
    : typeof FACT | Rules<NonNullable<T[K]>>
}

export interface CallerAndDemand {
  readonly caller: Caller
  /**
   * Refuses before the first of several calls, which must be allowed whole or not at all. `subject`
   * is what the request has named, for the audit log.
   */
  readonly demand: (operation: string, needs: Iterable<Need>, subject?: AuditSubject) => void
}

/** The part of `T` that has rules in `R`. */
export type Offered<T, R> = T extends undefined
  ? undefined
  : {
      readonly [K in keyof R & keyof T]: R[K] extends string | { readonly area: Area }
        ? T[K]
        : Offered<T[K], R[K]>
    }

export const itself = (name: string | number): Touched => String(name)
/** All names that start with a prefix. */
export const below = (name: string): Touched => ({ name, below: 'all' })
/** At least one name that starts with a prefix. */
export const someBelow = (name: string): Touched => ({ name, below: 'some' })
export const all = (): Touched => below('')
export const some = (): Touched => someBelow('')

/** The arguments of a method whose first one is a `T`. */
export type First<T> = readonly [T, ...unknown[]]

/** A function in place of the details is `limited`. */
type Declare = <Args extends readonly unknown[], Result>(
  touches: NoInfer<Rule<Args>['touches']>,
  details?: NoInfer<Details<Args, Result> | Details<Args, Result>['limited']>,
) => Rule<Args, Result>

type Ways = Readonly<Record<'reads' | 'writes' | 'removes' | 'renews', Declare>>

/** Returns the ways to declare an operation of an area. `removes` is a write that no limit refuses. */
export function area(name: Area): Ways {
  const declare =
    (
      may: Need['may'],
      { isRenewal = false, cost }: { isRenewal?: boolean; cost?: Cost },
    ): Declare =>
    (touches, details) => ({
      area: name,
      may,
      isRenewal,
      touches,
      ...(cost && name !== 'operator' && { costs: () => cost }),
      ...(typeof details === 'function' ? { limited: details } : details),
    })
  return {
    reads: declare('read', {}),
    writes: declare('write', { cost: ONE_WRITE }),
    removes: declare('write', { cost: REMOVAL }),
    renews: declare('write', { isRenewal: true }),
  }
}
