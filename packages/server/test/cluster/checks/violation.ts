/**
 * A violation of an invariant.
 *
 * @module
 */

import type { History } from '../world/history.ts'
import type { Loss } from '../world/knowledge.ts'

export type Invariant =
  | 'I1 converged'
  | 'I2 resurrection'
  | 'I3 false absence'
  | 'I3 empty'
  | 'I4 dead shown'
  | 'I4 dead reappears'
  | 'I4 cancelled shown'
  | 'I5 watcher'
  | 'I6 unbounded'
  | 'quiet'
  | 'isolation'
  | 'override'
  | 'content'
  | 'flap'
  | 'scenario'

export interface Violation {
  readonly invariant: Invariant
  readonly atMs: number
  readonly node?: string
  readonly key?: string
  readonly what: string
  /** The end of the violation, if it ended. */
  readonly toMs?: number
  /** True when stalls of other nodes, which may have kept a deadline or a hide time, explain it. */
  readonly isByStall?: boolean
  /** The loss of the request that explains it. */
  readonly lostBy?: Loss
  /** The request that was ignored, and its node. */
  readonly request?: { readonly atMs: number; readonly node: string }
}

/** The units of the limits, and the options of a scenario. */
export interface CheckOptions {
  readonly heartbeatMs: number
  readonly ttlMs: number
  /** How often live instances may disappear and return on connected nodes; unlimited if undefined. */
  readonly flapsMax?: number | undefined
  /** True when protection may hold dead instances. */
  readonly mayHold?: boolean | undefined
}

export type Checker = (history: History, options: CheckOptions) => Violation[]
