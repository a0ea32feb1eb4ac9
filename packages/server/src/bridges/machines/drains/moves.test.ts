import { MACHINE_SERVICE, WAITING_SERVICE } from '@rollcall/protocol'
import { describe, expect, test } from 'vitest'
import { setUpSite, type Program } from '../testing/site.ts'
import { at, OUT, ref, setUp } from './testing/set-up.ts'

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

describe('when the agent of another machine reports an address of a drained one', () => {
  const [OLD, FLOATING, FREE] = ['10.0.0.1', '10.0.0.100', '10.0.0.9']
  const HOLD = { holdMs: 3_600_000 }
  const setUpTwo = () => setUpSite({ a: { ips: [OLD, FLOATING] }, b: { ips: [FREE] } })

  test.for<[string, Program, isNewcomer: boolean, ips: string[], getsTraffic: boolean]>([
    ['an old instance at its first address', { host: OLD }, false, [OLD], false],
    ['the same beside an IPv6 address', { host: OLD }, false, ['fd00::9', OLD], false],
    ['an old instance at a secondary address', { host: FLOATING }, false, [FREE, FLOATING], true],
    [
      'the same with the old name',
      { host: FLOATING, hostname: 'a' },
      false,
      [FREE, FLOATING],
      false,
    ],
    ['an instance at an address that has stayed', { host: OLD }, false, [FREE, FLOATING], false],
    ['a newcomer with the id of an old instance', { host: OLD }, true, [OLD], true],
    ['the same with the new name', { host: OLD, hostname: 'new-9' }, true, [OLD], true],
    ['the same with the old name', { host: OLD, hostname: 'a' }, true, [OLD], false],
  ])('%s', async ([, sent, isNewcomer, ips, expected]) => {
    for (const request of [{}, HOLD]) {
      await using s = await setUpTwo()
      s.register({ host: sent.host, ...(!isNewcomer && sent) })
      await s.drain('a', request)
      s.stopAgent('a')
      s.stopAgent('b')
      if (isNewcomer) {
        s.cancel()
        s.clock.bendWall(1_000)
        s.register(sent)
      }
      await s.review()
      expect(s.getsTraffic()).toBe(false)

      s.startAgent('new-9', { ips })
      await s.review()

      expect([request, s.getsTraffic()]).toEqual([request, expected])
    }
  })

  test('an instance without a record of its drain stays drained', async () => {
    await using s = await setUpTwo()
    s.register({ host: FLOATING })
    await s.drain('a')
    await s.machines.log.end('a')
    s.stopAgent('a')
    s.startAgent('b', { ips: [FREE, FLOATING] })

    s.register({ host: FLOATING, from: FREE })

    expect(s.getsTraffic()).toBe(false)
  })

  test('an address that the held machine got later is given up too', async () => {
    await using s = await setUpTwo()
    await s.drain('a', HOLD)
    s.startAgent('a', { ips: ['10.0.0.7'] })
    s.register({ host: '10.0.0.7' })
    await s.review()
    expect(s.getsTraffic()).toBe(false)

    s.stopAgent('a')
    s.startAgent('new-9', { ips: ['10.0.0.7'] })
    await s.review()

    expect(s.getsTraffic()).toBe(true)
  })

  test('an address that both report ends no drain', async () => {
    await using s = await setUpTwo()
    s.register({ host: FLOATING })
    await s.drain('a')

    s.startAgent('b', { ips: [FREE, FLOATING] })
    await s.review()

    expect(s.getsTraffic()).toBe(false)
  })

  test('the hold of that machine applies instead', async () => {
    await using s = await setUpTwo()
    s.register({ host: FLOATING })
    for (const name of ['a', 'b']) await s.drain(name, HOLD)

    s.stopAgent('a')
    s.startAgent('b', { ips: [FREE, FLOATING] })
    await s.review()
    await s.undrain('a')
    await s.review()

    expect(s.getsTraffic()).toBe(false)
  })

  test('a machine that was drained by an address keeps its drain when it loses that address', async () => {
    await using s = await setUpTwo()
    s.register({ host: FLOATING })
    await s.drain(OLD)

    s.startAgent('a', { ips: ['10.0.0.7', FLOATING] })
    s.startAgent('b', { ips: [OLD] })
    await s.review()

    expect(s.getsTraffic()).toBe(false)
  })
})

