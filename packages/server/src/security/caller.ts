/**
 * Who is calling. With one token, a caller may do either everything or nothing.
 *
 * @module
 */

export interface Caller {
  readonly principal: string
  readonly mayAll: boolean
}

/** There is one object for each principal, so that callers can be compared and used as keys. */
export const CALLERS = {
  /** Has sent the token. */
  root: { principal: 'root', mayAll: true },
  /** Has proved the cluster secret. */
  node: { principal: 'node', mayAll: true },
  /** Calls a node that has no token. */
  anyone: { principal: 'anonymous', mayAll: true },
  /** Calls a route that needs no token, on a node that has one. */
  anonymous: { principal: 'anonymous', mayAll: false },
} as const satisfies Record<string, Caller>
