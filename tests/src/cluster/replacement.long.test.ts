/** The replacement of `npm run bench -- cluster`, with few instances. */

import { expect, test } from 'vitest'
import { runReplacement } from '../../../bench/src/replacement/run.ts'

/** A busy machine may stall the nodes, so the ttl is long, and running nodes may be taken for lost. */
const PLAN = { instances: 10_000, ttlMs: 180_000, absentMs: 0, settleMs: 0 }

test('a restarted node and a new node have all instances when they become ready', async () => {
  const { restart, replacement, harm } = await runReplacement(PLAN)

  expect([restart.lackedAtReady, replacement.lackedAtReady]).toEqual([0, 0])
  expect(harm).toMatchObject({ hidden: 0, evicted: 0, missing: 0 })
})
