import { expect, test } from 'vitest'
import { setUpPlane } from '../testing/index.ts'
import { keyOfId, liveRecord, neighboursOf } from '../testing/instances/replication-harness.ts'
import { receive } from './replication/receive.ts'
import type { HomeStanding } from './table/entry.ts'

/** A node that has `web/a`, whose home `n2` has this standing. */
function setUp(standing: Exclude<HomeStanding, 'own'> = 'trusted') {
  const harness = setUpPlane()
  const { core } = harness.plane
  const neighbours = neighboursOf(harness.plane)
  neighbours.standings.set('n2', standing)
  const urgent: string[] = []
  neighbours.prioritize = ({ id }) => void urgent.push(id)
  const options = { isNewChange: true, isBooting: false, handOver() {} }
  receive(core, { key: keyOfId('a'), record: liveRecord() }, options)
  return { ...harness, core, entry: harness.entry() ?? expect.unreachable(), neighbours, urgent }
}

test.for([
  { standing: 'trusted', urgent: ['a'] },
  { standing: 'doubted', urgent: ['a'] },
  { standing: 'lost', urgent: [] },
] as const)('a change of home is urgent unless the former home is lost: %j', (row) => {
  const { core, entry, urgent } = setUp(row.standing)
  core.adopt(entry)
  expect(urgent).toEqual(row.urgent)
  core.adopt(entry)
  expect(urgent).toEqual(row.urgent)
})

test('a write that keeps the home, or ends the instance, is not urgent', () => {
  const it = setUp()
  it.register({ id: 'new' })
  it.plane.set(it.ref(), { weight: 7 })
  it.plane.set(it.ref(), { statusOverride: 'out_of_service' })
  it.plane.cancel(it.ref())
  expect(it.neighbours.told.map(({ lifeOnly }) => lifeOnly)).toEqual([false, false, false, true])
  expect(it.urgent).toEqual([])
})

test('peers are not told of a local write', () => {
  const { core, entry, neighbours } = setUp()
  core.write(entry, { local: true })
  expect(neighbours.told).toEqual([])
})
