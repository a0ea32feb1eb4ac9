import { RegistryError, type AssignmentView } from '@rollcall/protocol'
import { seededRandom, silentLog } from '@rollcall/runtime'
import { FakeClock } from '@rollcall/runtime/testing'
import { expect, test } from 'vitest'
import type { Groups } from '../groups.ts'
import type { Leases } from '../leases.ts'
import { work, type OwnShard, type WorkShard } from './work.ts'

const TTL_MS = 20_000

/** Fakes of the calls. A test assigns shards, and sees the runs and the calls in their order. */
function setUp(run: (shard: WorkShard, own: OwnShard) => Promise<void> = untilAborted) {
  const clock = new FakeClock()
  const events: string[] = []
  const far = { isDown: false, isRemoved: false }
  const stop = new AbortController()
  let granted = 0
  let assigned: AssignmentView | undefined
  let tell = () => {}
  const unlessDown = () => {
    if (far.isDown) throw new RegistryError('unavailable', 'No.')
  }
  const leases: Pick<Leases, 'grant' | 'keepAlive' | 'revoke'> = {
    grant: async ({ name = '' }) => {
      unlessDown()
      granted += 1
      return { id: granted, name, ttlMs: TTL_MS, state: 'CREATE' }
    },
    keepAlive: async (id) => {
      unlessDown()
      return { id, ttlMs: TTL_MS }
    },
    revoke: async () => {},
  }
  const groups: Partial<Groups> = {
    join: async (at, { lease }) => {
      events.push(`join ${lease}`)
      return { ...at, inc: lease }
    },
    leave: async () => {
      events.push('leave')
    },
    assignment: async (_joined, query) => {
      const { after = -1, signal } = query ?? {}
      for (;;) {
        if (far.isRemoved) throw new RegistryError('lease_lost', 'No.')
        if (assigned && assigned.generation > after) return assigned
        if (signal?.aborted) throw new Error('aborted')
        await new Promise<void>((resolve) => {
          tell = resolve
          signal?.addEventListener('abort', () => {
            resolve()
          })
        })
      }
    },
    acknowledge: async (_joined, generation) => {
      events.push(`ack ${generation}`)
    },
    checkpoint: async () => undefined,
  }
  const client = { leases: leases as Leases, groups: groups as Groups }
  const parts = { client, clock, random: seededRandom(1), log: silentLog }
  const done = work(parts, {
    group: 'g',
    ttlMs: TTL_MS,
    signal: stop.signal,
    run: async (shard, own) => {
      events.push(`start ${shard.id} ${own.token}`)
      await run(shard, own)
      events.push(`end ${shard.id} ${own.isOwned}`)
    },
  })
  /** Assigns shards with their tokens, and returns what happened since the last call. */
  const assign = async (tokens: Readonly<Record<string, number>>, revoking: string[] = []) => {
    const shards = Object.entries(tokens).map(([id, token]) => ({ id, token }))
    assigned = { inc: granted, generation: (assigned?.generation ?? 0) + 1, shards, revoking }
    tell()
    return await pass(0)
  }
  const pass = async (ms: number) => {
    await clock.advance(ms)
    return events.splice(0)
  }
  return { far, stop, done, assign, pass }
}

function untilAborted(_shard: WorkShard, { signal }: OwnShard): Promise<void> {
  return new Promise((resolve) => {
    signal.addEventListener('abort', () => {
      resolve()
    })
  })
}

test('a revoked shard is released after its run has ended, and the others go on', async () => {
  const t = setUp()
  await t.pass(0)
  expect(await t.assign({ a: 1, b: 1 })).toEqual(['start a 1', 'start b 1'])
  expect(await t.assign({ b: 1, c: 3 }, ['a'])).toEqual(['end a false', 'start c 3', 'ack 2'])
  t.stop.abort()
  expect(await t.pass(0)).toEqual(['end b false', 'end c false', 'leave'])
  await t.done
})

test('a shard is not released while its run ignores the signal', async () => {
  let end = () => {}
  const t = setUp(
    () =>
      new Promise((resolve) => {
        end = resolve
      }),
  )
  await t.pass(0)
  await t.assign({ a: 1 })
  expect(await t.assign({}, ['a'])).toEqual([])
  end()
  expect(await t.pass(0)).toEqual(['end a false', 'ack 2'])
})

test('a shard that was with another member in between starts again with its new token', async () => {
  const t = setUp()
  await t.pass(0)
  await t.assign({ a: 1 })
  expect(await t.assign({ a: 5 })).toEqual(['end a false', 'start a 5'])
})

test('work that ends or fails is repeated after a pause', async () => {
  const t = setUp(async ({ id }) => {
    if (id === 'bad') throw new Error('No.')
  })
  await t.pass(0)
  expect(await t.assign({ bad: 1, brief: 1 })).toEqual([
    'start bad 1',
    'start brief 1',
    'end brief true',
  ])
  expect(await t.pass(1_000)).toContain('start bad 1')
})

test('all work stops before the lease can end, and the process joins again', async () => {
  const t = setUp()
  expect(await t.pass(0)).toEqual(['join 1'])
  await t.assign({ a: 1 })
  t.far.isDown = true
  const ends = []
  for (let atMs = 0; atMs < TTL_MS; atMs += 1_000) ends.push(...(await t.pass(1_000)))
  expect(ends).toEqual(['end a false'])
  t.far.isDown = false
  expect(await t.pass(15_000)).toContain('join 2')
})

test.each(['isDown', 'isRemoved'] as const)(
  '`lost` is quiet during a slow stop, until the ownership is in doubt: %s',
  async (fault) => {
    const owned: OwnShard[] = []
    const t = setUp((_shard, own) => new Promise(() => owned.push(own)))
    const aborted = () => owned.map(({ signal, lost }) => [signal.aborted, lost.aborted])
    await t.pass(0)
    await t.assign({ a: 1 })
    t.stop.abort()
    await t.pass(3 * TTL_MS)
    expect(aborted()).toEqual([[true, false]])
    t.far[fault] = true
    await t.assign({ a: 1 })
    if (fault === 'isDown') await t.pass(TTL_MS)
    expect(aborted()).toEqual([[true, true]])
  },
)
