import { open as openDatabase } from 'lmdb'
import { seededRandom, silentLog, SLICE_MS, start, systemClock } from '@rollcall/runtime'
import { until } from '@rollcall/runtime/testing'
import { expect, test, vi } from 'vitest'
import { contentOf, doAll, put, watched } from '../../testing/engine-contract/storage.ts'
import { openLmdbEngine, type LmdbEngine } from './index.ts'
import { setUp } from './testing/set-up.ts'
import type { Restorable } from '../../catalog/engine.ts'

const MINUTE_MS = 60_000

/** Writes this many revisions, many at once. */
async function putMany(engine: LmdbEngine, count: number): Promise<void> {
  for (let from = 0; from < count; from += 1_000) {
    const size = Math.min(1_000, count - from)
    await Promise.all(Array.from({ length: size }, (_, at) => doAll(engine, put(`k/${from + at}`))))
  }
}

test('a page of a snapshot ends with its slice, and the next one continues there', async () => {
  const engine = await setUp().open()
  await using _ = start(engine)
  await putMany(engine, 10)
  await using snapshot = await engine.snapshot()
  let nowMs = Math.ceil(systemClock.monotonicMs())
  const slow = vi.spyOn(systemClock, 'monotonicMs').mockImplementation(() => (nowMs += SLICE_MS))
  const pages: string[] = []
  for await (const page of snapshot.pages()) pages.push(page.map(({ key }) => key).join(' '))
  slow.mockRestore()
  expect(pages).toEqual(['k/0 k/1 k/2 k/3', 'k/4 k/5 k/6 k/7', 'k/8 k/9'])
})

test('keeps the log for an hour, and rejects watchers that come later', async () => {
  const { clock, open } = setUp()
  const engine = await open()
  await using _ = start(engine)
  await putMany(engine, 5_000)
  await clock.advance(MINUTE_MS)
  await doAll(engine, put('later'))
  await clock.advance(58 * MINUTE_MS)
  expect(await watched(engine, 1, 5_001)).toHaveLength(5_001)
  await until('older revisions are compacted', async () => {
    await clock.advance(MINUTE_MS)
    const batches = await watched(engine, 4_900, 5_001).catch((error: unknown) => error)
    return batches instanceof Error ? true : undefined
  })
  await expect(watched(engine, 1, 5_001)).rejects.toMatchObject({ code: 'compacted' })
  expect(await watched(engine, 5_001, 5_001)).toHaveLength(1)
})

test('a delete by prefix lets other work run while it reads the keys', async () => {
  const { folder, clock } = setUp()
  let turns = 0
  const io = {
    ...systemClock,
    after: (ms: number, act: () => void) => {
      if (ms === 0) turns += 1
      return systemClock.after(ms, act)
    },
  }
  const options = { folder, clock, io, random: seededRandom(1), log: silentLog }
  await using engine = await openLmdbEngine(options)
  await putMany(engine, 5_000)
  turns = 0
  const deletes = ['k/1', 'k/'].map((prefix) =>
    doAll(engine, { kind: 'delete_prefix', prefix } as const),
  )
  const results = await Promise.all(deletes)
  expect(results.map(({ results: [result] }) => result)).toEqual([
    { kind: 'deleted', count: 1_111 },
    { kind: 'deleted', count: 3_889 },
  ])
  expect(turns).toBeGreaterThan(6)
})

/** Counts the keys of each table in a file that no process uses. */
async function countKeys(folder: string): Promise<Record<string, number>> {
  const root = openDatabase({ path: folder, noSubdir: false })
  const count = (name: string) =>
    root.openDB({ name, encoding: 'binary', keyEncoding: 'binary' }).getKeysCount()
  const counts = { kv: count('kv'), leased: count('leased'), leases: count('leases') }
  await root.close()
  return counts
}

function sourceOf(count: number, breakOff = false): Restorable {
  return {
    revision: 1,
    leases: [{ id: 9, ttlMs: 5_000 }],
    async *pages() {
      for (let from = 0; from < count; from += 1_000) {
        yield await Promise.resolve(
          Array.from({ length: 1_000 }, (_, at) => ({
            key: `k/${String(from + at).padStart(6, '0')}`,
            value: Buffer.from('restored'),
            lease: from + at < 500 ? 9 : 0,
          })),
        )
      }
      if (breakOff) throw new Error('The source failed.')
    },
  }
}

test('removes the content before a restore, and the remains of a failed one', async () => {
  const { folder, open } = setUp()
  {
    await using engine = await open()
    await doAll(engine, put('a', '1'))
    const never = new AbortController().signal
    await expect(engine.restore(sourceOf(5_000, true), never)).rejects.toThrow('source failed')
    expect(await contentOf(engine)).toEqual({ a: '1' })
  }
  expect((await countKeys(folder))['kv']).toBeGreaterThan(3_000)
  {
    const engine = await open()
    const running = start(engine)
    const { revision } = await engine.restore(sourceOf(3_000), new AbortController().signal)
    expect(await engine.revision()).toBe(revision)
    expect(Object.keys(await contentOf(engine))).toHaveLength(3_000)
    await new Promise((resolve) => {
      systemClock.after(2_500, () => {
        resolve(undefined)
      })
    })
    await running[Symbol.asyncDispose]()
  }
  expect(await countKeys(folder)).toEqual({ kv: 3_000, leased: 500, leases: 1 })
})
