import {
  RegistryError,
  type AssignmentView,
  type ErrorCode,
  type GroupView,
  type ReportBody,
} from '@rollcall/protocol'
import { seededRandom, silentLog, untilAborted as aborted, type LogFields } from '@rollcall/runtime'
import { FakeClock } from '@rollcall/runtime/testing'
import { expect, test } from 'vitest'
import type { Groups } from './groups.ts'
import type { Leases } from '../coordination/leases.ts'
import { work, type OwnShard, type WorkOptions, type WorkShard } from './work.ts'

const TTL_MS = 20_000

/** What the registry does. A test changes it. */
class Far {
  isDown = false
  isRemoved = false
  isNameTaken = false
  /** It is of release 0.2.0. */
  isOld = false
  outage: ErrorCode = 'unavailable'
  granted = 0
  assigned: AssignmentView | undefined
  tell = () => {}
  /** Saves end when it has resolved. */
  disk = Promise.resolve()
  readonly events: string[] = []
  readonly reports: Omit<ReportBody, 'inc'>[] = []
  readonly minRevisions: (number | undefined)[] = []

  refuse(condition = this.isDown, code = this.outage): void {
    if (condition) throw new RegistryError(code, 'No.')
  }
}

function leasesOf(far: Far): Pick<Leases, 'grant' | 'keepAlive' | 'revoke'> {
  return {
    grant: async ({ name = '' }) => {
      far.refuse()
      far.granted += 1
      return { id: far.granted, name, ttlMs: TTL_MS, state: 'CREATE' }
    },
    keepAlive: async (id) => {
      far.refuse()
      return { id, ttlMs: TTL_MS }
    },
    revoke: async () => {},
  }
}

function groupsOf(far: Far): Partial<Groups> {
  const { events } = far
  return {
    get: async () =>
      ({ settings: { source: { count: 2 }, debounceMs: 1_000, graceMs: 0 } }) as GroupView,
    join: async (at, { lease }) => {
      far.refuse(far.isNameTaken, 'already_exists')
      events.push(`join ${lease}`)
      return { ...at, inc: lease }
    },
    leave: async (_joined, options) => {
      const returns = options?.returns
      far.refuse()
      far.refuse(far.isOld && returns !== undefined, 'invalid_argument')
      events.push(returns ? 'leave to return' : 'leave')
    },
    assignment: async (_joined, query) => {
      const { after = -1, signal } = query ?? {}
      for (;;) {
        far.refuse(far.isRemoved, 'lease_lost')
        if (far.assigned && far.assigned.generation > after) return far.assigned
        if (signal?.aborted) throw new Error('aborted')
        await new Promise<void>((resolve) => {
          far.tell = resolve
          if (signal) void aborted(signal).then(resolve)
        })
      }
    },
    report: async (_joined, report) => {
      far.refuse(far.isOld, 'route_not_found')
      far.reports.push(report)
      if (report.stopping.length === 0 && !report.leaving) events.push(`ack ${report.generation}`)
    },
    acknowledge: async (_joined, generation) => {
      events.push(`old ack ${generation}`)
    },
    saveCheckpoint: async (_joined, { data, sequence = 0 }) => {
      far.refuse()
      await far.disk
      events.push(`save ${Buffer.from(data).toString()} as ${sequence}`)
      return 100 + sequence
    },
    checkpoint: async (_group, _shard, options) => void far.minRevisions.push(options?.minRevision),
  }
}

