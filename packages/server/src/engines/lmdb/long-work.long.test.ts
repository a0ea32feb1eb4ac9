import { start, systemClock } from '@rollcall/runtime'
import { open as openDatabase } from 'lmdb'
import { expect, test } from 'vitest'
import type { Restorable } from '../../catalog/engine.ts'
import { contentOf, doAll, put } from '../../testing/engine-contract/storage.ts'
import { setUp } from './testing/set-up.ts'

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