describe('on a site with two machines', () => {
  const [A, B] = [{ ips: ['10.0.0.1', 'fd00::1'] }, { ips: ['10.0.0.2', 'fd00::2'] }]
  const HOLD = { holdMs: 3_600_000, reason: 'disk' }

  test.each([
    ['returns if it has floated, although Linux lists it first', ['fd00::2'], true],
    ['stays drained if it is the only one of a new machine', [], false],
  ])('an instance at an IPv6 address %s', async (_, fixed, getsTraffic) => {
    await using t = await setUpSite({ a: { ips: ['10.0.0.1', 'fd00::100', 'fd00::1'] }, b: B })
    t.register({ host: '[fd00::100]', isPersistent: true })
    await t.drain('a')
    t.startAgent('a', A)
    t.startAgent('b', { ips: ['10.0.0.2', 'fd00::100', ...fixed] })
    await t.review()
    expect(t.getsTraffic()).toBe(getsTraffic)
  })

  test.for([
    ['a held machine stays held', HOLD, false, 0],
    ['the instances of another machine are uncertain', undefined, true, 1],
  ] as const)('while a clone has the hostname, %s', async ([, hold, getsTraffic, uncertain]) => {
    await using t = await setUpSite({ a: A })
    if (hold) await t.drain('a', hold)
    t.startAgent('a', B)
    const ref = { env: 'default', service: WAITING_SERVICE, id: 'a:x' }
    const metadata = { machine: 'a', addresses: A.ips.join() }
    t.plane.register({ ref, facts: { addresses: [], metadata, ttlMs: 30_000 } })
    t.register({ host: '10.0.0.1' })
    expect(t.getsTraffic()).toBe(getsTraffic)
    expect((await t.drain('a')).counts.uncertain).toBe(uncertain)
    t.plane.cancel(ref)
    expect((await t.drain('a')).counts.uncertain).toBe(0)
  })

  test.for([HOLD, undefined])('the new name ends the drain %o of the old name', async (hold) => {
    await using t = await setUpSite({ a: A })
    t.register({ host: 'a' })
    await t.drain('a', hold)
    t.stopAgent('a')
    t.startAgent('a.example.org', A)
    await t.review()
    expect(t.getsTraffic()).toBe(false)

    expect((await t.undrain('a.example.org')).counts.changed).toBe(1)
    expect(t.getsTraffic()).toBe(true)
  })

  test('the old name does not end the hold of the new name', async () => {
    await using t = await setUpSite({ a: A })
    t.register({ host: 'a' })
    await t.drain('a', HOLD)
    t.stopAgent('a')
    t.startAgent('a.example.org', A)
    await t.drain('a.example.org', { ...HOLD, reason: 'other' })

    expect((await t.undrain('a', { reason: 'disk' })).counts).toMatchObject({ kept: 1 })
    expect(t.getsTraffic()).toBe(false)
    await t.undrain('a.example.org')
    expect(t.getsTraffic()).toBe(true)
  })

  test('the new name does not end a hold from before a change of address', async () => {
    await using t = await setUpSite({ a: A })
    t.register({ host: 'a' })
    await t.drain('a', HOLD)
    t.startAgent('a', B)
    await t.drain('a', { ...HOLD, reason: 'other' })
    t.stopAgent('a')
    t.startAgent('a.example.org', B)

    expect((await t.undrain('a.example.org', { reason: 'other' })).counts.kept).toBe(1)
    expect(t.getsTraffic()).toBe(false)
  })

  test('an address does not return the instances of the machine that had it before', async () => {
    await using t = await setUpSite({ a: A })
    t.register({ host: 'a' })
    await t.drain('a')
    t.stopAgent('a')
    t.startAgent('b', A)
    await t.drain('10.0.0.1', HOLD)
    t.stopAgent('b')

    await t.undrain('10.0.0.1')
    expect(t.getsTraffic()).toBe(false)
  })

  test('the old name does not end a hold of the address', async () => {
    await using t = await setUpSite({})
    t.register({ host: '10.0.0.1' })
    await t.drain('10.0.0.1', HOLD)
    t.startAgent('a', A)
    await t.drain('a')
    t.stopAgent('a')
    t.startAgent('a.example.org', A)

    expect((await t.undrain('a', { reason: '' })).counts.changed).toBe(0)
    expect(t.getsTraffic()).toBe(false)
  })

  test('the hold of an address keeps only its own instances of a deleted machine', async () => {
    await using t = await setUpSite({})
    t.register({ id: 'held', host: '10.0.0.1' })
    await t.drain('10.0.0.1', { ...HOLD, reason: 'other' })
    t.startAgent('a', A)
    t.register({ id: 'named', host: 'a' })
    await t.drain('a', HOLD)
    t.stopAgent('a')

    const { counts, holds } = await t.undrain('a', { reason: 'disk' })
    expect([t.getsTraffic('named'), t.getsTraffic('held')]).toEqual([true, false])
    expect(counts.changed).toBe(1)
    expect(holds).toBeUndefined()
  })

  test('a hold that the machine has escaped keeps only the instances with its old name', async () => {
    await using t = await setUpSite({ a: A })
    t.register({ id: 'named', host: 'a' })
    await t.drain('a', HOLD)
    t.startAgent('a', B)
    t.register({ id: 'moved', host: '10.0.0.2' })
    await t.drain('a', { ...HOLD, reason: 'other' })
    t.stopAgent('a')
    t.startAgent('a.example.org', B)

    const { counts } = await t.undrain('a.example.org', { reason: 'other' })
    expect([t.getsTraffic('moved'), t.getsTraffic('named')]).toEqual([true, false])
    expect(counts).toMatchObject({ changed: 1, kept: 1 })
  })

  test('the old name returns the instances that were drained under the new one', async () => {
    await using t = await setUpSite({ a: A })
    t.register({ host: '10.0.0.1' })
    await t.drain('a', HOLD)
    t.stopAgent('a')
    t.startAgent('a.example.org', A)
    await t.drain('a.example.org')

    expect(await t.undrain('a')).toMatchObject({ name: 'a.example.org', counts: { changed: 1 } })
    expect(t.getsTraffic()).toBe(true)
  })

  test('the hold of the next owner of an address does not keep a stopped instance', async () => {
    const withFloating = ({ ips }: typeof A) => ({ ips: [...ips, '10.0.0.9'] })
    await using t = await setUpSite({ a: withFloating(A), b: B })
    t.register({ host: '10.0.0.9' })
    await t.drain('a', HOLD)
    await t.drain('b', HOLD)
    t.cancel()
    t.startAgent('a', A)
    t.startAgent('b', withFloating(B))
    await t.undrain('a')

    t.startAgent('b', B)
    t.startAgent('a', withFloating(A))
    t.register({ host: '10.0.0.9' })
    expect(t.getsTraffic()).toBe(true)
  })

  test.for(['runs', 'restarts'])(
    'a similar name does not inherit a hold with a floating address if its agent %s',
    async (agent) => {
      await using t = await setUpSite({ a: { ips: ['10.0.0.1', '10.0.0.9'] }, 'a.example.org': B })
      t.register({ id: 'held', host: '10.0.0.1' })
      t.register({ id: 'other', host: '10.0.0.2' })
      t.clock.advanceNow(1)
      await t.drain('a', HOLD)
      t.stopAgent('a')
      if (agent === 'restarts') t.stopAgent('a.example.org')
      t.clock.advanceNow(1)
      t.startAgent('a.example.org', { ips: ['10.0.0.2', '10.0.0.9'] })
      await t.review()
      expect(t.getsTraffic('other')).toBe(true)

      expect((await t.undrain('a.example.org')).endedHolds).toBeUndefined()
      expect(t.getsTraffic('held')).toBe(false)
    },
  )

  test('a hold that is repeated with the new name outlasts a change of one address', async () => {
    await using t = await setUpSite({ a: { ips: ['10.0.0.1', '10.0.0.8'] } })
    await t.drain('a', HOLD)
    t.stopAgent('a')
    t.startAgent('a.example.org', { ips: ['10.0.0.1', '10.0.0.8'] })
    await t.drain('a.example.org', HOLD)
    t.startAgent('a.example.org', { ips: ['10.0.0.1', '10.0.0.9'] })
    t.register({ host: '10.0.0.1' })
    await t.review()
    expect(t.getsTraffic()).toBe(false)

    expect((await t.undrain('a.example.org')).endedHolds).toHaveLength(1)
    expect(t.getsTraffic()).toBe(true)
  })

  test('a hold that is repeated with the new name still covers the old name', async () => {
    await using t = await setUpSite({ a: A })
    await t.drain('a', HOLD)
    t.stopAgent('a')
    t.startAgent('a.example.org', A)
    await t.drain('a.example.org', HOLD)
    t.stopAgent('a.example.org')
    t.startAgent('a', A)
    t.register({ host: '10.0.0.1' })
    expect(t.getsTraffic()).toBe(false)
  })

  test('the new name does not return another machine that has taken the old one', async () => {
    await using t = await setUpSite({ a: A })
    await t.drain('a', HOLD)
    t.stopAgent('a')
    t.startAgent('a.example.org', A)
    t.register({ host: '10.0.0.2' })
    t.startAgent('a', B)
    await t.drain('a', { reason: 'broken' })
    t.stopAgent('a')

    await t.undrain('a.example.org')
    expect(t.getsTraffic()).toBe(false)
  })

  test('a hold can be shortened after its machine has gained a domain', async () => {
    await using t = await setUpSite({ a: A })
    await t.drain('a', HOLD)
    t.stopAgent('a')
    t.startAgent('a.example.org', A)
    await t.drain('a.example.org', { ...HOLD, reason: 'other' })
    const { holds = [] } = await t.drain('a.example.org', { ...HOLD, holdMs: 60_000 })
    const ends = holds.map(({ reason, holdUntilMs = 0 }) => [
      reason,
      holdUntilMs - t.clock.wallMs(),
    ])
    expect(ends.sort()).toEqual([
      ['disk', 60_000],
      ['other', HOLD.holdMs],
    ])
  })
})
