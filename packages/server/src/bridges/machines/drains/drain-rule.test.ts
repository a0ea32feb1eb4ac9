import { MACHINE_SERVICE } from '@rollcall/protocol'
import { describe, expect, test } from 'vitest'
import { effectiveStatus } from '../../../instances/index.ts'
import { backupOf, restoreFile } from '../../../testing/catalog/backup-files.ts'
import { testNodes } from '../../../testing/instances/replication-harness.ts'
import { soon } from '../../../testing/soon.ts'
import { MachineInstances } from './machine-instances.ts'
import { at, HOUR_MS, OUT, ref, setUp } from './testing/set-up.ts'

describe('a hold', () => {
  test('drains what registers on the machine, in the same change, until the undo', async () => {
    await using s = await setUp()
    const answer = await s.drain({ holdMs: HOUR_MS, reason: 'kernel' })
    const { revision } = s.plane

    expect(s.register('a')).toBe(OUT)
    expect(s.plane.revision).toBe(revision + 1)
    expect(answer.holds).toMatchObject([{ name: 'pay-1', reason: 'kernel' }])
    expect(s.plane.explain(ref('a')).history.map(({ event }) => event)).toContain('override_set')
    expect([s.register('b', at('10.0.0.2')), s.register('c', at('10.9.9.9', 'PAY-1'))]).toEqual([
      'up',
      OUT,
    ])
    expect(s.agent('pay-1', '10.0.0.1,10.0.0.7').instance.record.override).toBeNull()
    expect((await s.undrain()).holds).toBeUndefined()
    expect([s.statusOf('a'), s.register('d')]).toEqual(['up', 'up'])
  })

  test('ends in time, and its instances wait for the undo', async () => {
    await using s = await setUp()
    await s.drain({ holdMs: HOUR_MS, reason: 'kernel' })
    await s.drain()
    s.pass(HOUR_MS - 1)
    expect(s.register('a')).toBe(OUT)
    s.pass(1)
    await s.machines.keeper.review()
    await s.machines.keeper.clean()

    expect([s.statusOf('a'), s.register('b')]).toEqual([OUT, 'up'])
    expect(await s.machines.list.all()).toMatchObject([
      { name: 'pay-1', reason: 'kernel', instances: 1, holdUntilMs: undefined },
    ])
  })

  test('lets an operator return one process, also through its maintenance', async () => {
    await using s = await setUp()
    await s.drain({ holdMs: HOUR_MS })
    s.register('a')
    s.plane.set(ref('a'), { statusOverride: null })
    for (const statusOverride of [OUT, null] as const)
      s.plane.set(ref('a'), { statusOverride, protocol: 'eureka' })
    await s.machines.keeper.review()
    expect(s.register('a', { ...at('10.0.0.1'), version: '2' })).toBe('up')

    s.plane.cancel(ref('a'))
    s.pass(1_000)
    expect(s.register('a')).toBe(OUT)
  })

  test('knows the addresses of a machine that is shut down, until another machine has them', async () => {
    await using s = await setUp()
    await s.drain({ holdMs: HOUR_MS })
    s.plane.cancel(ref('pay-1', MACHINE_SERVICE))
    expect(s.register('a')).toBe(OUT)
    await s.drain({ holdMs: 2 * HOUR_MS })
    expect(s.register('b')).toBe(OUT)

    s.agent('pay-3', '10.0.0.1')
    expect(s.register('c')).toBe('up')
  })

  test('covers a container only if it names the machine, which may be a relay for others', async () => {
    await using s = await setUp()
    const from = { protocol: 'native', address: '10.0.0.1' } as const
    const metadata = { addresses: '10.0.0.1', 'rollcall.bridges': '172.17.0.1/16' }
    s.plane.register({ ref: ref('pay-1', MACHINE_SERVICE), facts: { addresses: [], metadata } })
    await s.drain({ holdMs: HOUR_MS })
    const named = { ...at('172.17.0.2', 'c1'), metadata: { 'rollcall.machine': 'pay-1' } }
    s.plane.register({ ref: ref('named'), facts: named, ...from })
    s.plane.register({ ref: ref('unnamed'), facts: at('172.17.0.3', 'c2'), ...from })

    expect([s.statusOf('named'), s.statusOf('unnamed')]).toEqual([OUT, 'up'])
    expect((await s.drain()).counts.uncertain).toBe(1)
    expect(s.statusOf('unnamed')).toBe('up')
  })

  test.each([{ status: 'starting' }, { addresses: ['http://10.0.0.1:81'] }] as const)(
    'drains a returned instance again if it registers with %j',
    async (facts) => {
      await using s = await setUp()
      await s.drain({ holdMs: HOUR_MS })
      s.register('a')
      s.plane.set(ref('a'), { statusOverride: null })

      expect(s.register('a', { ...at('10.0.0.1'), ...facts })).toBe(OUT)
    },
  )

  test('ends with the address that began it, although the machine has a new one', async () => {
    await using s = await setUp()
    await s.drain({ name: '10.0.0.1', holdMs: HOUR_MS })
    s.agent('pay-1', '10.9.9.9')
    s.register('a', at('10.9.9.9'))

    await s.undrain('10.0.0.1')
    await s.machines.keeper.review()

    expect([s.statusOf('a'), s.recordCount()]).toEqual(['up', 0])
  })

  test("is not applied to a peer's instances before the node has read the catalog", async () => {
    await using s = await setUp()
    await s.drain({ holdMs: HOUR_MS })
    const nodes = testNodes()
    const [holder, plain] = [nodes.start('n1', ['n2']).plane, nodes.start('n2', ['n1']).plane]
    const { machines, drainedMachines } = s.planes.catalog
    const catalog = { machines, drainedMachines, readNow: () => undefined }
    const starting = new MachineInstances({ instances: holder, catalog, clock: s.clock })
    nodes.run(5_000)

    holder.register({ ref: ref('own'), facts: at('10.0.0.1') })
    plain.register({ ref: ref('a'), facts: at('10.0.0.1') })
    nodes.run(500)
    await starting.keeper.review()

    const statusOf = (id: string) => effectiveStatus(holder.instance(ref(id)).instance.record)
    expect([statusOf('own'), statusOf('a')]).toEqual([OUT, 'up'])
  })

  test('is applied to the registrations of a node that lacks it, and reverted by one that learns of the undo', async () => {
    await using s = await setUp()
    const nodes = testNodes()
    const [holder, plain] = [nodes.start('n1', ['n2']).plane, nodes.start('n2', ['n1']).plane]
    const { clock } = holder.core.options
    const stale = new MachineInstances({ instances: holder, catalog: s.planes.catalog, clock })
    nodes.run(5_000)
    await stale.log.begin('pay-1', { holdMs: HOUR_MS })
    const seen: string[] = []
    holder.subscribeAll(() => {
      for (const { record } of holder.snapshot(ref('')).instances)
        seen.push(effectiveStatus(record))
    })
    const statusAtPeer = () => {
      nodes.run(500)
      return effectiveStatus(plain.instance(ref('a')).instance.record)
    }

    plain.register({ ref: ref('a'), facts: at('10.0.0.1', 'pay-1') })
    expect([statusAtPeer(), seen.includes('up')]).toEqual([OUT, false])

    await stale.log.end('pay-1')
    await stale.keeper.review()
    expect(statusAtPeer()).toBe('up')
  })

  test('is neither ended nor brought back by a restore', async () => {
    await using s = await setUp()
    const { engine } = s.catalog
    await s.drain({ name: 'pay-2', holdMs: HOUR_MS })
    const file = await backupOf(engine)
    await s.undrain('pay-2')
    await s.drain({ holdMs: HOUR_MS })

    const { replaced } = await restoreFile(engine, file)
    await soon('the view has the restored content', () => {
      void s.catalog.clock.advance(100)
      return s.planes.catalog.status().viewRevision >= (replaced?.revision ?? Infinity)
    })

    expect(file.toString()).not.toContain('w/pay-2')
    expect([s.register('a'), s.register('b', at('10.0.0.2'))]).toEqual([OUT, 'up'])
  })
})

