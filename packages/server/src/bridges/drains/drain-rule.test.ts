import { MACHINE_SERVICE } from '@rollcall/protocol'
import { describe, expect, test } from 'vitest'
import { effectiveStatus, type FactsRequest } from '../../instances/index.ts'
import { backupOf, restoreFile } from '../../testing/catalog/backup-files.ts'
import { accessText } from '../../testing/index.ts'
import { testNodes } from '../../testing/instances/replication-harness.ts'
import { setUpPlanes, type PlanesSetUp } from '../../testing/planes-harness.ts'
import { soon } from '../../testing/soon.ts'
import { MachineInstances } from '../locations/machine-instances.ts'
import { drainMachine, undrainMachine, type DrainRequest } from './drain-machine.ts'
import { machineHash } from './machine-hash.ts'

const OUT = 'out_of_service'
const HOUR_MS = 3_600_000
const ref = (id: string, service = 'pay') => ({ env: 'default', zone: 'z1', service, id })
const at = (ip: string, hostname = '') => ({ hostname, addresses: [`http://${ip}:80`] })

async function setUp(options: PlanesSetUp = {}) {
  const t = await setUpPlanes(options)
  const machines = t.planes.machineInstances
  const agent = (id: string, addresses: string) =>
    t.plane.register({
      ref: ref(id, MACHINE_SERVICE),
      facts: { addresses: [], metadata: { addresses }, ttlMs: 24 * HOUR_MS },
    })
  agent('pay-1', '10.0.0.1')
  agent('pay-2', '10.0.0.2')
  const statusOf = (id: string, service?: string) =>
    effectiveStatus(t.plane.instance(ref(id, service)).instance.record)
  return {
    ...t,
    machines,
    agent,
    statusOf,
    register(id: string, facts: Partial<FactsRequest> = at('10.0.0.1'), service = 'pay') {
      t.plane.register({ ref: ref(id, service), facts: { addresses: [], ...facts } })
      return statusOf(id, service)
    },
    drain: (request: Partial<DrainRequest> = {}) =>
      drainMachine(machines, { name: 'pay-1', ...request }, t.clock),
    undrain: (name = 'pay-1') => undrainMachine(machines, { name }, t.clock),
    pass: (ms: number) => t.clock.bendWall(ms),
    recordCount: () => [...t.planes.catalog.drainedMachines.records.all()].length,
  }
}

