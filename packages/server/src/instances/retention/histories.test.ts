import { expect, test } from 'vitest'
import { setUpPlane } from '../../testing/instances/plane-harness.ts'

/** It has room for 10 kB of histories, which is about 130 events. */
const LIMIT_BYTES = 1_000_000

function setUp() {
  const it = setUpPlane({ memoryLimitBytes: LIMIT_BYTES })
  const change = (id: string, times: number): void => {
    for (let at = 0; at < times; at += 1) it.register({ id }, { version: `${id}${at}` })
  }
  const lengths = (ids: string): number[] => Array.from(ids, (id) => it.events({ id }).length)
  return { ...it, change, lengths, histories: it.plane.core.histories }
}

test('shortens the history that has not changed for the longest time', () => {
  const it = setUp()
  it.change('a', 30)
  it.change('b', 60)
  it.change('a', 30)
  expect(it.lengths('ab')).toEqual([60, 60])

  it.change('c', 60)

  expect(it.lengths('abc')).toEqual([60, 2, 60])
  expect(it.histories.heldBytes).toBeLessThanOrEqual(0.01 * LIMIT_BYTES)
})

test('counts neither the last two events, nor the history of a dropped entry', () => {
  const it = setUp()
  it.change('a', 2)
  expect(it.histories.heldBytes).toBe(0)
  it.plane.cancel(it.ref())
  expect(it.histories.heldBytes).toBeGreaterThan(0)

  it.plane.core.tombstones.release(Infinity)

  expect(it.histories.heldBytes).toBe(0)
})

test('entries that begin with the same event at the same time share it, and no later one', () => {
  const it = setUp()
  const historyOf = (id: string) => it.entry({ id })?.history
  for (const id of ['a', 'b']) it.register({ id })
  expect(historyOf('a')).toBe(historyOf('b'))
  it.register({ id: 'c' }, { status: 'down', statusReason: 'no disk' })
  expect(historyOf('c')).toMatchObject([{ detail: expect.stringContaining('no disk') }])
  it.register({ id: 'd' })
  it.clock.advanceNow(1)
  it.register({ id: 'e' })
  expect(historyOf('e')).not.toEqual(historyOf('d'))
  it.change('a', 1)
  expect(it.lengths('ab')).toEqual([2, 1])
})

test('entries that change together share the event, and the history if they shared it before', () => {
  const it = setUp()
  const historyOf = (id: string) => it.entry({ id })?.history ?? []
  for (const id of ['a', 'b']) it.register({ id })
  it.clock.advanceNow(1)
  it.register({ id: 'c' })

  for (const id of ['a', 'b', 'c']) it.register({ id }, { version: '2' })

  expect(historyOf('b')).toBe(historyOf('a'))
  expect(historyOf('c')[1]).toBe(historyOf('a')[1])
  expect(historyOf('c')[0]).not.toEqual(historyOf('a')[0])
  expect(it.lengths('abc')).toEqual([2, 2, 2])
})
