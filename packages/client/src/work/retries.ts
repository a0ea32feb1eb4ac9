/**
 * What the parts of `work` share: their dependencies, and when and how they try again.
 *
 * @module
 */

import type { ErrorCode, RegistryError } from '@rollcall/protocol'
import { Backoff, type Clock, type Logger, type Random } from '@rollcall/runtime'
import type { CommonClient } from '../common-client.ts'
import { isRegistryError, worthAnotherTime } from '../http/problems.ts'

export interface WorkParts {
  readonly client: Pick<CommonClient, 'leases' | 'groups'>
  readonly clock: Clock
  readonly random: Random
  readonly log: Logger
}

/** All calls of a member may be repeated, so an unknown outcome or a lost race is no reason to end. */
const PASSING: ReadonlySet<ErrorCode> = new Set([
  'outcome_unknown',
  'revision_conflict',
  'quorum_lost',
  'engine_full',
])

export function isTemporary(error: unknown): error is RegistryError {
  return worthAnotherTime(error) || (isRegistryError(error) && PASSING.has(error.code))
}

export function retryBackoff(random: Random, maxMs = 10_000): Backoff {
  return new Backoff({ firstMs: 250, maxMs, random })
}
