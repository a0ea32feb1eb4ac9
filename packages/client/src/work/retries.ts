/**
 * What the parts of `work` share: their dependencies, and the pauses between their attempts.
 *
 * @module
 */

import { Backoff, type Random, type Surroundings } from '@rollcall/runtime'
import type { CommonClient } from '../common-client.ts'

export interface WorkParts extends Surroundings {
  readonly client: Pick<CommonClient, 'leases' | 'groups'>
}

export function retryBackoff(random: Random, maxMs = 10_000): Backoff {
  return new Backoff({ firstMs: 250, maxMs, random })
}
