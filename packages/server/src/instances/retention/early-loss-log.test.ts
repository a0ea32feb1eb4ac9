import { expect, test } from 'vitest'
import { recordingLog } from '../../testing/index.ts'
import { setUpPlane } from '../../testing/instances/plane-harness.ts'
import { WALL_MS } from '../../testing/instances/replication-harness.ts'
import type { Patch } from '../record/record.ts'

const SESSION = WALL_MS - 1_000
const DRAIN = { statusOverride: 'out_of_service' } as const

/** The instance `a` has these patches and a ttl of 9 s. The node has room for one tombstone. */
function setUp(patches: readonly Patch[], session?: number) {
  const { log, lines } = recordingLog()
  const it = setUpPlane({ log, wallStartMs: WALL_MS, limits: { tombstonesMax: 1 } })
  it.register({}, { ttlMs: 9_000 }, session)
  for (const patch of patches) it.plane.set(it.ref(), patch)
  const displace = (): void => {
    it.register({ id: 'b' })
    it.plane.set(it.ref({ id: 'b' }), DRAIN)
    it.plane.cancel(it.ref({ id: 'b' }))
    expect(it.record()).toBeUndefined()
  }
  const dropContent = (): void => {
    it.plane.core.tombstones.release(1)
    expect(it.record()?.content).toBeNull()
  }
  const losses = (): string[] =>
    lines.flatMap((line) => /^warn: forgot the (\w+).*"id":"a"/.exec(line)?.[1] ?? [])
  return { ...it, displace, dropContent, losses }
}

test.for<[Patch[], string[]]>([
  [[DRAIN], ['drain']],
  [[{ machineDrain: { machine: 'aa' } }], ['drain']],
  [
    [DRAIN, { weight: 7 }],
    ['edits', 'drain'],
  ],
  [[DRAIN, { statusOverride: null }], []],
  [[{ statusOverride: 'up' }], []],
])('after %j, the early drop of a tombstone logs the loss of %j', ([patches, expected]) => {
  const it = setUp(patches, SESSION)
  it.run(11_000)
  it.displace()
  expect(it.losses()).toEqual(expected)
})

test.for<[Patch[], string[]]>([
  [[{ weight: 7 }], ['edits']],
  [[{ metadata: { color: 'red' } }], ['edits']],
  [[{ weight: 7 }, { weight: null }], []],
  [[DRAIN], []],
])('after %j, the drop of a content logs the loss of %j', ([patches, expected]) => {
  const it = setUp(patches, SESSION)
  it.run(120_000)
  it.dropContent()
  expect(it.losses()).toEqual(expected)
})

test('logs nothing for edits that have ended anyway', () => {
  const cancelled = setUp([{ weight: 7 }], SESSION)
  cancelled.plane.cancel(cancelled.ref())
  cancelled.dropContent()
  const withoutSession = setUp([{ weight: 7 }])
  withoutSession.run(120_000)
  withoutSession.dropContent()
  expect([cancelled.losses(), withoutSession.losses()]).toEqual([[], []])
})

test('logs nothing when the tombstone of a drained instance expires', () => {
  const it = setUp([DRAIN], SESSION)
  it.run(3 * 3_600_000)
  expect([it.record(), it.losses()]).toEqual([undefined, []])
})
