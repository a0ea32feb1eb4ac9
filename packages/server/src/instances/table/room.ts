/**
 * The limit of the number of instances.
 *
 * @module
 */

import { settingExceeded } from '@rollcall/protocol/errors'
import type { Entry } from './entry.ts'
import { isLive } from '../record/record.ts'

interface Counted {
  readonly liveCount: number
  readonly options: { readonly limits: { readonly instancesMax: number } }
}

/** Throws `limit_exceeded` if the entry is not live, and no further instance fits. */
export function checkRoom(counted: Counted, found: Entry | undefined): void {
  if (!found || !isLive(found.record)) checkCount(counted, counted.liveCount + 1)
}

/** Throws `limit_exceeded` for more instances than a node may have. */
export function checkCount({ options }: Counted, actual: number): void {
  const limit = options.limits.instancesMax
  if (actual > limit)
    throw settingExceeded('limits.instancesMax', { what: 'instances', limit, actual })
}