/** Fakes of the calls. A test assigns shards, and sees the runs and the calls in their order. */
function setUp(
  run: (shard: WorkShard, own: OwnShard) => Promise<void> = untilAborted,
  { far = new Far(), ...options }: Partial<WorkOptions> & { readonly far?: Far } = {},
) {
  const clock = new FakeClock()
  const { events } = far
  const stop = new AbortController()
  const warnings: unknown[] = []
  const log = { ...silentLog, warn: (facts: LogFields) => void warnings.push(facts['reason']) }
  const client = { leases: leasesOf(far) as Leases, groups: groupsOf(far) as Groups }
  const parts = { client, clock, random: seededRandom(1), log }
  const done = work(parts, {
    ...options,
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
    const generation = (far.assigned?.generation ?? 0) + 1
    far.assigned = { inc: far.granted, generation, shards, revoking }
    far.tell()
    return await pass(0)
  }
  const pass = async (ms: number) => {
    await clock.advance(ms)
    return events.splice(0)
  }
  return { far, clock, stop, done, warnings, assign, pass }
}

function untilAborted(_shard: WorkShard, { signal }: OwnShard): Promise<void> {
  return aborted(signal)
}

/** Work that ends at its signal, except that on the shard `slow`. */
function withSlowShard() {
  const end = new AbortController()
  const run = ({ id }: WorkShard, { signal }: OwnShard) =>
    aborted(id === 'slow' ? end.signal : signal)
  return { run, end }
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
  expect((await t.pass(15_000)).slice(0, 2)).toEqual(['leave to return', 'join 2'])
})

test.each(['isDown', 'isRemoved'] as const)(
  '`lost` is quiet during a slow stop, until the ownership is in doubt: %s',
  async (fault) => {
    const owned: OwnShard[] = []
    const t = setUp((_shard, own) => new Promise(() => owned.push(own)))
    const states = () => owned.map(({ signal, lost }) => [signal.aborted, lost.aborted])
    await t.pass(0)
    await t.assign({ a: 1 })
    t.stop.abort()
    await t.pass(3 * TTL_MS)
    expect(states()).toEqual([[true, false]])
    t.far[fault] = true
    await t.assign({ a: 1 })
    if (fault === 'isDown') await t.pass(TTL_MS)
    expect(states()).toEqual([[true, true]])
  },
)

test('a slow shard delays no other, at a rebalance and at a stop', async () => {
  const { run, end } = withSlowShard()
  const t = setUp(run)
  await t.pass(0)
  await t.assign({ a: 1, b: 1, slow: 1 })
  await t.assign({ b: 1 }, ['a', 'slow'])
  expect(t.far.reports).toMatchObject([{ generation: 2, stopping: ['slow'] }])
  t.stop.abort()
  expect(await t.pass(60_000)).toEqual(['end b false'])
  expect(t.far.reports.at(-1)).toMatchObject({ stopping: ['slow'], leaving: true, returns: false })
  expect(await t.assign({ late: 9 })).toEqual([])
  end.abort()
  expect(await t.pass(0)).toEqual(['end slow false', 'leave'])
})

test.each([
  [{}, ['end b false', 'leave']],
  [{ name: 'w1' }, ['end b false']],
])(
  'a node of 0.2.0 gets whole generations, and no leave of a named member: %j',
  async (member, end) => {
    const slow = withSlowShard()
    const t = setUp(slow.run, { member })
    t.far.isOld = true
    await t.pass(0)
    await t.assign({ a: 1, b: 1, slow: 1 })
    expect(await t.assign({ b: 1 }, ['a', 'slow'])).toEqual(['end a false'])
    slow.end.abort()
    expect(await t.pass(1_000)).toEqual(['end slow false', 'old ack 2'])
    t.stop.abort()
    expect(await t.pass(0)).toEqual(end)
    await t.done
  },
)

test('saves keep their order, outlast a short outage, and end before the release', async () => {
  const t = setUp(async (_shard, { signal, save }) => {
    void save('1')
    await aborted(signal)
    for (const item of ['2', '3']) void save(item)
  })
  const written = new AbortController()
  t.far.disk = aborted(written.signal)
  await t.pass(0)
  await t.assign({ a: 1 })
  expect(await t.assign({}, ['a'])).toEqual(['end a false'])
  t.far.isDown = true
  written.abort()
  expect(await t.pass(3_000)).toEqual(['save 1 as 1'])
  t.far.isDown = false
  expect(await t.pass(1_000)).toEqual(['save 3 as 2', 'ack 2'])
})

