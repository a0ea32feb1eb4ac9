import { basename } from 'node:path'
import { deferred, seededRandom, silentLog, start } from '@rollcall/runtime'
import { expect, test } from 'vitest'
import { setUpPlane } from '../../testing/instances/plane-harness.ts'
import type { Disk } from './disk.ts'
import { WarmStart } from './warm-start.ts'
import { readAndFill, settled } from './testing/set-up.ts'

const DRAIN = { statusOverride: 'out_of_service' } as const
const JOURNAL = 'instances-journal-0.ndjson'

/** A running node with the instance `a`, on an empty disk that only records appends and syncs. */
async function setUp() {
  const it = setUpPlane()
  const { plane, clock } = it
  const state = { synced: [] as string[], appends: 0, syncing: Promise.resolve() }
  const disk: Disk = {
    open: async (path, flags) => {
      if (flags === 'r' && path !== '/data')
        throw Object.assign(new Error('missing'), { code: 'ENOENT', errno: -2, syscall: 'open' })
      return {
        stat: async () => ({ size: 0 }),
        read: async () => ({ bytesRead: 0 }),
        appendFile: async () => {},
        sync: () => {
          if (path.includes('journal')) state.synced.push(basename(path))
          return state.syncing
        },
        close: async () => {},
      }
    },
    append: async () => void (state.appends += 1),
    rename: async () => {},
    remove: async () => {},
    list: async () => [],
  }
  const surroundings = { clock, random: seededRandom(1), log: silentLog }
  const warmStart = new WarmStart({ ...surroundings, folder: '/data', disk, plane, onWrite() {} })
  await settled(clock, readAndFill(warmStart, new AbortController().signal))
  const running = start(warmStart)
  it.register()
  return {
    ...it,
    state,
    journal: warmStart.journal,
    [Symbol.asyncDispose]: () => settled(clock, Promise.resolve(running[Symbol.asyncDispose]())),
  }
}

test('syncs the journal within about a second of a drain or an undrain, and not otherwise', async () => {
  await using it = await setUp()
  await it.clock.advance(2_000)
  expect(it.state.synced).toEqual([])

  it.plane.set(it.ref(), DRAIN)
  await it.clock.advance(1_050)
  expect(it.state.synced).toEqual([JOURNAL])

  it.register({ id: 'b' })
  await it.clock.advance(3_000)
  expect(it.state.synced).toHaveLength(1)

  it.plane.set(it.ref(), { statusOverride: null })
  await it.clock.advance(1_050)
  expect(it.state.synced).toHaveLength(2)
})

test('a storm of drains causes one sync a second', async () => {
  await using it = await setUp()
  for (const id of it.registerMany(25)) {
    it.plane.set(it.ref({ id }), DRAIN)
    await it.clock.advance(100)
  }
  expect(it.state.synced).toHaveLength(2)
})

test('a change of an instance with an old drain causes no sync', async () => {
  await using it = await setUp()
  it.plane.set(it.ref(), DRAIN)
  await it.clock.advance(60_000)
  it.register({}, { version: '2' })
  await it.clock.advance(2_000)
  expect(it.state.synced).toHaveLength(1)
})

test('appends go on during a slow sync, and a drain among them gets another sync', async () => {
  await using it = await setUp()
  const slow = deferred()
  it.state.syncing = slow.promise
  it.plane.set(it.ref(), DRAIN)
  await it.clock.advance(1_050)
  const { appends } = it.state

  it.register({ id: 'b' })
  it.plane.set(it.ref({ id: 'b' }), DRAIN)
  await it.clock.advance(50)
  const appended = it.state.appends - appends
  slow.resolve()
  await it.clock.advance(0)
  await it.clock.advance(1_050)

  expect([appended, it.state.synced.length]).toEqual([1, 2])
})

test('also syncs the journal of a snapshot that is being written', async () => {
  await using it = await setUp()
  it.journal.begin({ node: 'n1', writtenAt: 0, clock: 7 })
  it.plane.set(it.ref(), DRAIN)
  await it.clock.advance(1_050)
  expect(it.state.synced).toEqual([JOURNAL, 'instances-journal-7.ndjson'])
})
