import { MACHINE_SERVICE } from '@rollcall/protocol'
import { start } from '@rollcall/runtime'
import { expect, test, vi } from 'vitest'
import { MachineInstances } from './machine-instances.ts'
import { at, HOUR_MS, OUT, ref, setUp, setUpTeams } from './testing/set-up.ts'

test('a hold catches up when the agent reports a new address', async () => {
  await using s = await setUp()
  await s.drain({ holdMs: HOUR_MS })
  await s.machines.keeper.review()
  expect(s.register('a', at('10.9.9.9'))).toBe('up')

  s.agent('pay-1', '10.9.9.9')
  await s.machines.keeper.review()

  expect([s.statusOf('a'), s.register('b')]).toEqual([OUT, 'up'])
})

test('a hold catches up when its principal may write another service', async () => {
  await using s = await setUpTeams()
  await s.hold('pay')
  await s.machines.keeper.review()
  expect(s.both('a')).toEqual([OUT, 'up'])

  s.grant('pay', 'hr')
  await s.machines.keeper.review()

  expect(s.statusOf('a', 'hr')).toBe(OUT)
})

test('a record is removed when it holds and explains nothing', async () => {
  await using s = await setUp()
  const countAfter = async (ms: number) => {
    s.pass(ms)
    await s.machines.keeper.clean()
    return s.recordCount()
  }
  await s.drain()
  await s.drain({ name: 'pay-2', holdMs: 48 * HOUR_MS })
  expect([await countAfter(0), await countAfter(HOUR_MS)]).toEqual([2, 1])
  expect([await countAfter(46 * HOUR_MS), await countAfter(HOUR_MS)]).toEqual([1, 0])
})

test('a node with a stale catalog removes no record', async () => {
  await using s = await setUp()
  await s.drain()
  const { machines, drainedMachines } = s.planes.catalog
  const catalog = { machines, drainedMachines, readNow: () => ({ revision: 1, staleMs: 9_000 }) }
  s.pass(HOUR_MS)

  await new MachineInstances({ instances: s.plane, catalog, clock: s.clock }).keeper.clean()

  expect(s.recordCount()).toBe(1)
})

test('a record that gets a hold during the cleaning stays', async () => {
  await using s = await setUp()
  await s.drain()
  s.pass(HOUR_MS)
  const { list, log, keeper } = s.machines
  const all = list.all.bind(list)
  list.all = async () => {
    const listed = await all()
    await log.begin('pay-1', { holdMs: HOUR_MS })
    return listed
  }

  await keeper.clean()

  expect(s.register('a')).toBe(OUT)
})

test('the running keeper reviews each second, and cleans each minute', async () => {
  await using s = await setUp()
  s.plane.register({ ref: ref('a'), facts: { ...at('10.0.0.1'), ttlMs: HOUR_MS } })
  await s.machines.log.begin('pay-2')
  await using _ = start(s.machines.keeper)
  await s.machines.log.begin('pay-1', { holdMs: HOUR_MS })
  s.pass(120_000)

  await s.clock.advance(1_000)
  expect([s.statusOf('a'), s.recordCount()]).toEqual([OUT, 2])
  await s.clock.advance(60_000)
  await expect.poll(s.recordCount).toBe(1)
})

test('scans the instances only when another agent reports an address of a drained machine', async () => {
  await using s = await setUp()
  const serviceKeys = vi.spyOn(s.plane, 'serviceKeys')
  const scans = async () => {
    serviceKeys.mockClear()
    await s.machines.keeper.review()
    return serviceKeys.mock.calls.length
  }
  for (const name of ['pay-1', 'pay-2']) await s.drain({ name })
  expect(await scans()).toBe(0)
  for (const name of ['pay-1', 'pay-2']) s.plane.cancel(ref(name, MACHINE_SERVICE))
  await s.catalog.catalog.machines.register('new-8', { ip: '10.0.0.1' })
  expect(await scans()).toBe(0)

  s.agent('new-8', '10.0.0.1')
  expect([await scans(), await scans()]).toEqual([1, 0])
  s.agent('new-9', '10.0.0.2')
  expect(await scans()).toBe(1)
})
