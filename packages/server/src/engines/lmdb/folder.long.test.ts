import {
  mkdirSync,
  mkdtempSync,
  readFileSync,
  renameSync,
  rmSync,
  statSync,
  truncateSync,
  writeFileSync,
} from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { fileURLToPath } from 'node:url'
import { seededRandom, silentLog, start, systemClock } from '@rollcall/runtime'
import { Child, FROM_SOURCE, until } from '@rollcall/runtime/testing'
import { open as openDatabase } from 'lmdb'
import { expect, onTestFinished, test } from 'vitest'
import { contentOf, doAll, put, watched } from '../../testing/engine-contract/storage.ts'
import { openLmdbEngine } from './index.ts'

const PAGE = 4_096
const SCRIPT = fileURLToPath(new URL('testing/committing-process.ts', import.meta.url))

function setUp() {
  const parent = mkdtempSync(join(tmpdir(), 'rollcall-lmdb-folder-'))
  onTestFinished(() => {
    rmSync(parent, { recursive: true, force: true })
  })
  const folder = join(parent, 'catalog')
  const open = () =>
    openLmdbEngine({ folder, clock: systemClock, random: seededRandom(1), log: silentLog })
  return { parent, folder, file: join(folder, 'data.mdb'), open }
}

/** Overwrites whole pages with zeros. */
function overwrite(file: string, from: number, length: number): void {
  const content = readFileSync(file)
  const start = Math.floor(from / PAGE) * PAGE
  content.fill(0, start, Math.min(content.length, start + Math.floor(length / PAGE) * PAGE))
  writeFileSync(file, content)
}

async function withContent() {
  const storage = setUp()
  await using engine = await storage.open()
  await doAll(engine, ...Array.from({ length: 500 }, (_, at) => put(`k/${at}`, 'x'.repeat(500))))
  return storage
}

test('only this user can access the folder', async () => {
  const { folder, file, open } = setUp()
  await using _ = await open()
  expect(statSync(folder).mode & 0o777).toBe(0o700)
  expect(statSync(file).mode & 0o777).toBe(0o600)
})

test('rejects a folder that another process uses, and takes over that of a dead process', async () => {
  const { folder, open } = setUp()
  await using child = new Child({ args: [...FROM_SOURCE, SCRIPT, folder] })
  await child.line('an answer', () => true)
  const { pid } = child
  await expect(open()).rejects.toMatchObject({
    code: 'unavailable',
    message: expect.stringContaining(
      `Another process (${pid}) already uses the catalog in "${folder}"`,
    ),
    details: { folder, pid },
  })
  await child.kill9()
  await using engine = await open()
  expect(await engine.revision()).toBeGreaterThan(0)
})

test('rejects a second open of the same folder in one process', async () => {
  const { open } = setUp()
  await using engine = await open()
  await expect(open()).rejects.toMatchObject({ code: 'unavailable' })
  await doAll(engine, put('a', '1'))
  expect(await contentOf(engine)).toEqual({ a: '1' })
})

test.each([
  ['text', Buffer.from('not a database, but someone needs it'.repeat(500))],
  ['a few bytes', Buffer.from('tiny')],
  ['zeros', Buffer.alloc(100_000)],
])('rejects a foreign file and does not change it: %s', async (_, content) => {
  const { folder, file, open } = setUp()
  mkdirSync(folder)
  writeFileSync(file, content)
  await expect(open()).rejects.toMatchObject({
    code: 'unavailable',
    message: expect.stringContaining(`The file "${file}"`),
    details: { file },
  })
  expect(readFileSync(file).equals(content)).toBe(true)
})

