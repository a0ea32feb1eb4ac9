import { RegistryError } from '@rollcall/protocol'
import { pause, silentLog, start } from '@rollcall/runtime'
import { FakeClock } from '@rollcall/runtime/testing'
import { expect, onTestFinished, test } from 'vitest'
import type { HashVerdict, OwnMemberStatus } from '../../engines/etcd/index.ts'
import { IntegrityCheck } from './integrity-check.ts'
import type { DamageRecord } from './records.ts'

/** The comparisons have these results in turn, and the last one repeats. */
function setUp(kinds: readonly HashVerdict['kind'][], hashMs = 1) {
  const clock = new FakeClock()
  const world = {
    state: 'running' as OwnMemberStatus['state'],
    comparisons: 0,
    announcements: 0,
    stopMs: 0,
    signals: [] as AbortSignal[],
    failing: new Set<'disk' | 'etcd'>(),
  }
  const use = (part: 'disk' | 'etcd') => {
    if (world.failing.has(part)) throw new RegistryError('unavailable', 'It fails.')
  }
  const file = {
    value: undefined as DamageRecord | undefined,
    read: async () => {},
    update: async (change: (value: undefined) => DamageRecord) => {
      use('disk')
      file.value = change(undefined)
    },
  }
  const stop = async () => {
    if (world.stopMs > 0) await pause(clock, world.stopMs)
    world.state = 'failed'
  }
  const check = new IntegrityCheck({
    config: { id: 'n1' },
    folder: '/data',
    file,
    member: { url: 'public', status: () => world, stop },
    compare: async (_, signal) => {
      world.signals.push(signal)
      const kind = kinds[world.comparisons] ?? kinds.at(-1) ?? 'unknown'
      world.comparisons += 1
      await pause(clock, hashMs)
      return { verdict: { kind, others: ['n2', 'n3'] }, hashMs }
    },
    announce: async () => {
      use('etcd')
      expect(world.state).toBe('failed')
      world.announcements += 1
    },
    clock,
    random: () => 0,
    log: silentLog,
  })
  const run = () => {
    const running = start(check)
    onTestFinished(async () => running[Symbol.asyncDispose]())
    return running
  }
  return { check, clock, world, file, run }
}

test('stops a running member within a minute of its damage, and then tells the nodes once', async () => {
  const { check, clock, world, file, run } = setUp(['sound', 'damaged'])
  run()
  await clock.advance(59_000)
  expect(world).toMatchObject({ state: 'running', comparisons: 1 })
  expect(check.verifiedAtMs).toBeGreaterThan(0)

  await clock.advance(10_000)
  expect(world).toMatchObject({ state: 'failed', announcements: 1 })
  expect(file.value).toEqual({ others: ['n2', 'n3'], isAnnounced: true })
  expect(check.damage).toMatch(/"n1" is damaged.*\/data\/member /)
})

test.each([
  ['damaged', 'sound'],
  ['damaged', 'unknown'],
  ['disputed', 'damaged', 'sound'],
] as const)('ignores a difference that does not repeat: %s, %s', async (...kinds) => {
  const { check, clock, world, run } = setUp(kinds)
  run()
  await clock.advance(5_000)
  expect([world.state, check.damage, check.dispute]).toEqual(['running', undefined, undefined])
  expect(check.mayVote).toBe(true)
})

test('a dispute stops nothing, but withholds a new vote until a majority agrees', async () => {
  const { check, clock, world, run } = setUp(['disputed', 'disputed', 'unknown', 'sound'])
  expect(check.mayVote).toBe(false)
  run()
  await clock.advance(2_500)
  expect(world).toMatchObject({ state: 'running', comparisons: 3 })
  expect(check.dispute).toContain('differs from that of n2, n3')
  expect([check.mayVote, check.verifiedAtMs]).toEqual([false, 0])

  await clock.advance(2_000)
  expect([check.mayVote, check.dispute]).toEqual([true, undefined])
})

