/**
 * Ends the leases and sessions of one owner, a page at a time.
 *
 * @module
 */

import { hasCode } from '@rollcall/protocol/errors'
import type { AmongLeases } from '../leases/find-lease.ts'
import type { NativeLeases } from '../leases/native-leases.ts'
import type { Sessions } from '../sessions/sessions.ts'
import type { Holder, HolderPlace } from './holder.ts'

export interface Enders {
  readonly leases: Pick<NativeLeases, 'revoke'>
  readonly sessions: Pick<Sessions, 'destroy'>
}

/**
 * Returns the holders that this call has ended. Rejects only if it has ended none, so that the audit
 * log gets every end. `hasFailed` says that others are left.
 */
export async function endEach(
  enders: Enders,
  holders: readonly Holder[],
  how: AmongLeases,
): Promise<{ readonly ended: HolderPlace[]; readonly hasFailed: boolean }> {
  const results = await Promise.allSettled(holders.map((one) => end(enders, one, how)))
  const ended = results.flatMap((one) => (one.status === 'fulfilled' && one.value) || [])
  const failure = results.find((one) => one.status === 'rejected')
  if (failure && ended.length === 0) throw failure.reason
  return { ended, hasFailed: failure !== undefined }
}

/** Returns undefined for a holder that had ended. */
async function end(
  { leases, sessions }: Enders,
  holder: Holder,
  { among }: AmongLeases,
): Promise<Holder | undefined> {
  if (holder.kind === 'session') {
    return (await sessions.destroy(holder.id, { among })) ? holder : undefined
  }
  try {
    await leases.revoke(Number(holder.id), { among })
    return holder
  } catch (error) {
    if (!hasCode(error, 'lease_not_found')) throw error
    return undefined
  }
}
