import { expect, test, vi } from 'vitest'
import { start } from '@rollcall/runtime'
import { recount, setUpPlane, type PlaneHarness } from '../../testing/index.ts'
import { SLICE_MS, STEP_ENTRIES, TICK_MS } from '../constants.ts'

const TTL_MS = 90_000

/** `dead` instances lapse in the next sweep, in which each step takes a whole slice. */
function setUp(dead: number, alive: number): PlaneHarness & { readonly dead: readonly string[] } {
  const it = setUpPlane()
  const ids = it.registerMany(dead + alive)
  it.keepAlive(ids, 2 * TTL_MS + 30_000)
  it.keepAlive(ids.splice(dead), TTL_MS - 30_000)
  it.clock.advanceNow(1_000)
  const monotonicMs = it.clock.monotonicMs.bind(it.clock)
  let workedMs = 0
  vi.spyOn(it.clock, 'monotonicMs').mockImplementation(() => monotonicMs() + (workedMs += SLICE_MS))
  return { ...it, dead: ids }
}

/** Runs turns of the event loop, and returns the largest number of visible changes in one. */
function turns({ plane }: PlaneHarness, isOver: () => boolean): number {
  let most = 0
  for (let left = 200; left > 0 && !isOver(); left -= 1) {
    const before = plane.stats().revision
    plane.tick()
    most = Math.max(most, plane.stats().revision - before)
  }
  return most
}

test.for([
  { dead: 300, alive: 2_700, shown: 2_700, held: 0 },
  { dead: 1_000, alive: 2_000, shown: 2_550, held: 550 },
  { dead: 2_000, alive: 1_000, shown: 3_000, held: 2_000 },
])('judges a loss of $dead as a whole, and applies it in steps', ({ dead, alive, shown, held }) => {
  const it = setUp(dead, alive)
  expect(turns(it, () => false)).toBe(STEP_ENTRIES)
  const { counted, kept } = recount(it.plane)
  expect(counted).toMatchObject({ shown, held })
  expect(kept).toEqual(counted)
})

test.for(['allow', 'forbid'] as const)(
  'keeps instances that renew between two steps: %s',
  (action) => {
    const it = setUp(300, 2_700)
    it.plane.protect({ env: 'default', service: 'web' }, action)
    turns(it, () => it.plane.stats().shown < 3_000)
    const late = it.dead.filter((id) => it.shown({ id }))
    expect(late.length).toBeGreaterThan(200)
    for (const id of late) it.renew({ id })
    expect(turns(it, () => false)).toBe(0)
    expect(it.plane.stats()).toMatchObject({ shown: 2_700 + late.length, held: 0 })
  },
)

test('removals between two steps count for the quota of protection', () => {
  const it = setUp(1_000, 2_000)
  turns(it, () => it.plane.stats().shown < 3_000)
  it.plane.protect({ env: 'default', service: 'web' }, 'allow')
  turns(it, () => false)
  expect(it.plane.stats()).toMatchObject({ shown: 2_550, held: 550 })
})

test('continues a sweep without waiting for the next tick', async () => {
  const it = setUp(300, 2_700)
  it.plane.tick()
  await using _ = start(it.plane)
  await it.clock.advance(TICK_MS + 1)
  expect(it.plane.stats().shown).toBe(2_700)
})
