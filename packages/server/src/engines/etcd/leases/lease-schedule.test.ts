import { status as STATUS } from '@grpc/grpc-js'
import { start } from '@rollcall/runtime'
import { until } from '@rollcall/runtime/testing'
import { expect, onTestFinished, test } from 'vitest'
import { encodeGeneration } from '../generation.ts'
import { setUpLeaseParts, TTL_MS } from './testing/lease-parts.ts'

const COMPACTED = {
  code: STATUS.OUT_OF_RANGE,
  details: 'etcdserver: mvcc: required revision has been compacted',
}

async function setUp() {
  const harness = await setUpLeaseParts()
  const { keyspace, schedule, write, run } = harness
  return {
    ...harness,
    follow: () => {
      const running = start(schedule)
      onTestFinished(async () => running[Symbol.asyncDispose]())
    },
    deleteRecord: (id: number) => write({ request_delete_range: { key: keyspace.lease(1, id) } }),
    ids: () => [...schedule.leases.keys()],
    /** Advances the clock by `stepMs` before each look at the schedule. */
    untilScheduled: (id: number, stepMs = 0) =>
      until(
        `lease ${id} is scheduled`,
        async () => {
          await run(stepMs)
          return schedule.leases.get(id)
        },
        { everyMs: 1 },
      ),
  }
}

test('a lease from before the start is due at once, and a new lease after half of its ttl', async () => {
  const { clock, follow, putRecord, untilScheduled } = await setUp()
  putRecord(1)
  follow()
  expect((await untilScheduled(1)).checkAtMs).toBeLessThanOrEqual(clock.monotonicMs())

  await clock.advance(1_000)
  putRecord(2)

  expect(await untilScheduled(2)).toMatchObject({ ttlMs: TTL_MS, checkAtMs: 1_000 + TTL_MS / 2 })
})

test('forgets an ended lease, and keeps the time of a check when the phase changes', async () => {
  const { schedule, follow, putRecord, deleteRecord, ids, untilScheduled } = await setUp()
  putRecord(1)
  putRecord(2)
  follow()
  await untilScheduled(2)
  schedule.noteRenewal(1, 700)
  // Confirmations can arrive in another order than their renewals were sent.
  schedule.noteRenewal(1, 300)

  putRecord(1, { phase: 'expiring' })
  deleteRecord(2)
  putRecord(3)
  await untilScheduled(3)

  expect(ids()).toEqual([1, 3])
  expect(schedule.leases.get(1)?.checkAtMs).toBe(700 + TTL_MS)
})

test('after a restore, has the leases of the new content only', async () => {
  const { keyspace, reader, write, follow, putRecord, ids, untilScheduled } = await setUp()
  follow()
  putRecord(1)
  await untilScheduled(1)

  putRecord(2, { generation: 2 })
  const value = encodeGeneration({ number: 2, base: 1_000 })
  write({ request_put: { key: keyspace.generation, value } })
  await reader.newest()

  expect((await untilScheduled(2, 100)).place.generation.number).toBe(2)
  expect(ids()).toEqual([2])
})

test('reads all records again if etcd has compacted the changes that the watch has missed', async () => {
  const { etcd, follow, putRecord, deleteRecord, ids, untilScheduled } = await setUp()
  etcd.script = ({ method }) => (method === 'Watch' ? COMPACTED : undefined)
  putRecord(1)
  follow()
  await untilScheduled(1)

  deleteRecord(1)
  putRecord(2)
  await untilScheduled(2, 100)

  expect(ids()).toEqual([2])
})