test('a hold leaves the services of the registry alone, and writes each drain once', async () => {
  await using s = await setUp()
  await s.drain({ holdMs: HOUR_MS })
  s.register('a')
  const stampOf = () => s.plane.instance(ref('a')).instance.record.override?.over
  const stamp = stampOf()

  s.register('a', { ...at('10.0.0.1'), version: '2' })

  expect(stampOf()).toBe(stamp)
  expect(s.register('pay-1', at('10.0.0.1', 'pay-1'), MACHINE_SERVICE)).toBe('up')
})

test('an instance that moves between two held machines gets the drain of the second', async () => {
  await using s = await setUp()
  for (const name of ['pay-1', 'pay-2']) await s.drain({ name, holdMs: HOUR_MS })
  s.register('a')
  s.register('a', at('10.0.0.2'))

  await s.undrain()

  expect(s.plane.explain(ref('a')).sentence).toContain('drained the machine "pay-2"')
})

test('a status without a drain of the machine exempts no instance from a later hold', async () => {
  await using s = await setUp()
  s.register('a', at('10.9.9.9'))
  await s.drain({ holdMs: HOUR_MS })
  s.plane.set(ref('a'), { statusOverride: 'up' })

  s.agent('pay-1', '10.9.9.9')
  await s.machines.keeper.review()

  expect(s.statusOf('a')).toBe(OUT)
})

test('a new process at the same address has left a machine that lost this address', async () => {
  await using s = await setUp()
  s.register('a')
  await s.drain()
  s.plane.cancel(ref('pay-1', MACHINE_SERVICE))
  s.agent('pay-2', '10.0.0.1')
  s.plane.cancel(ref('a'))

  expect(s.register('a')).toBe('up')
})
