import { mkdirSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { gunzipSync } from 'node:zlib'
import { silentLog, start, systemClock, systemRandom } from '@rollcall/runtime'
import { expect, onTestFinished, test } from 'vitest'
import type { Engine, Snapshot } from '../../../catalog/engine.ts'
import { contentOf, doAll, put } from '../../../testing/engine-contract/storage.ts'
import { etcdOfFile, runEtcdEngine } from '../../../testing/etcd/etcd-engines.ts'
import { openLmdbEngine } from '../../lmdb/index.ts'
import { moveCatalog, type MovableCatalog } from './move-catalog.ts'

const FIRST_RELEASE = new URL('../../../testing/first-release/catalog.mdb.gz', import.meta.url)
const etcd = etcdOfFile('move')
const parts = { clock: systemClock, random: systemRandom, log: silentLog }

/** A catalog in a temporary folder, and a new one in etcd. */
function setUp(file?: Buffer) {
  const folder = mkdtempSync(join(tmpdir(), 'rollcall-move-'))
  onTestFinished(() => {
    rmSync(folder, { recursive: true, force: true })
  })
  mkdirSync(join(folder, 'catalog'))
  if (file) writeFileSync(join(folder, 'catalog', 'data.mdb'), file)
  const openOld = () => openLmdbEngine({ ...parts, folder: join(folder, 'catalog') })
  const place = { url: etcd.url, prefix: etcd.newPrefix(), node: 'n1' }
  const move = (open: () => Promise<MovableCatalog> = openOld) =>
    moveCatalog({ ...parts, ...place, openOld: open, select: (snapshot) => snapshot })
  return { openOld, move, openNew: () => runEtcdEngine(place) }
}

/** All content with its leases. */
async function everythingIn(engine: Engine) {
  await using snapshot = await engine.snapshot()
  const entries: unknown[] = []
  for await (const page of snapshot.pages()) {
    for (const { key, value, lease } of page)
      entries.push([key, Buffer.from(value).toString('base64'), lease])
  }
  return { entries, leases: snapshot.leases }
}

test('moves a catalog of the first release once, with its leases', async () => {
  const { openOld, move, openNew } = setUp(gunzipSync(readFileSync(FIRST_RELEASE)))
  expect(await move()).toBe(true)
  const engine = await openNew()
  const old = await openOld()
  const content = await everythingIn(old)
  expect(content.entries.length).toBeGreaterThan(5)
  expect(content.leases).not.toEqual([])
  expect(await everythingIn(engine)).toEqual(content)
  expect(await engine.revision()).toBeGreaterThan(await old.revision())
  await old.close()
  await doAll(engine, { kind: 'delete_prefix', prefix: '' })
  expect(await contentOf(engine)).toEqual({})
})

test('does not move anything into a catalog that is in use, or was emptied after the move', async () => {
  const { move, openNew } = setUp()
  const engine = await openNew()
  await doAll(engine, put('new'))
  const unused = () => Promise.reject(new Error('opened the old catalog'))
  expect(await move(unused)).toBe(false)

  const emptied = setUp()
  expect(await emptied.move()).toBe(true)
  expect(await emptied.move(unused)).toBe(false)
})

test('moves the largest values between many small ones', async () => {
  const { openOld, move, openNew } = setUp()
  const old = await openOld()
  const running = start(old)
  const large = 'x'.repeat(1_024 * 1_024)
  for (let at = 0; at < 3; at += 1) {
    const small = Array.from({ length: 1_000 }, (_, nr) => put(`${at}/${nr}`, 'y'.repeat(500)))
    await doAll(old, ...small)
    await doAll(old, put(`${at}/z`, large))
  }
  const content = await everythingIn(old)
  await running[Symbol.asyncDispose]()
  expect(await move()).toBe(true)
  expect(await everythingIn(await openNew())).toEqual(content)
})

test('an interrupted move leaves the new catalog empty, and starts again', async () => {
  const { openOld, move, openNew } = setUp()
  const old = await openOld()
  await doAll(old, ...Array.from({ length: 3_000 }, (_, nr) => put(`${nr}`, 'x'.repeat(200))))
  const content = await everythingIn(old)
  await old.close()
  const interrupted = async (): Promise<MovableCatalog> => {
    const engine = await openOld()
    return {
      snapshot: async () => breaking(await engine.snapshot()),
      [Symbol.asyncDispose]: () => engine.close(),
    }
  }
  await expect(move(interrupted)).rejects.toThrow('interrupted')
  const engine = await openNew()
  expect(await contentOf(engine)).toEqual({})
  await engine.close()
  expect(await move()).toBe(true)
  expect(await everythingIn(await openNew())).toEqual(content)
})

/** A snapshot that fails after its first page. */
function breaking(snapshot: Snapshot): Snapshot {
  const { revision, generation, leases } = snapshot
  return {
    revision,
    generation,
    leases,
    async *pages() {
      for await (const page of snapshot.pages()) {
        yield page
        throw new Error('interrupted')
      }
    },
    [Symbol.asyncDispose]: () => snapshot[Symbol.asyncDispose](),
  }
}
