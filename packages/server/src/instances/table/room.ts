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
export function checkRoom({ liveCount, options }: Counted, found: Entry | undefined): void {
  const { instancesMax } = options.limits
  if (liveCount < instancesMax || (found && isLive(found.record))) return
  throw settingExceeded('limits.instancesMax', {
    what: 'instances',
    limit: instancesMax,
    actual: liveCount + 1,
  })
}
