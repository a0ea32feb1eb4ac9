import { describe, expect, test } from 'vitest'
import { accessText } from '../../../testing/index.ts'
import { MachineInstances } from './machine-instances.ts'
import { drainMachine, undrainMachine } from './drain-machine.ts'
import { HOUR_MS, OUT, ref, RULES, setUp, setUpTeams } from './testing/set-up.ts'

test('a hold covers only the services that its principal may write now', async () => {
  await using s = await setUpTeams()
  expect(s.both('a')).toEqual(['up', 'up'])

  expect(await s.hold('pay')).toMatchObject({ gaps: [], counts: { changed: 1, failed: 0 } })
  expect(s.both('b')).toEqual([OUT, 'up'])
  expect(s.plane.explain(ref('b')).sentence).toContain(
    'principal "pay" drained the machine "pay-1"',
  )
  s.accessFile?.write(accessText({ ...RULES, pay: RULES.pay.slice(1) }))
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
test('a hold says what it cannot cover if the nodes have separate catalogs', async () => {
  await using s = await setUp()
  const { instances, catalog } = s.planes
  const machines = new MachineInstances({
    instances,
    catalog,
    clock: s.clock,
    nodes: { areSeparate: true },
  })

  expect(await drainMachine(machines, { name: 'pay-1', holdMs: HOUR_MS }, s.clock)).toMatchObject({
    gaps: [],
    warning: expect.stringContaining('only the node "n1" has the hold'),
  })
})

test('a hold is refused beside a node of 0.7.0, but its reason is stored', async () => {
  await using s = await setUp()
  s.plane.registerSelf({ addresses: [], version: '0.7.0' })
  s.register('a')

  expect((await s.drain({ holdMs: HOUR_MS, reason: 'kernel' })).gaps).toEqual(['hold'])
  expect(await s.machines.list.all()).toMatchObject([{ reason: 'kernel', holdUntilMs: undefined }])
})

test('the hold of an operator with all rights ends only with the right for all services', async () => {
  await using s = await setUpTeams()
  await s.drain({ holdMs: HOUR_MS })

  expect((await s.undo('pay', true)).holds).toHaveLength(1)
  expect((await s.undo('ops', true)).holds).toBeUndefined()
})

test('a user in two teams has a hold that one of these teams cannot end', async () => {
  await using s = await setUpTeams()
  await s.machinesOf('pay', 'hr').log.begin('pay-1', { holdMs: HOUR_MS })
  expect(s.both('a')).toEqual([OUT, OUT])

  expect((await s.undo('ci', true)).holds).toHaveLength(1)
  s.accessFile?.write(accessText({ hr: RULES.hr }))
  expect(s.both('b')).toEqual(['up', OUT])
})

test('without a current catalog, a hold is neither set nor ended', async () => {
  await using s = await setUp()
  await s.drain({ holdMs: HOUR_MS })
  const { machines, drainedMachines } = s.planes.catalog
  const catalog = { machines, drainedMachines, readNow: () => ({ revision: 1, staleMs: 9_000 }) }
  const { log } = new MachineInstances({ instances: s.plane, catalog, clock: s.clock })

  await expect(log.begin('pay-2', { holdMs: HOUR_MS })).rejects.toMatchObject({
    code: 'unavailable',
  })
  await expect(log.end('pay-1')).rejects.toMatchObject({ code: 'unavailable' })
  expect(s.recordCount()).toBe(1)
})

test.each([
  [
    'a right in another area',
    { pay: [...RULES.pay, { area: 'keys', prefix: '', may: 'write' }] },
    0,
  ],
  ['an exception', { ci: [...RULES.ci, { area: 'services', prefix: 'pay-x', may: 'read' }] }, 1],
  ['only the right to read', { ci: [...RULES.hr, ...RULES.ci.slice(1)] }, 1],
] as const)('with %s, the undo of all holds follows the rights', async (_, changed, left) => {
  await using s = await setUpTeams()
  s.accessFile?.write(accessText({ ...RULES, ...changed }))
  await s.hold('pay')

  await s.undo('ci', true)

  expect(s.recordCount()).toBe(left)
})

describe('the holds of one principal', () => {
  const MONTH_MS = 720 * HOUR_MS

  async function setUpHeld() {
    const s = await setUp()
    s.register('a')
    await s.drain({ holdMs: MONTH_MS, reason: 'disk' })
    s.pass(1)
    const holds = async () =>
      (await s.machines.list.all())
        .map(({ reason = '', holdUntilMs = 0 }) => {
          return `${reason} ${Math.round((holdUntilMs - s.clock.wallMs()) / HOUR_MS)}`
        })
        .toSorted()
    const undo = async (reason?: string) => {
      const answer = await undrainMachine(s.machines, { name: 'pay-1', reason }, s.clock)
      await s.machines.keeper.review()
      return answer.endedHolds?.map((hold) => hold.reason)
    }
    return { ...s, holds, undo }
  }

  test('coexist, and a repetition sets a new end for its own reason', async () => {
    await using s = await setUpHeld()
    await s.drain({ holdMs: HOUR_MS, reason: 'kernel' })
    await s.drain({ holdMs: 3 * HOUR_MS })
    expect(await s.holds()).toEqual([' 3', 'disk 720', 'kernel 1'])

    await s.drain({ holdMs: 2 * HOUR_MS, reason: 'kernel' })
    await s.drain({ holdMs: 5 * HOUR_MS, reason: 'disk' })

    expect(await s.holds()).toEqual([' 3', 'disk 5', 'kernel 2'])
  })

  test.each([
    ['disk', 'kernel'],
    ['kernel', 'disk'],
  ])('keep the instances drained after the undo of %s, until that of %s', async (first, second) => {
    await using s = await setUpHeld()
    await s.drain({ holdMs: HOUR_MS, reason: 'kernel' })
    s.register('b')

    expect(await s.undo(first)).toEqual([first])
    expect([s.statusOf('a'), s.statusOf('b'), s.register('c')]).toEqual([OUT, OUT, OUT])
    await s.drain({ holdMs: HOUR_MS, reason: second })
    expect(s.recordCount()).toBe(1)
    expect(await s.undo(second)).toEqual([second])
    expect(['a', 'b', 'c'].map((id) => s.statusOf(id))).toEqual(['up', 'up', 'up'])
  })

  test('are explained by the one that ends last', async () => {
    await using s = await setUpHeld()
    await s.drain({ holdMs: HOUR_MS, reason: 'kernel' })
    expect(s.plane.explain(ref('a')).sentence).toContain('"disk"')
    await s.drain({ holdMs: 2 * MONTH_MS, reason: 'kernel' })
    expect(s.plane.explain(ref('a')).sentence).toContain('"kernel"')
  })

  test('end by an exact reason, by an empty one, or all together', async () => {
    await using s = await setUpHeld()
    await s.drain({ holdMs: HOUR_MS })
    await s.drain({ holdMs: HOUR_MS, reason: 'kernel' })

    expect(await s.undo('Disk')).toBeUndefined()
    expect(await s.undo('')).toEqual([undefined])
    expect(await s.undo()).toEqual(['disk', 'kernel'])
  })

  test('are not changed by a drain without a hold', async () => {
    await using s = await setUpHeld()

    expect(await s.machines.log.begin('pay-1')).toBeUndefined()
    expect((await s.drain({ reason: 'kernel' })).warning).toContain('The reason was not stored')
    await s.undo('kernel')

    expect([await s.holds(), s.statusOf('a')]).toEqual([['disk 720'], OUT])
  })

  test('do not overwrite each other if they begin at the same time', async () => {
    await using s = await setUp()
    await Promise.all(['x', 'y', 'z'].map((reason) => s.drain({ holdMs: HOUR_MS, reason })))
    expect(s.recordCount()).toBe(3)
  })

  test('give their place to the next one when their time is over', async () => {
    await using s = await setUpHeld()
    s.pass(MONTH_MS)
    expect((await s.drain({ holdMs: HOUR_MS, reason: 'kernel' })).warning).toBeUndefined()
    expect([await s.holds(), s.recordCount()]).toEqual([['kernel 1'], 1])
    s.pass(HOUR_MS)
    expect([await s.undo('disk'), s.statusOf('a')]).toEqual([undefined, 'up'])
  })
})

test('the undo of a reason ends the hold of another principal only with all holds', async () => {
  await using s = await setUpTeams()
  for (const reason of ['disk', 'kernel'])
    await s.machinesOf('pay').log.begin('pay-1', { holdMs: HOUR_MS, reason })
  const end = (allHolds: boolean) =>
    s.machinesOf('ops').log.end('pay-1', { reason: 'disk', allHolds })

  expect((await end(false)).holds).toEqual([])
  const { endedHolds } = await undrainMachine(
    s.machinesOf('pay'),
    { name: 'pay-1', reason: 'kernel' },
    s.clock,
  )
  expect(endedHolds).toMatchObject([{ name: 'pay-1', principal: 'pay', reason: 'kernel' }])
  expect((await end(true)).holds).toMatchObject([{ owner: 'pay', reason: 'disk' }])
})
