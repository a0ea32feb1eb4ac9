import { expect, test } from 'vitest'
import { A, B, ORDERS, setUp, TTL } from './testing/set-up.ts'

const statesIn = (t: Awaited<ReturnType<typeof setUp>>) =>
  [...t.plane.snapshot({ env: 'default', service: 'orders' }).own][0]?.record.content.persistence
    ?.checks

test('a service has a copy of each check of its node, which starts until a result or its ttl', async () => {
  await using t = await setUp()
  await t.a.put('agent/check/register', { Name: 'disk', Notes: 'n', ...TTL })
  await t.a.put('agent/check/register', { Name: 'slow', TTL: '5s' })
  await t.pass(1_000)
  await t.a.register(ORDERS)
  const ofNode = { node: A, kind: 'reported', type: 'ttl' }
  expect(statesIn(t)).toMatchObject([
    { key: 'disk', status: 'passing', ofNode: { ...ofNode, name: 'disk', notes: 'n' } },
    { key: 'slow', status: 'starting', ofNode: { ...ofNode, name: 'slow' } },
  ])
  await t.pass(15_000)
  expect(statesIn(t)).toMatchObject([{ status: 'passing' }, { status: 'critical' }])
})

test('a copy has the time at which the check of the node changed', async () => {
  await using t = await setUp()
  await t.a.put('agent/check/register', { Name: 'disk', ...TTL })
  await t.pass(1_000)
  await t.a.put('agent/check/fail/disk')
  const sinceMs = t.clock.wallMs()
  await t.pass(3_000)
  await t.a.register(ORDERS)
  expect(statesIn(t)).toMatchObject([{ status: 'critical', sinceMs }])
})

test('a service has no copy of a machine that runs, nor of the checks of another node', async () => {
  await using t = await setUp()
  await t.by('all', B).put('agent/check/register', { Name: 'disk', ...TTL })
  await t.a.register(ORDERS)
  const stop = t.machine('web-1')
  await t.pass(3_000)
  expect(statesIn(t) ?? []).toEqual([])
  stop()
  await t.pass(13_000)
  expect(statesIn(t)).toMatchObject([{ key: 'serfHealth', status: 'critical' }])
})
