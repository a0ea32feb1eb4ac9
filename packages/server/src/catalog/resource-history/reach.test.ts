import { RegistryError } from '@rollcall/protocol/errors'
import { expect, test, vi } from 'vitest'
import { backupOf, restoreFile } from '../../testing/catalog/backup-files.ts'
import { CUT_PREFIX } from './record-format.ts'
import type { HistoryQuery } from './resource-history.ts'
import { setUp, type } from './testing/set-up.ts'

const AGE_MS = 300_000
const LIMITS = { resourceHistory: { maxAgeMs: AGE_MS, maxBytes: 12_000 } }
const only = (ns: string) => ({ among: (path: string) => path === ns })

type SetUp = Awaited<ReturnType<typeof setUp>>

/** Ann writes once in `a`, and then a job fills the history in `b`. */
async function flood(t: SetUp) {
  await t.add('kept', {}, { principal: 'ann' })
  await runJob(t)
}

/** The view may pause between two writes, so the clock must run meanwhile. */
async function runJob({ resources, clock }: SetUp) {
  for (let n = 0; n < 20; n += 1) {
    const machine = { properties: { hostname: `m${n}` } }
    const write = resources.add({ type, ns: 'b' }, machine, { principal: 'job' })
    for (const ms of [0, 0, 1]) await clock.advance(ms)
    await write
  }
}

const reachOf = async ({ history }: SetUp, query: Partial<HistoryQuery> = {}) =>
  (await history.list({ limit: 1, ...query })).reach
const cutKeys = async (t: SetUp) =>
  (await t.storedKeys()).filter((key) => key.startsWith(CUT_PREFIX))

test('a history reaches back to its oldest record', async () => {
  await using t = await setUp()
  expect(await reachOf(t)).toEqual({ since: null, shortened: [] })
  const since = t.clock.wallMs()
  await flood(t)
  expect(await reachOf(t)).toEqual({ since, shortened: [] })
})

test('a busy principal loses only its own records, and those who read them are told', async () => {
  await using t = await setUp(LIMITS)
  await flood(t)

  const [kept, oldestOfJob] = (await t.list()).toReversed()
  const shortened = [{ origin: 'client', principal: 'job', since: oldestOfJob?.at }]
  expect(kept).toMatchObject({ principal: 'ann', hasGap: false })
  for (const query of [{}, { ns: 'b' }, only('b')])
    expect(await reachOf(t, query)).toEqual({ since: kept?.at, shortened })
  for (const query of [{ ns: 'a' }, only('a')])
    expect(await reachOf(t, query)).toEqual({ since: kept?.at, shortened: [] })
  expect(await cutKeys(t)).toHaveLength(1)
})

test('a restore keeps the reach, and a cut ends with the older records', async () => {
  await using source = await setUp(LIMITS)
  await flood(source)
  await using t = await setUp(LIMITS)
  await restoreFile(t.engine, await backupOf(source.engine))
  await t.clock.advance(1_000)
  expect(await reachOf(t)).toEqual(await reachOf(source))

  await t.clock.advance(2 * AGE_MS)

  expect([await t.storedKeys(), t.history.heldBytes]).toEqual([[], 0])
})

test('a team is told of a loss in an unknown namespace, but not whose it is', async () => {
  await using t = await setUp(LIMITS)
  await t.add('kept', {}, { principal: 'ann' })
  await t.catalog.namespaces.create('', { name: 'c', kind: 'leaf' })
  await t.catalog.namespaces.delete('c', { principal: 'job' })
  await runJob(t)

  expect((await reachOf(t, only('c'))).shortened).toEqual([
    { origin: 'client', since: expect.any(Number) },
  ])
})

test('if the engine has no room for a cut, the oldest records are deleted instead', async () => {
  await using t = await setUp(LIMITS)
  const commit = t.engine.commit.bind(t.engine)
  vi.spyOn(t.engine, 'commit').mockImplementation((given) =>
    given.then.some((one) => one.kind === 'put' && one.key.startsWith(CUT_PREFIX))
      ? Promise.reject(new RegistryError('engine_full', 'Full.'))
      : commit(given),
  )
  await flood(t)

  const oldest = (await t.list()).at(-1)
  expect([oldest?.principal, await reachOf(t)]).toEqual([
    'job',
    { since: oldest?.at, shortened: [] },
  ])
})
