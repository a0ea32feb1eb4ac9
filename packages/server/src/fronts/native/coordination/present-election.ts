/**
 * Elections as JSON.
 *
 * @module
 */

import type { ElectionSummary, ElectionView, Leader } from '@rollcall/protocol'
import type { Candidacy, QueueSummary } from '../../../operations/index.ts'
import { base64Of } from '../../shared/base64.ts'

/** Returns the revision that identifies a leader with its value; 0 if there is no leader. */
export function leaderRevisionOf(leader: Candidacy | undefined): number {
  return leader?.modRevision ?? 0
}

export function presentElection(name: string, queue: readonly Candidacy[]): ElectionView {
  const [leader] = queue
  return {
    name,
    leader: presentLeader(leader),
    queue: queue.map(({ candidate, token }) => ({ candidate, token })),
    revision: leaderRevisionOf(leader),
  }
}

export function presentLeader(leader: Candidacy | undefined): Leader | null {
  return leader ? { ...withoutValue(leader), valueBase64: base64Of(leader.value) } : null
}

export function presentSummary({ name, first, waiting }: QueueSummary): ElectionSummary {
  return { name, leader: withoutValue(first), candidates: waiting + 1 }
}

function withoutValue({ candidate, token, lease, sinceMs: since }: Candidacy) {
  return { candidate, token, lease, since }
}
