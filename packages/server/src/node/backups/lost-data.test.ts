import { createReadStream } from 'node:fs'
import { mkdir, mkdtemp, readFile, rm, writeFile } from 'node:fs/promises'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { start } from '@rollcall/runtime'
import { FakeClock, until } from '@rollcall/runtime/testing'
import { expect, onTestFinished, test } from 'vitest'
import { firstRevision } from '../../catalog/index.ts'
import { settled } from '../../instances/warm-start/testing/set-up.ts'
import { createMetrics } from '../../telemetry/index.ts'
import { setUpCatalog } from '../../testing/catalog/catalog-harness.ts'
import { recordingLog } from '../../testing/observers/recording-log.ts'
import { BackupFolder } from './backup-folder.ts'
import { ScheduledBackups } from './scheduled-backups.ts'

const HOUR_MS = 3_600_000

async function setUp() {
  const path = await mkdtemp(join(tmpdir(), 'rollcall-backups-'))
  onTestFinished(() => rm(path, { recursive: true }))
  let elapsedMs = 0
  /** Starts a node with a new catalog, which gets these keys before the first backup. */
  const found = async (id: string, keys: string) => {
    elapsedMs += 60_000
    const [clock, ofCatalog] = [new FakeClock(), new FakeClock()]
    for (const one of [clock, ofCatalog]) one.bendWall(elapsedMs)
    const harness = await setUpCatalog({
      clock: ofCatalog,
      startRevision: firstRevision(clock.wallMs()),
    })
    const { catalog } = harness
    for (const key of keys) await catalog.kv.put(key, Buffer.from('1'))
    const folder = new BackupFolder(path, { id, zone: 'z' })
    const metrics = createMetrics({ ofProcess: false })
    const parts = { folder, catalog, clock, metrics, ...recordingLog() }
    const backups = new ScheduledBackups({ ...parts, everyMs: HOUR_MS, keep: 1 })
    const running = start(backups)
    onTestFinished(async () => {
      await running[Symbol.asyncDispose]()
      await harness[Symbol.asyncDispose]()
    })
    const idle = () =>
      until('the schedule waits', () => clock.pending > 0 || undefined, { everyMs: 1 })
    const pass = async (ms: number) => {
      elapsedMs += ms
      ofCatalog.bendWall(ms)
      await clock.advance(ms)
      await idle()
    }
    backups.begin()
    await idle()
    ofCatalog.bendWall(5)
    await pass(0)
    return {
      catalog,
      backups,
      pass,
      files: async () => (await folder.list()).map((file) => file.path),
      restore: (file = '') => settled(ofCatalog, catalog.backups.restore(createReadStream(file))),
      /** The file that both `doctor` and the metric name. */
      async named() {
        const [risk = ''] = await backups.risks()
        const file = /^rollcall_backup_lost_records\{file="(.*)"\}/m.exec(await metrics.text())?.[1]
        expect(/with that data is (\S+)/.exec(risk)?.[1]).toBe(file)
        return file
      },
    }
  }
  const old = await found('n1', 'abc')
  const [good = ''] = await old.files()
  return { found, old, good }
}

test('names and keeps the last backup of a lost catalog, although clients have filled the new one', async () => {
  const { found, old, good } = await setUp()
  expect(await old.named()).toBeUndefined()
  const node = await found('n1', 'wxyz')
  expect(await node.named()).toBe(good)
  for (let hour = 0; hour < 3; hour += 1) await node.pass(HOUR_MS)
  expect([await node.named(), await node.files()]).toEqual([good, [expect.any(String), good]])
  await node.restore(good)
  expect(await node.backups.risks()).toEqual([])
  await node.pass(HOUR_MS)
  expect(await node.files()).not.toContain(good)
})

test('neither a restore of the empty backup nor a second loss hides the good one', async () => {
  const { found, good } = await setUp()
  const node = await found('n1', '')
  await node.catalog.machines.register('web-1', {})
  await node.pass(HOUR_MS)
  await node.restore((await node.files())[0])
  expect(await node.named()).toBe(good)
  expect(await (await found('n1', 'x')).named()).toBe(good)
})

test('finds the file of a node with another id, once it is completely copied back', async () => {
  const { found, good } = await setUp()
  const bytes = await readFile(good)
  await rm(good)
  const node = await found('new', '')
  await writeFile(good, bytes.subarray(0, 100))
  expect(await node.backups.risks()).toEqual([])
  await writeFile(good, bytes)
  expect(await node.named()).toBe(good)
  await rm(good)
  await mkdir(good)
  expect((await node.backups.risks())[0]).toContain('cannot read its earlier backups (EISDIR')
})

test('ignores the files of a node that still writes backups of its own catalog', async () => {
  const { found, old, good } = await setUp()
  const bytes = await readFile(good)
  const node = await found('n2', '')
  await old.pass(HOUR_MS)
  await writeFile(good, bytes)
  expect(await node.backups.risks()).toEqual([])
})

test('reports a catalog that was emptied, until it has data again', async () => {
  const { old, good } = await setUp()
  for (const key of 'abc') await old.catalog.kv.delete(key)
  await old.pass(HOUR_MS)
  expect(await old.named()).toBe(good)
  await old.catalog.kv.put('a', Buffer.from('1'))
  expect(await old.named()).toBeUndefined()
})
