import { describe, expect, test } from 'vitest'
import { accessText } from '../../../testing/index.ts'
import { machineHash } from './machine-hash.ts'
import { at, HOUR_MS, OUT, ref, RULES, setUp, setUpTeams } from './testing/set-up.ts'

describe('the record of a drain', () => {
  test('keeps the start and the reason through a maintenance', async () => {
    await using s = await setUp()
    s.register('a')
    const sinceMs = s.clock.wallMs()
    await s.drain({ reason: 'kernel' })
    s.pass(HOUR_MS)
    await s.drain()
    s.plane.set(ref('a'), { statusOverride: OUT, protocol: 'eureka' })
    await s.machines.keeper.clean()

    expect(await s.machines.list.all()).toMatchObject([
      { name: 'pay-1', sinceMs, reason: 'kernel' },
    ])
    expect(s.plane.explain(ref('a')).sentence).toMatch(
      /"pay-1" at .* for "kernel"; and .* with eureka/,
    )
  })

  test('is not needed to list the drain of an earlier release', async () => {
    await using s = await setUp()
    s.register('a')
    await s.machines.drains.drain(ref('a'), machineHash('pay-1'), { principal: 'ann' })

    expect(await s.machines.list.all()).toMatchObject([
      { name: 'pay-1', principal: 'ann', instances: 1 },
    ])
  })
})

test('the list has a line for each machine and principal, by name and time', async () => {
  await using s = await setUpTeams()
  await s.machinesOf('ops').log.begin('pay-2', { holdMs: HOUR_MS })
  for (const principal of ['pay', 'hr']) {
    await s.hold(principal)
    s.pass(1)
  }
  s.both('a')
  s.register('b')

  expect(await s.machines.list.all()).toMatchObject([
    { name: 'pay-1', principal: 'pay', instances: 2 },
    { name: 'pay-1', principal: 'hr', instances: 1 },
    { name: 'pay-2', principal: 'ops', instances: 0 },
  ])
})

test('a team sees only the drains of the machines and instances that it may read', async () => {
  await using s = await setUpTeams()
  for (const name of ['pay-1', 'pay-2']) await s.drain({ name, holdMs: HOUR_MS })
  s.both('a')
  s.register('b', at('10.0.0.2'), 'hr')
  const namesFor = async (principal: string) =>
    (await s.machinesOf(principal).list.all()).map(({ name, instances }) => `${name} ${instances}`)
  expect(await namesFor('pay')).toEqual(['pay-1 2', 'pay-2 1'])

  s.accessFile?.write(accessText({ pay: RULES.pay.slice(0, 1) }))

  expect(await namesFor('pay')).toEqual(['pay-1 1'])
})

test('the list is sorted by name, whatever the order of the drains', async () => {
  await using s = await setUp()
  for (const name of ['pay-2', 'pay-3', 'pay-1'])
    await s.machines.log.begin(name, { holdMs: 1_000 })
  s.register('a', at('10.0.0.2'))

  const names = (await s.machines.list.all()).map(({ name }) => name)

  expect(names).toEqual(['pay-1', 'pay-2', 'pay-3'])
})

test('a drain without a record names no principal that has only drained the instance', async () => {
  await using s = await setUp()
  s.register('a')
  await s.machines.drains.drain(ref('a'), machineHash('pay-1'), { principal: 'ann' })
  s.plane.set(ref('a'), { statusOverride: OUT }, { principal: 'bob' })

  expect(await s.machines.list.all()).toMatchObject([{ name: 'pay-1', principal: undefined }])
})

test("an instance counts for the hold that covers it, and not for another team's", async () => {
  await using s = await setUpTeams()
  await s.machinesOf('ci').log.begin('pay-1', { reason: 'disk' })
  await s.hold('hr')
  await s.hold('pay')
  s.register('a')

  const counts = (await s.machines.list.all()).map((one) => `${one.principal} ${one.instances}`)

  expect(counts.sort()).toEqual(['hr 0', 'pay 1'])
})
