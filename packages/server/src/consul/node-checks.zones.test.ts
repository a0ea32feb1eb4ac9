import { assert, expect, test } from 'vitest'
import { testNodes } from '../testing/instances/replication-harness.ts'
import { checksOfNode } from './node-checks.ts'
import { NODES, ORDERS, setUp } from './testing/set-up.ts'

test('the checks of a node do not count for a service on a node of that name at another site', async () => {
  await using t = await setUp()
  await t.a.put('agent/check/register', { Name: 'disk', TTL: '1h' })
  await t.a.register(ORDERS)
  const [node] = t.plane.snapshot({ env: 'default', service: NODES }).own
  const orders = [...t.catalog.catalog.definitions.all()].find(
    ({ place }) => place.service === 'orders',
  )
  assert(node && orders)
  const sites = testNodes()
  const east = sites.start('e1', ['w1'], { zone: 'east' }).plane
  const west = sites.start('w1', [], { zone: 'west' }).plane
  sites.run(100_000)

  const key = { env: 'default', zone: 'west', service: NODES, id: node.id }
  west.persistent.write(key, { facts: node.record.content, isNew: true, isPatched: false })
  sites.run(1_000)

  expect([...east.snapshot(key).instances]).toHaveLength(1)
  expect(checksOfNode(west, orders)).toMatchObject([{ key: 'disk' }])
  expect(checksOfNode(east, orders)).toEqual([])
})
