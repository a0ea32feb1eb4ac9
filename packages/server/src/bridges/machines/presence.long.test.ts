import { describe, expect, test } from 'vitest'
import { fleet, MINUTE_MS, setUp, setUpFleet } from './testing/set-up.ts'

describe('a new machine', () => {
  test('is only registered if presence is disabled', async () => {
    const s = await setUp({ presence: false })
    s.follow()
    await s.pass(10_000, 'h')
    await s.pass(120 * MINUTE_MS)
    expect(s.statuses('h')).toEqual(['online'])
  })
})

describe('a machine that disappears', () => {
  test('is not dead if it returns in time, even repeatedly', async () => {
    const s = await setUp()
    s.follow()
    await s.pass(MINUTE_MS, 'h')
    const before = s.revision()
    for (let time = 0; time < 5; time += 1) {
      await s.pass(9 * MINUTE_MS)
      await s.pass(MINUTE_MS, 'h')
    }
    expect(s.revision()).toBe(before)
  })

  test('is removed after the configured time, if there is one', async () => {
    const s = await setUp({ removeAfterMs: 60 * MINUTE_MS })
    s.follow()
    await s.pass(MINUTE_MS, 'h')
    await s.pass(71 * MINUTE_MS)
    expect(s.statuses('h')).toEqual(['dead'])
    await s.pass(2 * MINUTE_MS)
    expect(s.statuses('h')).toEqual([])
  })
})

describe('a registry that could not receive heartbeats', () => {
  test('declares no machine dead after a start before the slowest agent has reported', async () => {
    const s = await setUpFleet()
    s.follow()
    await s.pass(25 * MINUTE_MS)
    await s.pass(60 * MINUTE_MS, ...fleet)
    expect(s.tally(fleet)).toEqual({ online: 40 })
  })

  test('declares no machine dead while it is isolated, nor soon after', async () => {
    const s = await setUpFleet()
    s.follow()
    await s.pass(MINUTE_MS, ...fleet.slice(1))
    s.hearing.is = false
    await s.pass(60 * MINUTE_MS, ...fleet.slice(1))
    s.hearing.is = true
    await s.pass(39 * MINUTE_MS, ...fleet.slice(1))
    expect(s.tally(fleet)).toEqual({ online: 40 })
    await s.pass(2 * MINUTE_MS, ...fleet.slice(1))
    expect(s.tally(fleet)).toEqual({ online: 39, dead: 1 })
  })

  test('limits deaths if many machines disappear at once, after protection has ended', async () => {
    const s = await setUpFleet()
    const { presence } = s.follow()
    await s.pass(5 * MINUTE_MS, ...fleet)
    // The instance plane retains all of them for an hour, and then removes them.
    await s.pass(60 * MINUTE_MS)
    expect(s.plane.snapshot({ env: 'default', service: 'infra.machine' }).protected).not.toBeNull()
    await s.pass(40 * MINUTE_MS)
    expect(s.tally(fleet)).toEqual({ online: 40 })
    await s.pass(5 * MINUTE_MS)
    expect(s.tally(fleet)).toEqual({ online: 34, dead: 6 })
    expect(presence.heldBack).toBe(34)
    await s.pass(60 * MINUTE_MS)
    expect(s.tally(fleet)['dead']).toBeGreaterThan(6)
    expect(s.tally(fleet)['dead']).toBeLessThanOrEqual(12)
    await s.pass(10_000, ...fleet)
    expect(s.tally(fleet)).toEqual({ online: 40 })
    expect(presence.heldBack).toBe(0)
  })
})
