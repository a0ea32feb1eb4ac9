import { HEADERS } from '@rollcall/protocol'
import type { PlainRequest } from '../../http/frequent-calls.ts'
import type { LookUps, ReadingProtocol, Operations } from '../../operations/index.ts'
import { ownerOf } from '../../security/index.ts'

/**
 * Returns the object that records what a request reads. In every protocol, a client can name its
 * own service in a header.
 */
export function lookUpsOf(
  { operations, headers }: Pick<PlainRequest, 'operations' | 'headers'>,
  protocol: ReadingProtocol,
): LookUps {
  const claim = headers[HEADERS.consumer]
  return operations.lookUps(protocol, typeof claim === 'string' ? claim : undefined)
}

/**
 * Returns a string that is equal for callers that see the same keys and sessions. Equal rights are
 * not enough, since a session has an owner.
 */
export function viewerOf({ caller }: Operations): string {
  const { rights } = caller
  return rights.isAll ? 'all' : JSON.stringify([rights.digest, ownerOf(caller)])
}

/** Whether `rollcall mirror` has sent the request. */
export function isMirror({ headers }: Pick<PlainRequest, 'headers'>): boolean {
  return headers.via?.includes('rollcall-mirror') === true
}
