/**
 * What the table says about one operation.
 *
 * @module
 */

export type Area =
  | 'services'
  | 'keys'
  | 'leases'
  | 'namespaces'
  | 'coordination'
  | 'sentinel'
  | 'metrics'
  | 'operator'

/** A name, or all names that start with a prefix. */
export type Touched = string | { readonly prefix: string }

export interface Rule<Args extends readonly unknown[]> {
  readonly area: Area
  readonly writes: boolean
  /** Returns what a call with these arguments touches. */
  readonly touches: (...args: Args) => Touched | readonly Touched[]
}

/** For methods that tell about the node, are part of many answers, and show no content. */
export const OPEN = 'open'
/** The same for properties. */
export const FACT = 'fact'

/** Has the shape of `T`, with a rule for each method that callers may use. */
export type Rules<T> = {
  readonly [K in keyof T]?: T[K] extends (...args: infer Args) => unknown
    ? typeof OPEN | Rule<Args>
    : typeof FACT | Rules<NonNullable<T[K]>>
}

/** The part of `T` that has rules in `R`. */
export type Offered<T, R> = T extends undefined
  ? undefined
  : {
      readonly [K in keyof R & keyof T]: R[K] extends string | { readonly area: Area }
        ? T[K]
        : Offered<T[K], R[K]>
    }

export const ALL: Touched = { prefix: '' }

type Declare = <Args extends readonly unknown[]>(touches: Rule<Args>['touches']) => Rule<Args>

/** Returns the two ways to declare an operation of an area. */
export function area(name: Area): { readonly reads: Declare; readonly writes: Declare } {
  return {
    reads: (touches) => ({ area: name, writes: false, touches }),
    writes: (touches) => ({ area: name, writes: true, touches }),
  }
}
