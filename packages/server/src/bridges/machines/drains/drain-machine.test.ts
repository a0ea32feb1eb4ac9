import { expect, test } from 'vitest'
import { MachineInstances } from './machine-instances.ts'
import { drainMachine, undrainMachine } from './drain-machine.ts'
import { HOUR_MS, OUT, setUp, setUpTeams } from './testing/set-up.ts'

test('a hold is reported as missing without the catalog, while a plain drain is not', async () => {
  await using s = await setUp({
    catalogOf: async ({ engine, another }) => {
      engine.cutOff()
      return (await another('n2')).catalog
    },
  })
  s.register('a')

  expect(await s.drain({ holdMs: HOUR_MS })).toMatchObject({
    gaps: ['catalog', 'hold'],
    warning: expect.stringContaining('The hold was not stored'),
    counts: { changed: 1 },
  })
  expect(await s.drain({ reason: 'x' })).toMatchObject({
    gaps: ['catalog'],
    warning: expect.stringContaining('reason'),
  })
  expect(await s.drain()).not.toHaveProperty('warning')
  expect((await s.undrain()).counts.changed).toBe(1)
})

test('the answer names only holds, and the undo only the drains of others', async () => {
  await using s = await setUpTeams()
  s.both('a')
  await s.machinesOf('ci').log.begin('pay-1', { reason: 'disk' })

  const held = await s.hold('pay')
  const undone = await s.undo('pay')

  expect(held).toMatchObject({ gaps: [], holds: [{ principal: 'pay', instances: 1 }] })
  expect([held.warning, held.unconfirmed]).toEqual([undefined, undefined])
  expect(undone).toMatchObject({
    gaps: [],
    warning: 'This has also ended the drain by the principal "ci" for "disk".',
  })
  expect(await s.undo('pay')).not.toHaveProperty('warning')
})

test('the undo keeps what another hold covers, unless it ends all holds', async () => {
  await using s = await setUpTeams()
  await s.hold('ci')
  s.both('a')

  expect((await s.undo('pay')).instances).toMatchObject([{ id: 'a', outcome: 'kept' }])
  expect(s.statusOf('a')).toBe(OUT)
  expect((await s.undo('pay', true)).instances).toMatchObject([{ id: 'a', outcome: 'changed' }])
})

test('the drain includes an instance that registers before the hold is stored', async () => {
  await using s = await setUp()
  s.register('a')
  const { drains, log } = s.machines
  const begin: typeof log.begin = (...args) => {
    s.register('late')
    return log.begin(...args)
  }
  const survey = (name: string) => s.machines.survey(name)
  const machines = { drains, survey, log: { begin, end: log.end.bind(log) } }

  const { counts } = await drainMachine(machines, { name: 'pay-1', holdMs: HOUR_MS }, s.clock)

  expect(counts).toMatchObject({ changed: 2, unchanged: 0 })
})

test('an undo that cannot end the hold says so, and returns the instances', async () => {
  await using s = await setUp()
  await s.drain({ holdMs: HOUR_MS })
  s.register('a')
  const { machines, drainedMachines } = s.planes.catalog
  const catalog = { machines, drainedMachines, readNow: () => ({ revision: 1, staleMs: 9_000 }) }
  const stale = new MachineInstances({ instances: s.plane, catalog, clock: s.clock })

  expect(await undrainMachine(stale, { name: 'pay-1' }, s.clock)).toMatchObject({
    gaps: ['catalog', 'hold'],
    warning: expect.stringContaining('The hold has not ended'),
    counts: { changed: 1 },
  })
})
