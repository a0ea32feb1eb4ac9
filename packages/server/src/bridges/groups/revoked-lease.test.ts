import { expect, test } from 'vitest'
import { publicationOf } from '../../catalog/groups/publication.ts'
import { setUpGroup } from '../../testing/catalog/group-harness.ts'

test('a revoke at a node whose view lacks the member holds its shards back for a ttl', async () => {
  const t = await setUpGroup({ debounceMs: 0 })
  await using harness = t.harness
  const { id: lease } = await t.catalog.leases.grant({ ttlMs: 5_000 })
  harness.engine.pauseWatches()
  const joining = t.groups.members.join({
    group: 'g',
    member: 'a',
    lease,
    weight: 1,
    capacity: 6,
    labels: {},
    state: 'active',
  })
  await t.pass(1_200)
  await joining
  // A node that starts now reads the member from a snapshot, and grants it all shards.
  await using other = await harness.another('n2')
  const group = other.catalog.groups.get('g')
  const plan = { ...t.observer.planOf(group), atMs: 0, desired: undefined }
  await harness.engine.commit(publicationOf('g', group, plan))

  const revoking = t.catalog.leases.revoke(lease)
  await t.clock.advance(0)
  harness.engine.resumeWatches()
  await revoking

  await using _coordinator = t.coordinator('n1')
  const b = await t.join('b')
  await t.pass(5_000, b)
  expect(t.loads(b)).toEqual([0])
  await t.pass(3_000, b)
  expect(t.loads(b)).toEqual([6])
})
