/**
 * Decides when a member may defragment its database. A member serves no requests while it
 * defragments, so the members take turns.
 *
 * The turns follow the wall clock. A lock in etcd would be exact, but a full etcd accepts no new
 * lock, and that is exactly when the members must be defragmented. At worst, a wrong clock makes
 * two members unresponsive at the same time for a moment.
 *
 * @module
 */

const TURN_MS = 30_000

/**
 * Whether a member may start defragmenting now. It may start only in the first half of its turn,
 * which leaves the second half for the work.
 */
export function isTurnOf(id: string, ids: readonly string[], wallMs: number): boolean {
  if (ids.length === 1) return true
  const turn = Math.floor(wallMs / TURN_MS) % ids.length
  return ids.toSorted()[turn] === id && wallMs % TURN_MS < TURN_MS / 2
}
