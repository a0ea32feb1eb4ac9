import { execFileSync } from 'node:child_process'
import { existsSync, mkdtempSync, rmSync, writeFileSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { hasCode } from '@rollcall/protocol/errors'
import { seededRandom, silentLog, start, systemClock } from '@rollcall/runtime'
import { until } from '@rollcall/runtime/testing'
import { expect, onTestFinished, test } from 'vitest'
import type { Engine } from '../../catalog/engine.ts'
import { contentOf, doAll, put, watched } from '../../testing/engine-contract/storage.ts'
import { openLmdbEngine } from './index.ts'

const MIB = 1_024 * 1_024
const VALUE = 'x'.repeat(9_000)

/** A disk of 8 MiB, of which `takenMiB` are in use until `free` is called. */
function smallDisk(takenMiB: number) {
  const disk = mkdtempSync(join(tmpdir(), 'rollcall-small-disk-'))
  try {
    execFileSync('mount', ['-t', 'tmpfs', '-o', 'size=8m', 'tmpfs', disk], { stdio: 'pipe' })
  } catch (error) {
    rmSync(disk, { recursive: true })
    const message =
      'This test needs a small disk; run it as root on a machine that can mount tmpfs (sudo npx vitest run packages/server/src/engines/lmdb/disk-full.long.test.ts).'
    throw new Error(message, { cause: error })
  }
  onTestFinished(() => {
    execFileSync('umount', ['--lazy', disk])
    rmSync(disk, { recursive: true })
  })
  const filler = join(disk, 'filler')
  writeFileSync(filler, Buffer.alloc(takenMiB * MIB))
  return {
    folder: join(disk, 'catalog'),
    free: () => {
      rmSync(filler)
    },
    /** Uses all remaining space, to the last byte. */
    fill: () => {
      for (let size = MIB; size >= 1; size = Math.floor(size / 2)) {
        try {
          for (;;) writeFileSync(join(disk, 'rest'), Buffer.alloc(size), { flag: 'a' })
        } catch {
          // Smaller pieces may still fit.
        }
      }
    },
  }
}

const open = (folder: string) =>
  openLmdbEngine({ folder, clock: systemClock, random: seededRandom(1), log: silentLog })

/** Commits until one is rejected. Returns the error, and adds the successful ones to `kept`. */
async function commitUntilRefused(engine: Engine, kept: Record<string, string>): Promise<unknown> {
  for (;;) {
    const names = Array.from({ length: 5 }, (_, at) => `k/${Object.keys(kept).length + at}`)
    const answers = await Promise.allSettled(names.map((key) => doAll(engine, put(key, VALUE))))
    for (const [at, { status }] of answers.entries()) {
      if (status === 'fulfilled') kept[names[at] ?? ''] = VALUE
    }
    const refused = answers.find(({ status }) => status === 'rejected')
    if (refused?.status === 'rejected') return refused.reason
  }
}

test('rejects commits on a full disk, loses nothing, and continues when there is space again', async () => {
  const { folder, free } = smallDisk(3)
  const engine = await open(folder)
  const running = start(engine)
  onTestFinished(() => running[Symbol.asyncDispose]())
  const statuses: (string | undefined)[] = []
  engine.onStatus(() => statuses.push(engine.status().broken))
  const { id } = await engine.leases.grant({ ttlMs: 60_000 })
  const kept: Record<string, string> = {}

  const refusal = await commitUntilRefused(engine, kept)
  expect(hasCode(refusal, 'unavailable')).toBe(true)
  expect(refusal).toMatchObject({ details: { reason: 'disk_full' } })
  expect(engine.status().broken).toContain('is full')
  expect(await contentOf(engine)).toEqual(kept)
  expect(await engine.leases.keepAlive([id])).toMatchObject([{ id }])
  const revision = await engine.revision()
  expect(revision).toBe(Object.keys(kept).length)

  free()
  await until('commits are possible again', () => engine.status().broken === undefined || undefined)
  expect(statuses.at(0)).toContain('is full')
  expect(statuses.at(-1)).toBeUndefined()
  expect(await doAll(engine, put('after', 'room'))).toMatchObject({ revision: revision + 1 })
  await running[Symbol.asyncDispose]()

  await using again = await open(folder)
  expect(await contentOf(again)).toEqual({ after: 'room', ...kept })
  const batches = await watched(again, 1, revision + 1)
  expect(batches.map((batch) => batch.revision)).toEqual(batches.map((_, at) => at + 1))
})

test('accepts deletes on a full disk, and other writes after enough of them', async () => {
  const { folder, fill } = smallDisk(1)
  const engine = await open(folder)
  await using _ = start(engine)
  await until('the reserve exists', () => existsSync(join(folder, 'reserve')) || undefined)
  const kept: Record<string, string> = {}
  await commitUntilRefused(engine, kept)
  fill()
  for (let round = 0; round < 3; round += 1) {
    const keys = Object.keys(kept)
    for (const key of keys.slice(0, keys.length * 0.5)) {
      const putting = doAll(engine, put('refused', VALUE))
      putting.catch(() => {})
      await doAll(engine, { kind: 'delete', key })
      Reflect.deleteProperty(kept, key)
      if ((await Promise.allSettled([putting]))[0].status === 'fulfilled') kept['refused'] = VALUE
    }
    await until('writes are possible', () => engine.status().broken === undefined || undefined)
    await commitUntilRefused(engine, kept)
    expect(await contentOf(engine)).toEqual(kept)
  }
})

test('deletes the keys of a lease on a full disk', async () => {
  const { folder, fill } = smallDisk(1)
  const engine = await open(folder)
  await using _ = start(engine)
  await until('the reserve exists', () => existsSync(join(folder, 'reserve')) || undefined)
  const { id } = await engine.leases.grant({ ttlMs: 60_000 })
  await doAll(engine, put('leased', '1', id))
  await commitUntilRefused(engine, {})
  fill()
  await engine.leases.revoke(id)
  expect(await contentOf(engine)).not.toHaveProperty('leased')
})

test.each(['with a reserve', 'without a reserve'])('opens on a full disk %s', async (reserve) => {
  const { folder, fill } = smallDisk(1)
  const kept: Record<string, string> = {}
  {
    const engine = await open(folder)
    await using _ = start(engine)
    await until('the reserve exists', () => existsSync(join(folder, 'reserve')) || undefined)
    await commitUntilRefused(engine, kept)
  }
  if (reserve === 'without a reserve') rmSync(join(folder, 'reserve'))
  fill()
  await using engine = await open(folder)
  expect(await contentOf(engine)).toEqual(kept)
  const refusal = await commitUntilRefused(engine, kept)
  expect(refusal).toMatchObject({ code: 'unavailable', details: { reason: 'disk_full' } })
  expect(await contentOf(engine)).toEqual(kept)
})

test('reports a full disk when it opens a folder, and does not damage it', async () => {
  const { folder, fill, free } = smallDisk(1)
  {
    await using engine = await open(folder)
    await doAll(engine, put('a', '1'))
  }
  fill()
  await expect(open(`${folder}-new`)).rejects.toMatchObject({ code: 'unavailable' })
  const again = await open(folder).catch((error: unknown) => error)
  if (again instanceof Error) expect(hasCode(again, 'unavailable')).toBe(true)
  else await (again as Awaited<ReturnType<typeof open>>).close()
  free()
  await using engine = await open(folder)
  expect(await contentOf(engine)).toEqual({ a: '1' })
})