test.each([
  ['sound', 30, 90_000],
  ['unknown', 400, 20_000],
] as const)('compares a large database less often, if it is %s', async (kind, hashMs, restMs) => {
  const { clock, world, run } = setUp([kind], hashMs)
  run()
  await clock.advance(restMs)
  expect(world.comparisons).toBe(1)
  await clock.advance(1_000)
  expect(world.comparisons).toBe(2)
})

test('refuses the start of a damaged member', async () => {
  const { check, clock } = setUp(['damaged'])
  await Promise.all([
    expect(check.verify('private')).rejects.toThrow('is damaged'),
    clock.advance(10),
  ])
})

test('a slow hash delays a start by five seconds, and still counts afterwards', async () => {
  const { check, clock, world, run } = setUp(['damaged'], 20_000)
  const verified = check.verify('private')
  run()
  await clock.advance(5_000)
  await verified
  await clock.advance(36_000)
  expect(world).toMatchObject({ state: 'failed', comparisons: 2 })
})

test('a new member does not inherit the verdict on a deleted one', async () => {
  const { check, clock, world, run } = setUp(['damaged', 'damaged', 'sound'], 1_000)
  run()
  await clock.advance(1_500)
  await check.open()
  await clock.advance(3_000)
  expect([world.state, check.mayVote]).toEqual(['running', true])
})

test('stops the member although the disk and etcd refuse the record, and repeats both', async () => {
  const { clock, world, file, run } = setUp(['damaged'])
  world.failing.add('disk').add('etcd')
  run()
  await clock.advance(3_000)
  expect(world).toMatchObject({ state: 'failed', announcements: 0 })
  world.failing.delete('etcd')
  await clock.advance(3_000)
  expect(world.announcements).toBe(1)
  world.failing.clear()
  await clock.advance(1_000)
  expect(file.value?.isAnnounced).toBe(true)
})

test('remembers the damage after a restart of the node, until the folder is deleted', async () => {
  const { check, file } = setUp(['sound'])
  file.value = { others: ['n2', 'n3'], isAnnounced: true }
  await check.open()
  expect(check.damage).toContain('(n2, n3)')
  file.value = undefined
  await check.open()
  expect(check.damage).toBeUndefined()
})

test('tells the nodes only after the member has exited, since they could read from it again', async () => {
  const { clock, world, run } = setUp(['damaged'])
  world.stopMs = 2_000
  run()
  await clock.advance(1_900)
  expect(world).toMatchObject({ state: 'running', comparisons: 2, announcements: 0 })

  world.stopMs = 0
  await clock.advance(200)
  expect(world).toMatchObject({ state: 'failed', announcements: 1 })
})

test('does not compare a member until it runs', async () => {
  const { clock, world, run } = setUp(['sound'])
  world.state = 'starting'
  run()
  await clock.advance(1_000)
  expect(world.comparisons).toBe(0)

  world.state = 'running'
  await clock.advance(1_000)
  expect(world.comparisons).toBe(1)
})

test('the comparison after a restart of the member replaces one that is under way', async () => {
  const { check, clock, world, run } = setUp(['damaged', 'sound', 'damaged'], 1_000)
  run()
  await clock.advance(500)

  await Promise.all([check.verify('private'), clock.advance(3_000)])

  expect([world.state, check.damage, check.mayVote]).toEqual(['running', undefined, true])
})

test('a stop of the node aborts a slow comparison, and does not wait for it', async () => {
  const { clock, world, run } = setUp(['sound'], 20_000)
  const running = run()
  await clock.advance(1_000)

  const stoppedAtMs = running[Symbol.asyncDispose]().then(() => clock.monotonicMs())
  await clock.advance(0)
  await clock.advance(20_000)

  expect(await stoppedAtMs).toBe(1_000)
  expect(world.signals.map(({ aborted }) => aborted)).toEqual([true])
})
