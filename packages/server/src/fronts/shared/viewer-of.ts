import type { Operations } from '../../operations/index.ts'
import { ownerOf } from '../../security/index.ts'

/** Equal for callers that see the same keys and sessions. Rights alone are not enough, since a session has an owner. */
export function viewerOf({ caller }: Operations): string {
  const { rights } = caller
  return rights.isAll ? 'all' : JSON.stringify([rights.digest, ownerOf(caller)])
}
