/**
 * Warns when a drained listener gets another service name. The listener is then a new instance,
 * which does not have the drain of the old one.
 *
 * @module
 */

import type { Registration, RollcallClient } from '@rollcall/client'
import type { Logger } from '@rollcall/runtime'

export interface Rename {
  readonly from: Registration
  /** The new service name. */
  readonly to: string
}

/** Gives no warning if the cancel of the old instance overtakes the read. Never rejects. */
export async function warnIfDrained(
  client: Pick<RollcallClient, 'instance'>,
  { from: { service, id }, to }: Rename,
  log: Logger,
): Promise<void> {
  try {
    const { statusOverride = 'up' } = await client.instance({ service, id })
    if (statusOverride === 'up') return
    log.warn(
      { service, id, renamedTo: to },
      'renamed a drained listener; unless its machine has a hold, drain it again under its new name',
    )
  } catch {
    // Only the warning depends on this read, so no answer of a node or proxy may stop the agent.
  }
}
