import { randomUUID } from 'node:crypto'
import { existsSync } from 'node:fs'
import { readFile, rm, writeFile } from 'node:fs/promises'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { RegistryError } from '@rollcall/protocol'
import { seededRandom, silentLog, systemClock } from '@rollcall/runtime'
import { expect, onTestFinished, test } from 'vitest'
import { createMemoryEngine } from '../../engines/memory/index.ts'
import { backupOf, fileOf, inPieces } from '../../testing/catalog/backup-files.ts'
import { contentOf, doAll, put } from '../../testing/engine-contract/storage.ts'
import { runRestore, type RestoreProgress } from './restore-run.ts'

const entry = (at: number) => ({ k: `k/${String(at).padStart(5, '0')}`, v: 'bmV3' })
const FILE = fileOf(Array.from({ length: 5_000 }, (_, at) => entry(at)))

async function setUp() {
  const folder = join(tmpdir(), `rollcall-spool-${randomUUID()}`)
  onTestFinished(() => rm(folder, { recursive: true, force: true }))
  const engine = createMemoryEngine({
    clock: systemClock,
    random: seededRandom(1),
    log: silentLog,
  })
  await doAll(engine, put('k/old', 'old'))
  const run = (onStep: (step: RestoreProgress) => void, upload = inPieces(FILE, 10_000)) =>
    runRestore(upload, {
      engine,
      clock: systemClock,
      folder,
      isDryRun: false,
      withSelfRegistered: false,
      bytes: FILE.length,
      signal: new AbortController().signal,
      onStep,
    })
  return { engine, folder, run }
}

test('reports the steps in order, with growing progress', async () => {
  const { run, engine } = await setUp()
  const steps: RestoreProgress[] = []
  const { count, replaced } = await run((step) => steps.push(step))
  expect([count, replaced?.generation]).toEqual([5_000, 2])
  const states = steps.map(({ state }) => state).filter((state, at, all) => state !== all[at - 1])
  expect(states).toEqual(['verifying', 'writing', 'flipping'])
  for (const state of ['verifying', 'writing']) {
    const shares = steps.flatMap((step) => (step.state === state ? (step.progress ?? 0) : []))
    expect(shares).toEqual(shares.toSorted((left, right) => left - right))
    expect(shares.at(-1)).toBe(1)
  }
  expect(Object.keys(await contentOf(engine))).toHaveLength(5_000)
})

test('rejects an endless upload when its content would not fit, and deletes the file', async () => {
  const { run, engine, folder } = await setUp()
  const freeBytes = 5_000_000
  engine.checkSpace = async ({ bytes }) => {
    await Promise.resolve()
    if (bytes > freeBytes) throw new RegistryError('engine_full', 'There is no room.')
  }
  let sentBytes = 0
  async function* endless() {
    yield await Promise.resolve(FILE.subarray(0, FILE.indexOf('\n') + 1))
    for (let at = 0; ; at += 1) {
      const line = { k: `k/${String(at).padStart(9, '0')}`, v: 'A'.repeat(40_000) }
      const chunk = Buffer.from(`${JSON.stringify(line)}\n`)
      sentBytes += chunk.length
      yield chunk
    }
  }
  await expect(run(() => {}, endless())).rejects.toMatchObject({ code: 'engine_full' })
  expect(sentBytes).toBeLessThan(2 * freeBytes)
  expect(existsSync(folder)).toBe(false)
})

test.each<[string, string, (file: Buffer) => Buffer]>([
  ['other bytes', 'checksum', (file) => Buffer.from(file.toString().replace('bmV3', 'b2xk'))],
  ['fewer bytes', 'truncated', (file) => file.subarray(0, file.lastIndexOf('{"end"'))],
])('keeps the old content if the disk returns %s', async (_, reason, spoilt) => {
  const { run, engine, folder } = await setUp()
  const before = await backupOf(engine)
  // Damage the file between the check and the write.
  engine.checkSpace = async () => {
    const path = join(folder, 'upload.ndjson')
    await writeFile(path, spoilt(await readFile(path)))
  }
  await expect(run(() => {})).rejects.toMatchObject({
    code: 'invalid_backup',
    details: { reason },
  })
  expect(await backupOf(engine)).toEqual(before)
})
