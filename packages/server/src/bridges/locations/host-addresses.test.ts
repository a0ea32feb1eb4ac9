import { FakeClock } from '@rollcall/runtime/testing'
import { expect, test } from 'vitest'
import { recordingLog } from '../../testing/observers/recording-log.ts'
import {
  HostAddresses,
  KEEP_MAX_MS,
  KEEP_MIN_MS,
  LOOKUPS_MAX,
  STALE_MAX_MS,
  type HostAddressLookup,
} from './host-addresses.ts'

function setUp() {
  const clock = new FakeClock()
  const { log, lines } = recordingLog()
  const open: ((result: HostAddressLookup | Promise<never>) => void)[] = []
  const resolve = () => new Promise<HostAddressLookup>((end) => open.push(end))
  const addresses = new HostAddresses({ resolve, clock, log })
  const read = () => addresses.of('db.example.org', 4)
  /** Starts a lookup, and ends it. */
  const answer = async (result: HostAddressLookup | Error) => {
    read()
    expect(open).toHaveLength(1)
    open.pop()?.(result instanceof Error ? Promise.reject(result) : result)
    await clock.advance(0)
  }
  return { clock, lines, open, addresses, read, answer }
}

test.each([
  [0, KEEP_MIN_MS],
  [60_000, 60_000],
  [86_400_000, KEEP_MAX_MS],
])('keeps addresses with a ttl of %d ms for %d ms', async (ttlMs, keepMs) => {
  const { clock, read, answer } = setUp()
  await answer({ addresses: ['10.0.0.1'], ttlMs })
  await clock.advance(keepMs - 1)
  expect(read()).toEqual({ addresses: ['10.0.0.1'], updated: undefined })
  await clock.advance(1)
  expect(read()).toEqual({ addresses: ['10.0.0.1'], updated: expect.any(Promise) })
  await answer({ addresses: undefined, ttlMs })
  expect(read()).toEqual({ addresses: undefined, updated: undefined })
})

test('keeps the last addresses for an hour while the resolver fails, without making callers wait', async () => {
  const { clock, lines, read, answer } = setUp()
  await answer({ addresses: ['10.0.0.1'], ttlMs: 0 })
  await clock.advance(KEEP_MIN_MS)
  await answer(new Error('timeout'))
  expect(lines).toEqual([expect.stringMatching(/failed to resolve.*db\.example\.org.*timeout/)])
  await clock.advance(KEEP_MIN_MS)
  expect(read()).toEqual({ addresses: ['10.0.0.1'], updated: undefined })
  await answer(new Error('timeout'))
  await clock.advance(STALE_MAX_MS)
  expect(read().addresses).toBeUndefined()
  await answer({ addresses: ['10.0.0.2'], ttlMs: 0 })
  expect(read().addresses).toEqual(['10.0.0.2'])
})

test('limits the open lookups', async () => {
  const { clock, open, addresses, read } = setUp()
  for (let n = 0; n < LOOKUPS_MAX; n += 1) addresses.of(`h${n}.example.org`, 4)
  expect([read().updated, open.length]).toEqual([undefined, LOOKUPS_MAX])
  open.pop()?.({ addresses: [], ttlMs: 0 })
  await clock.advance(0)
  expect(read().updated).toBeDefined()
})