test('a repeated run reads from a node that has its own last save', async () => {
  const t = setUp((_shard, { save }) => save('1'))
  await t.pass(0)
  await t.assign({ a: 7 })
  await t.pass(250)
  expect(t.far.minRevisions.slice(0, 2)).toEqual([7, 101])
})

test('many failing shards make few and small reports, and none when they run again', async () => {
  let [failures, isBroken] = [0, true]
  const t = setUp(async (shard, own) => {
    if (!isBroken || shard.id === '0') return untilAborted(shard, own)
    failures += 1
    throw new Error(`Failure ${failures}: ${'x'.repeat(1_000)}`)
  })
  await t.pass(0)
  await t.assign(Object.fromEntries(Array.from({ length: 100 }, (_, id) => [id, 1])))
  expect(await t.pass(6_000)).not.toContain('end 0 false')
  expect(t.far.reports.map(({ failing }) => failing)).toEqual([99, 99])
  expect(t.far.reports[1]?.failures?.map(({ error }) => error.length)).toEqual(Array(20).fill(300))
  expect(failures).toBeLessThan(800)
  expect(t.warnings.length).toBeLessThanOrEqual(21)
  expect(t.warnings[0]).toMatch(/^Shard "1": Failure 1: x/)
  isBroken = false
  await t.pass(45_000)
  expect(t.far.reports.at(-1)).toMatchObject({ failing: 0, failures: [] })
  t.far.reports.length = 0
  await t.pass(60_000)
  expect(t.far.reports).toEqual([])
})

test('a shard that fails in the same way is reported once, also if it runs for a while', async () => {
  const t = setUp(async () => {
    await t.clock.sleep(8_000, t.stop.signal)
    throw new Error('No.')
  })
  await t.pass(0)
  await t.assign({ a: 1 })
  await t.pass(300_000)
  expect(t.far.reports).toMatchObject([{ failures: [{ shard: 'a', error: 'No.' }] }])
})

test.each<ErrorCode>(['unavailable', 'quorum_lost', 'engine_full'])(
  'a worker that starts during a long outage joins after it: %s',
  async (outage) => {
    const t = setUp(untilAborted, { far: Object.assign(new Far(), { isDown: true, outage }) })
    await t.pass(0)
    expect(await t.pass(600_000)).toEqual([])
    t.far.isDown = false
    expect(await t.pass(10_000)).toEqual(['join 1'])
  },
)

test('a named member joins as soon as its name is free, and says that it may return', async () => {
  const far = Object.assign(new Far(), { isNameTaken: true })
  const t = setUp(untilAborted, { far, member: { name: 'w1' } })
  await t.pass(0)
  await t.pass(60_000)
  far.isNameTaken = false
  expect(await t.pass(500)).toEqual(['join 1'])
  t.stop.abort()
  expect(await t.pass(0)).toEqual(['leave to return'])
})

test('a member that was removed confirms its stop at once, and joins after the margin', async () => {
  const t = setUp()
  await t.pass(0)
  await t.assign({ a: 1 })
  t.far.isRemoved = true
  expect(await t.assign({})).toEqual(['end a false', 'leave to return'])
  t.far.isRemoved = false
  expect(await t.pass(2_999)).toEqual([])
  expect(await t.pass(1)).toEqual(['join 2'])
})

test.each<[WorkOptions['settings'] & {}, string[]]>([
  [{ source: { count: 2 }, debounceMs: 1_000 }, []],
  [
    { source: { sentinel: '*' }, graceMs: 30_000 },
    [
      `"g" has --count 2, not --sentinel '*'; --grace 0s, not --grace 30s. To change that, run: rollcall group set g --sentinel '*' --grace 30s`,
    ],
  ],
  [
    { source: { shards: [{ id: 'a' }, { id: 'b' }] } },
    [
      '"g" has --count 2, not a list of 2 shards. To change them, call groups.put of the SDK with all settings.',
    ],
  ],
])('warns of settings that the group does not have: %j', async (settings, warnings) => {
  const t = setUp(untilAborted, { settings })
  expect(await t.pass(0)).toEqual(['join 1'])
  expect(t.warnings).toEqual(warnings)
})
