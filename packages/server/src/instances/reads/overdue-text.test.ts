import { expect, test } from 'vitest'
import { setUpPlane } from '../../testing/index.ts'
import {
  liveRecord,
  looseEntry,
  neighboursOf,
} from '../../testing/instances/replication-harness.ts'
import { OverdueText } from './overdue-text.ts'

const LOST = 'since the node that received them became unreachable or restarted'

test.for([
  { silentMs: 7_000, leftMs: 2_000, isCatchingUp: true, says: 'for 7 s, and its ttl ends in 2 s.' },
  { leftMs: 0, isCatchingUp: false, says: `${LOST}, and its ttl has ended.` },
  {
    leftMs: 0,
    isCatchingUp: true,
    says: `${LOST}, and its ttl has ended. This node is still receiving a backlog of changes, which may show that another node gets its heartbeats. It waits up to ten minutes for that backlog before it hides the instance.`,
  },
])('names a backlog only if it postpones the hiding: $says', (row) => {
  const { plane } = setUpPlane()
  neighboursOf(plane).isCatchingUp = row.isCatchingUp
  const wallMs = plane.core.options.clock.wallMs()
  const last = row.silentMs === undefined ? {} : { lastRenewedAt: wallMs - row.silentMs }
  const instances = [{ zone: 'z1', id: 'a', expiresAt: wallMs + row.leftMs, ...last }]
  const text = new OverdueText({ count: 1, instances, unanswered: [] }, plane.core)
  expect(text.sentences(looseEntry('other', liveRecord()))).toBe(
    ` No heartbeat of "a" has been accepted ${row.says}`,
  )
})
