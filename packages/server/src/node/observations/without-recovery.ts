import { WITHOUT_MAJORITY } from '../members/index.ts'

const CHECK_OTHERS =
  'Check that the other nodes run, have the same cluster secret, and have their HTTP and raft ports open.'

/**
 * Removes the advice to recover the catalog from a node's reason. A node that was cut off or removed
 * gives that advice while the other nodes accept writes, so `doctor` must not pass it on.
 */
export function withoutRecovery(reason: string): string {
  return reason.replace(WITHOUT_MAJORITY, CHECK_OTHERS)
}