describe('a drained instance that registers again', () => {
  type Row = [before: object, now: object, has: string, expected: string, drained?: string]
  test.each<Row>([
    [at('10.0.0.1'), at('10.0.0.2'), 'agent', 'up'],
    [at('10.0.0.1'), at('10.0.0.2'), 'nothing', 'up'],
    [at('10.0.0.1'), at('10.0.0.1', 'pay-2'), 'agent', 'up'],
    [at('10.0.0.1', 'pay-1'), at('10.9.9.9', 'pay-9'), 'row', 'up'],
    [at('10.0.0.1', 'pay-1'), at('10.9.9.9', 'pay-9'), 'nothing', 'up'],
    [at('10.0.0.1'), at('10.9.9.9'), 'agent', 'up'],
    [at('10.0.0.1'), at('10.9.9.9'), 'nothing', 'up', '10.0.0.1'],
    [at('10.0.0.1'), at('10.9.9.9'), 'row', OUT],
    [at('10.0.0.1', 'c1'), at('10.9.9.9', 'c2'), 'row', OUT],
    [at('10.0.0.1', 'c1'), at('10.0.0.1', 'c2'), 'agent', OUT],
    [at('10.0.0.1', 'c1'), at('10.9.9.9', 'c1'), 'agent', OUT],
    [at('10.0.0.1', 'pay-1'), at('10.9.9.9', 'pay-1.example.org'), 'agent', OUT],
    [at('10.0.0.1', 'pay-1'), at('10.9.9.9', 'pay-1'), 'new address', OUT, '10.0.0.1'],
    [at('10.0.0.1'), at('10.9.9.9'), 'new address', OUT],
    [at('10.0.0.1'), {}, 'agent', OUT],
  ])('from %j to %j, while pay-1 has %s, is %s', async (...row) => {
    const [before, now, has, expected, name = 'pay-1'] = row
    await using s = await setUp()
    s.register('a', before)
    await s.drain({ name })
    s.plane.cancel(ref('a'))
    if (has === 'row') await s.catalog.catalog.machines.register('pay-1', { ip: '10.0.0.1' })
    if (has === 'new address') s.agent('pay-1', '10.9.9.9')
    else if (has !== 'agent') s.plane.cancel(ref('pay-1', MACHINE_SERVICE))

    expect(s.register('a', now)).toBe(expected)
  })

  test('keeps its own drain on the other machine', async () => {
    await using s = await setUp()
    s.register('a')
    await s.drain()
    s.plane.set(ref('a'), { statusOverride: OUT })

    expect(s.register('a', at('10.0.0.2'))).toBe(OUT)
    expect(s.plane.explain(ref('a')).sentence).not.toContain('machine')
  })

  test('stays drained if only its address has passed to another machine', async () => {
    await using s = await setUp()
    s.register('a')
    await s.drain()
    s.plane.cancel(ref('pay-1', MACHINE_SERVICE))
    s.agent('pay-2', '10.0.0.1')

    expect(s.register('a', { ...at('10.0.0.1'), version: '2' })).toBe(OUT)
  })
})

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

  test('catches up when the agent reports a new address', async () => {
    await using s = await setUp()
    await s.drain({ holdMs: HOUR_MS })
    await s.machines.keeper.review()
    expect(s.register('a', at('10.9.9.9'))).toBe('up')

    s.agent('pay-1', '10.9.9.9')
    await s.machines.keeper.review()

    expect([s.statusOf('a'), s.register('b')]).toEqual([OUT, 'up'])
  })

  test.each([
    ['while the agent runs', OUT],
    ['before the agent has returned', OUT],
    ['unless the machine is a proxy for others', 'up'],
  ])('covers a container on the machine, %s', async (when, expected) => {
    await using s = await setUp()
    const from = (address: string) => ({ protocol: 'native', address }) as const
    const metadata = { addresses: '10.0.0.1', 'rollcall.bridges': '172.17.0.1/16' }
    const agent = (id: string, facts: object) =>
      s.plane.register({
        ref: ref(id, MACHINE_SERVICE),
        facts: { addresses: [], ...facts },
        ...from('10.0.0.1'),
      })
    agent('pay-1', { metadata })
    if (when.includes('proxy')) agent('pay-3', {})
    await s.drain({ holdMs: HOUR_MS })
    if (when.includes('returned')) s.plane.cancel(ref('pay-1', MACHINE_SERVICE))
    for (const address of ['10.0.0.1', '10.0.0.2'])
      s.plane.register({ ref: ref(address), facts: at('172.17.0.2', 'c1'), ...from(address) })

    expect([s.statusOf('10.0.0.1'), s.statusOf('10.0.0.2')]).toEqual([expected, 'up'])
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

  test('is refused beside a node of 0.7.0, but its reason is stored', async () => {
    await using s = await setUp()
    s.plane.registerSelf({ addresses: [], version: '0.7.0' })
    s.register('a')

    expect((await s.drain({ holdMs: HOUR_MS, reason: 'kernel' })).gaps).toEqual(['hold'])
    expect(await s.machines.list.all()).toMatchObject([
      { reason: 'kernel', holdUntilMs: undefined },
    ])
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

  test('is reported as missing without the catalog, while a plain drain is not', async () => {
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

  test('says what it cannot cover if the nodes have separate catalogs', async () => {
    await using s = await setUp()
    const { instances, catalog } = s.planes
    const machines = new MachineInstances({
      instances,
      catalog,
      clock: s.clock,
      nodes: { areSeparate: true },
    })

    expect(await drainMachine(machines, { name: 'pay-1', holdMs: HOUR_MS }, s.clock)).toMatchObject(
      {
        gaps: [],
        warning: expect.stringContaining('only the node "n1" has the hold'),
      },
    )
  })
})

describe('two teams', () => {
  const write = (prefix: string) => ({ area: 'services', prefix, may: 'write' }) as const
  const read = { area: 'services', prefix: '', may: 'read' } as const
  const RULES = {
    pay: [write('pay'), read],
    ci: [write('pay'), read],
    hr: [write('hr'), read],
    ops: [write('')],
  }

  async function setUpTeams() {
    const s = await setUp({ access: accessText(RULES) })
    const machinesOf = (principal: string) => {
      const { rights } = s.accessFile?.current.principals.get(principal) ?? expect.unreachable()
      return s.operationsOf({ principal, by: 'token', rights, address: undefined }).machineInstances
    }
    const request = { name: 'pay-1', onlyWritable: true }
    return {
      ...s,
      hold: (who: string) =>
        drainMachine(machinesOf(who), { ...request, holdMs: HOUR_MS }, s.clock),
      undo: (who: string, allHolds = false) =>
        undrainMachine(machinesOf(who), { ...request, allHolds }, s.clock),
      both: (id: string) => ['pay', 'hr'].map((service) => s.register(id, undefined, service)),
    }
  }

  test('a hold covers only the services that its principal may write now', async () => {
    await using s = await setUpTeams()
    expect(s.both('a')).toEqual(['up', 'up'])

    expect(await s.hold('pay')).toMatchObject({ gaps: [], counts: { changed: 1, failed: 0 } })
    expect(s.both('b')).toEqual([OUT, 'up'])
    expect(s.plane.explain(ref('b')).sentence).toContain(
      'principal "pay" drained the machine "pay-1"',
    )
    s.accessFile?.write(accessText({ ...RULES, pay: [read] }))
    expect(s.both('c')).toEqual(['up', 'up'])
  })

  test.each([
    { holder: 'pay', undoer: 'hr', left: [OUT, 'up'] },
    { holder: 'pay', undoer: 'ci', left: ['up', 'up'] },
    { holder: 'pay', undoer: 'ops', left: ['up', 'up'] },
    { holder: 'ops', undoer: 'pay', left: [OUT, OUT] },
  ])(
    'after $undoer undoes all holds, and $holder has one, $left is left',
    async ({ holder, undoer, left }) => {
      await using s = await setUpTeams()
      await s.hold(holder)
      s.both('a')

      const { holds = [] } = await s.undo(undoer, true)

      expect([[s.statusOf('a'), s.statusOf('a', 'hr')], s.both('b')]).toEqual([left, left])
      expect(holds.map(({ principal }) => principal)).toEqual(left.includes(OUT) ? [holder] : [])
    },
  )

  test("one operator's reboot leaves the hold of another, until that is over", async () => {
    await using s = await setUpTeams()
    await s.hold('pay')
    await s.hold('ci')
    s.both('a')

    await s.undo('ci')
    expect(await s.undo('ci')).toMatchObject({ holds: [{ principal: 'pay' }], counts: { kept: 1 } })
    await s.machines.keeper.review()
    expect([s.statusOf('a'), s.register('b')]).toEqual([OUT, OUT])
    s.pass(HOUR_MS)
    expect((await s.undo('ci')).warning).toContain('ended the drain by the principal "pay"')
    expect(s.statusOf('a')).toBe('up')
  })

  test('the hold of a principal that no longer exists is not listed', async () => {
    await using s = await setUpTeams()
    await s.hold('pay')
    s.accessFile?.write(accessText({ ops: RULES.ops }))

    expect(await s.machines.list.all()).toEqual([])
  })

  test('the undo of a team does not return what another hold covers', async () => {
    await using s = await setUpTeams()
    await s.hold('pay')
    s.both('a')
    s.pass(1)
    await s.hold('ops')

    expect((await s.undo('pay')).counts).toMatchObject({ changed: 0, kept: 1 })
    await s.machines.keeper.review()
    expect(s.statusOf('a')).toBe(OUT)
    await s.undo('ops')
    expect(s.statusOf('a')).toBe('up')
  })
})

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

  test('is removed when it holds and explains nothing', async () => {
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
})