test('rejects LMDB files of other programs and versions, and does not change them', async () => {
  const { folder, file, open } = setUp()
  mkdirSync(folder)
  const foreign = openDatabase({ path: folder, noSubdir: false })
  await foreign.put('a', 1)
  await foreign.close()
  const before = readFileSync(file)
  await expect(open()).rejects.toMatchObject({ details: { reason: 'foreign_file' } })
  expect(readFileSync(file).equals(before)).toBe(true)
  rmSync(folder, { recursive: true })
  await (await open()).close()
  const newer = openDatabase<Buffer, Buffer>({ path: folder, noSubdir: false })
  const meta = newer.openDB({ name: 'meta', encoding: 'binary', keyEncoding: 'binary' })
  await meta.put(Buffer.from('state'), Buffer.from('{"format":2}'))
  await newer.close()
  await expect(open()).rejects.toMatchObject({ details: { reason: 'foreign_file' } })
})

test.each([
  [
    'its end is missing',
    (file: string, size: number) => truncateSync(file, Math.floor(size * 0.9)),
  ],
  [
    'most of it is missing',
    (file: string, size: number) => truncateSync(file, Math.floor(size * 0.1)),
  ],
  ['half a page is left', (file: string) => truncateSync(file, PAGE / 2)],
  ['zeros in the middle', (file: string, size: number) => overwrite(file, size / 2, size / 4)],
  ['zeros after the start', (file: string, size: number) => overwrite(file, 2 * PAGE, size)],
])('rejects a damaged file before it can crash the process: %s', async (_, tear) => {
  const { file, open } = await withContent()
  tear(file, statSync(file).size)
  const outcome = await open().catch((error: unknown) => error)
  expect(outcome).toMatchObject({
    code: 'unavailable',
    message: expect.stringContaining('damaged'),
    details: { file, reason: 'torn_file' },
  })
})

test('rejects a file that was emptied, until it is moved away', async () => {
  const { file, open } = await withContent()
  truncateSync(file)
  for (let attempt = 0; attempt < 2; attempt += 1) {
    await expect(open()).rejects.toMatchObject({
      code: 'unavailable',
      message: expect.stringContaining('restore a backup'),
      details: { file, reason: 'torn_file' },
    })
  }
  expect(statSync(file).size).toBe(0)
  rmSync(file)
  await using engine = await open()
  expect(await contentOf(engine)).toEqual({})
})

test('treats an empty file as new', async () => {
  const { folder, file, open } = setUp()
  mkdirSync(folder)
  writeFileSync(file, '')
  await using engine = await open()
  expect(await engine.revision()).toBe(0)
})

test('rejects a path that cannot be a folder, and explains why', async () => {
  const { parent } = setUp()
  const path = join(parent, 'file')
  writeFileSync(path, '')
  const opening = openLmdbEngine({
    folder: join(path, 'below'),
    clock: systemClock,
    random: seededRandom(1),
    log: silentLog,
  })
  await expect(opening).rejects.toMatchObject({
    code: 'unavailable',
    message: expect.stringContaining('is not usable'),
  })
})

test('while the folder is missing, rejects commits and ends watches; continues when it is back', async () => {
  const { folder, open } = setUp()
  const engine = await open()
  await using _ = start(engine)
  const { revision } = await doAll(engine, put('a', '1'))
  const watching = watched(engine, revision + 1, Number.MAX_SAFE_INTEGER)
  watching.catch(() => {})
  renameSync(folder, `${folder}-away`)
  await until('the engine is unavailable', () => engine.status().broken !== undefined || undefined)
  await expect(doAll(engine, put('b'))).rejects.toMatchObject({
    code: 'unavailable',
    details: { reason: 'folder_gone' },
  })
  await expect(watching).rejects.toMatchObject({ code: 'unavailable' })
  mkdirSync(folder)
  writeFileSync(join(folder, 'data.mdb'), 'another file')
  await expect(doAll(engine, put('b'))).rejects.toMatchObject({ code: 'unavailable' })
  rmSync(folder, { recursive: true })
  renameSync(`${folder}-away`, folder)
  await until(
    'the engine is available again',
    () => engine.status().broken === undefined || undefined,
  )
  const again = await doAll(engine, put('c', '3'))
  expect(again.revision).toBeGreaterThan(revision)
  expect((await watched(engine, again.revision, again.revision))[0]?.revision).toBe(again.revision)
})
