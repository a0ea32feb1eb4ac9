/** The failover of `npm run bench -- storm`, with few clients. */

import { expect, test } from 'vitest'
import { runFailover } from '../../../bench/src/failover/run.ts'

const CLIENTS = 120
/** Clients renew each two seconds, so a busy machine may stall for most of the ttl. */
const TIMING = { instanceTtlMs: 60_000, sessionTtlMs: 60_000, renewalsPerTtl: 30 }
/** These take longer than the ttl, which shows a renewal that was confirmed but had no effect. */
const HEARTBEATS_AFTER = 36

test('clients keep their instances, sessions, locks and watches when the leading node is killed', async () => {
  const plan = { ...TIMING, clients: CLIENTS, heartbeatsAfter: HEARTBEATS_AFTER }

  const { losses, moved } = await runFailover(plan, () => {})

  expect(losses).toEqual([])
  expect(moved).toBeGreaterThan(0)
})
