import { mkdtempSync, renameSync, rmSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { seededRandom, silentLog, start } from '@rollcall/runtime'
import { FakeClock, until } from '@rollcall/runtime/testing'
import { expect, onTestFinished, test } from 'vitest'
import { contentOf, doAll, inShort, put, watched } from '../../testing/engine-contract/storage.ts'
import { openLmdbEngine } from './index.ts'

const TTL_MS = 5_000

/** An engine that starts a write only when the test advances `io`. */
async function setUp() {
  const folder = mkdtempSync(join(tmpdir(), 'rollcall-lmdb-slow-'))
  const clock = new FakeClock()
  const io = new FakeClock()
  const options = { folder, clock, io, random: seededRandom(1), log: silentLog }
  const engine = await openLmdbEngine(options)
  /** Lets writes start until a promise is settled. */
  const finish = async <T>(promise: PromiseLike<T>): Promise<T> => {
    const state = { isDone: false }
    const done = Promise.resolve(promise).finally(() => {
      state.isDone = true
    })
    done.catch(() => {})
    while (!state.isDone) await io.advance(0)
    return await done
  }
  /** Lets a write start. Its result arrives in a later turn of the event loop. */
  const begin = async () => {
    io.advanceNow(0)
    for (let hop = 0; hop < 20; hop += 1) await Promise.resolve()
  }
  onTestFinished(async () => {
    await finish(engine.close())
    rmSync(folder, { recursive: true, force: true })
  })
  return { engine, folder, clock, io, begin, finish }
}

test('reports a disk that does not respond, and recovers when it does', async () => {
  const { engine, io, begin } = await setUp()
  const statuses: (string | undefined)[] = []
  engine.onStatus(() => statuses.push(engine.status().broken))
  const committing = doAll(engine, put('a', '1'))
  committing.catch(() => {})
  await begin()
  io.advanceNow(9_999)
  expect(engine.status().broken).toBeUndefined()
  io.advanceNow(1)
  expect(engine.status().broken).toContain('has not responded')
  await expect(doAll(engine, put('b', '2'))).rejects.toMatchObject({
    code: 'unavailable',
    details: { reason: 'not_responding' },
  })
  await expect(committing).rejects.toMatchObject({ code: 'outcome_unknown' })
  await until('the disk has responded', () => engine.status().broken === undefined || undefined)
  expect(statuses).toEqual([expect.stringContaining('has not responded'), undefined])
  expect((await watched(engine, 1, 1)).map(inShort)).toEqual([[1, '+a=1']])
  expect(await contentOf(engine)).toEqual({ a: '1' })
})

test('a lease that is renewed before its end is written continues', async () => {
  const { engine, clock, finish } = await setUp()
  const { id } = await finish(engine.leases.grant({ ttlMs: TTL_MS }))
  await finish(doAll(engine, put('a', '1', id)))
  const running = start(engine)
  await clock.advance(TTL_MS)
  expect(await engine.leases.keepAlive([id])).toMatchObject([{ id }])
  await finish(doAll(engine, put('b')))
  expect(await contentOf(engine)).toEqual({ a: '1', b: '' })
  expect(await engine.leases.timeToLive(id)).toMatchObject({ remainingMs: TTL_MS })
  await finish(running[Symbol.asyncDispose]())
})

test('a renewal during the write of the end of the lease is too late', async () => {
  const { engine, clock, begin, finish } = await setUp()
  const { id } = await finish(engine.leases.grant({ ttlMs: TTL_MS }))
  await finish(doAll(engine, put('a', '1', id)))
  const running = start(engine)
  await clock.advance(TTL_MS)
  await begin()
  const renewing = engine.leases.keepAlive([id])
  expect(await finish(renewing)).toEqual([undefined])
  expect(await contentOf(engine)).toEqual({})
  await finish(running[Symbol.asyncDispose]())
})

test('does not confirm a commit to a folder that has disappeared', async () => {
  const { engine, folder, io, finish } = await setUp()
  await finish(doAll(engine, put('a', '1')))
  await io.advance(1_001)
  renameSync(folder, `${folder}-away`)
  const committing = finish(doAll(engine, put('b', '2')))
  await expect(committing).rejects.toMatchObject({ code: 'outcome_unknown' })
  await expect(doAll(engine, put('c'))).rejects.toMatchObject({
    details: { reason: 'folder_gone' },
  })
  renameSync(`${folder}-away`, folder)
})
