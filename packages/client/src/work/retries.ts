/**
 * What the parts of `work` share: their dependencies, and the pauses between their attempts.
 *
 * @module
 */

import { Backoff, type Clock, type Logger, type Random } from '@rollcall/runtime'
import type { CommonClient } from '../common-client.ts'

export interface WorkParts {
  readonly client: Pick<CommonClient, 'leases' | 'groups'>
  readonly clock: Clock
  readonly random: Random
  readonly log: Logger
}

export function retryBackoff(random: Random, maxMs = 10_000): Backoff {
  return new Backoff({ firstMs: 250, maxMs, random })
}
