import { HEADERS } from '@rollcall/protocol'
import type { PlainRequest } from '../../http/frequent-calls.ts'
import type { LookUps, ReadingProtocol, Operations } from '../../operations/index.ts'
import { ownerOf } from '../../security/index.ts'

/** Returns the place to note what a request reads. Clients of every protocol can name their service. */
export function lookUpsOf(
  { operations, headers }: Pick<PlainRequest, 'operations' | 'headers'>,
  protocol: ReadingProtocol,
): LookUps {
  const claim = headers[HEADERS.consumer]
  return operations.lookUps(protocol, typeof claim === 'string' ? claim : undefined)
}

/** Equal for callers that see the same keys and sessions. Rights alone are not enough, since a session has an owner. */
export function viewerOf({ caller }: Operations): string {
  const { rights } = caller
  return rights.isAll ? 'all' : JSON.stringify([rights.digest, ownerOf(caller)])
}

/** Whether `rollcall mirror` has sent the request. */
export function isMirror({ headers }: Pick<PlainRequest, 'headers'>): boolean {
  return headers.via?.includes('rollcall-mirror') === true
}
