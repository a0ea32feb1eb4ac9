import { expect, test } from 'vitest'
import { setUpPlane } from '../../testing/index.ts'
import { neighboursOf } from '../../testing/instances/replication-harness.ts'

const WEB = { env: 'default', service: 'web' }

function setUpStarting() {
  const it = setUpPlane()
  it.plane.core.completeness.startOver(it.plane.core.time.nowMs())
  return it
}

test('a node is incomplete for 90 s, or until it has the instances of a peer', () => {
  const it = setUpStarting()
  it.run(89_000)
  expect(it.plane.gap).toBe('starting')
  it.run(1_000)
  expect(it.plane.gap).toBeUndefined()
  const synced = setUpStarting()
  synced.plane.core.completeness.complete()
  expect(synced.plane.gap).toBeUndefined()
})

test('a node is incomplete while it is cut off', () => {
  const it = setUpPlane()
  const neighbours = neighboursOf(it.plane)
  neighbours.isolation = { isCutOff: true, isHolding: true, missesMember: true }
  expect(it.plane.gap).toBe('isolated')
  expect(it.plane.explain(WEB).sentence).toMatch(/fewer than half of the members and may not/)
})

test('explains that an unknown instance may not have arrived yet', () => {
  const it = setUpStarting()
  it.run(4_000)
  expect(it.plane.explain(WEB)).toMatchObject({
    verdict: 'never_registered',
    sentence: expect.stringContaining('started 4 s ago and may not have received it yet'),
  })
  it.register()
  expect(it.plane.explain(WEB).verdict).toBe('visible')
})
