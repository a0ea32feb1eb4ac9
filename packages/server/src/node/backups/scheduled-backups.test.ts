import { createReadStream } from 'node:fs'
import { copyFile, mkdtemp, readdir, rm, stat, writeFile } from 'node:fs/promises'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { Readable } from 'node:stream'
import { start } from '@rollcall/runtime'
import { FakeClock, until } from '@rollcall/runtime/testing'
import { expect, onTestFinished, test, vi } from 'vitest'
import { settled } from '../../instances/warm-start/testing/set-up.ts'
import { createMetrics } from '../../telemetry/index.ts'
import { setUpCatalog } from '../../testing/catalog/catalog-harness.ts'
import { recordingLog } from '../../testing/observers/recording-log.ts'
import { BackupFolder } from './backup-folder.ts'
import { RETRY_FIRST_MS, ScheduledBackups } from './scheduled-backups.ts'

const HOUR_MS = 3_600_000
const VALUE = Buffer.from('1')

async function setUp() {
  const root = await mkdtemp(join(tmpdir(), 'rollcall-backups-'))
  const path = join(root, 'backups')
  const harness = await setUpCatalog()
  onTestFinished(async () => {
    await harness[Symbol.asyncDispose]()
    await rm(root, { recursive: true })
  })
  const { catalog } = harness
  const clock = new FakeClock()
  const folder = new BackupFolder(path, { id: 'n1', zone: 'z' })
  const idle = () =>
    until('the schedule waits', () => clock.pending > 0 || undefined, { everyMs: 1 })
  const pass = async (ms: number) => {
    harness.clock.bendWall(ms)
    await clock.advance(ms)
    await idle()
  }
  const boot = async () => {
    const { log, lines } = recordingLog()
    const metrics = createMetrics({ ofProcess: false })
    const parts = { folder, catalog, clock, log, metrics }
    const backups = new ScheduledBackups({ ...parts, everyMs: HOUR_MS, keep: 2 })
    const running = start(backups)
    backups.begin()
    await idle()
    await pass(0)
    const metric = async (name: string) =>
      Number(new RegExp(`^rollcall_backup_${name}\\w* (.*)`, 'm').exec(await metrics.text())?.[1])
    return { ...running, backups, lines, metric }
  }
  /** The hours of the backups since the start, the newest first. */
  const hours = async () =>
    (await folder.list()).map(({ createdMs }) => (createdMs - 1_700_000_000_000) / HOUR_MS)
  const restore = (file: string) =>
    settled(harness.clock, catalog.backups.restore(createReadStream(file)))
  return { path, folder, catalog, pass, boot, hours, restore }
}

test('keeps its newest backups, which a restore accepts, and no file of others', async () => {
  const { path, folder, catalog, pass, boot, hours, restore } = await setUp()
  await catalog.kv.put('a', VALUE)
  await using _node = await boot()
  const others = [
    'notes.txt',
    'rollcall-n1@z-2-20200101T000000Z.ndjson',
    'rollcall-n1@z-good.ndjson',
  ]
  for (const name of [...others, '.rollcall-n1@z-partial']) await writeFile(join(path, name), '')
  for (let hour = 0; hour < 3; hour += 1) await pass(HOUR_MS)
  expect(await hours()).toEqual([3, 2])
  expect(await readdir(path)).toEqual(expect.arrayContaining(others))
  expect(await readdir(path)).toHaveLength(5)
  const [{ path: newest } = expect.unreachable()] = await folder.list()
  expect((await stat(newest)).mode & 0o777).toBe(0o600)
  await catalog.kv.delete('a')
  await restore(newest)
  expect(catalog.kv.peek('a')).toBeDefined()
})

test('leaves the complete and the partial backups of another node in a shared folder', async () => {
  const { path, folder, catalog, pass, boot, hours } = await setUp()
  await catalog.kv.put('a', VALUE)
  await using _node = await boot()
  const [{ path: first } = expect.unreachable()] = await folder.list()
  const ofOtherNode = ['.rollcall-n2@z-partial', 'rollcall-n2@z-20200101T000000Z.ndjson']
  for (const name of ofOtherNode) await copyFile(first, join(path, name))

  for (let hour = 0; hour < 3; hour += 1) await pass(HOUR_MS)

  expect(await readdir(path)).toEqual(expect.arrayContaining(ofOtherNode))
  expect(await hours()).toEqual([3, 2])
})

test('a node that restarts often keeps its schedule, and reports its last backup at once', async () => {
  const { path, pass, boot, hours } = await setUp()
  for (let restarts = 0; restarts < 5; restarts += 1) {
    await using node = await boot()
    expect(await node.metric('last_success')).toBe(1_700_000_000 + (restarts < 4 ? 0 : 3_600))
    if (restarts === 0) await writeFile(join(path, 'rollcall-n1@z-20991231T000000Z.ndjson'), '')
    await pass(HOUR_MS / 4)
  }
  expect(await hours()).toContain(1)
})

test('reports a failure, and retries it before the interval', async () => {
  const { path, pass, boot, hours } = await setUp()
  await writeFile(path, 'not a folder')
  await using node = await boot()
  expect([await node.metric('failures'), await node.metric('last_success')]).toEqual([1, 0])
  expect(await node.backups.risks()).toEqual([expect.stringContaining('failed (EEXIST')])
  expect(node.lines).toEqual([expect.stringContaining('a scheduled backup failed')])
  await rm(path)
  await pass(RETRY_FIRST_MS)
  expect([await hours(), await node.backups.risks()]).toEqual([[1 / 60], []])
})

test('a file that fails the checks of a restore gets no name', async () => {
  const { path, folder, catalog } = await setUp()
  await using source = await catalog.backups.open()
  const text = (await Readable.from(source.chunks).toArray()).join('')
  const chunks = Readable.from([Buffer.from(text.replace('"createdAt":1', '"createdAt":2'))])
  const saving = folder.save({ createdMs: 0, chunks }, new AbortController().signal)
  await expect(saving).rejects.toMatchObject({ code: 'invalid_backup' })
  expect(await readdir(path)).toEqual([])
})

test('backups of an emptied catalog do not replace the good ones', async () => {
  const { folder, catalog, pass, boot, hours } = await setUp()
  await catalog.kv.put('config/a', VALUE)
  await using node = await boot()
  await catalog.kv.deletePrefix('config/')
  for (let hour = 0; hour < 4; hour += 1) await pass(HOUR_MS)
  expect(await hours()).toEqual([4, 3, 0])
  expect(node.lines.filter((line) => line.includes('has shrunk'))).toHaveLength(1)
  const good = (await folder.list()).at(-1) ?? expect.unreachable()
  expect(await node.backups.risks()).toEqual([expect.stringContaining(good.path)])
  await folder.delete(good)
  expect(await node.backups.risks()).toEqual([])
})

test('names ReadWritePaths in the log and in doctor if the folder is read-only', async () => {
  const { folder, boot } = await setUp()
  const error = Object.assign(new Error('EROFS'), { code: 'EROFS', syscall: 'open', errno: -30 })
  vi.spyOn(folder, 'save').mockRejectedValue(error)
  await using node = await boot()
  expect(await node.backups.risks()).toEqual([expect.stringContaining('ReadWritePaths=')])
  expect(JSON.stringify(node.lines)).toContain('ReadWritePaths=')
})
