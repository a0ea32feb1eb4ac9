import {
  appendFileSync,
  mkdirSync,
  readdirSync,
  readFileSync,
  rmSync,
  statSync,
  symlinkSync,
  writeFileSync,
} from 'node:fs'
import { join } from 'node:path'
import { expect, onTestFinished, test } from 'vitest'
import type { FolderSettings } from './day-folder.ts'
import { FolderStore } from './folder-store.ts'
import type { Batch, MachineWriter } from './store.ts'
import { batchOf, createParts, line, machine, NEVER, newFolder } from './testing/parts.ts'

const DAY_MS = 86_400_000
const TODAY = '2026-12-24.ndjson'

function setUp(given: Partial<FolderSettings> = {}) {
  const parts = createParts()
  const path = join(newFolder(), 'new', 'metrics.d')
  const open = () => {
    const store = new FolderStore({ path, keepMs: 2 * DAY_MS, maxBytes: 2 ** 30, ...given }, parts)
    onTestFinished(() => store[Symbol.asyncDispose]())
    return store
  }
  const text = (name = TODAY) => readFileSync(join(path, name), 'utf8')
  return {
    ...parts,
    path,
    open,
    store: open(),
    text,
    write: (writer: MachineWriter, batch: Batch) => parts.during(writer.write(batch, NEVER)),
    names: () => readdirSync(path).filter((name) => !name.startsWith('.')),
    passes: (name = TODAY) => [...text(name).matchAll(/"pass":(\d+)/g)].map(([, n]) => Number(n)),
  }
}

test('adds up the machines of an application, in the file of the day of the calls', async () => {
  const { store, during, text, names } = setUp()
  const resource = 'a"\\订单'
  const calls = { resource, passed: 4, blocked: 2, ended: 3, failed: 1 }
  const writes = [
    [machine(1), [line(-36_001), line(0, { ...calls, responseMs: 10 })]],
    [machine(2), [line(0, { ...calls, ended: 1, responseMs: 21 })]],
    [machine(1, 'mail'), [line(0, { resource })]],
  ] as const
  await during(
    Promise.all(
      writes.map(([one, lines]) => store.open(one, undefined).write(batchOf(lines), NEVER)),
    ),
  )
  expect(names()).toEqual(['2026-12-23.ndjson', TODAY])
  expect(text()).toBe(
    '{"time":"2026-12-24T10:00:00.000Z","app":"shop","resource":"a\\"\\\\订单","machines":2,"pass":8,"block":4,"success":4,"exception":2,"averageMs":13}\n' +
      '{"time":"2026-12-24T10:00:00.000Z","app":"mail","resource":"a\\"\\\\订单","machines":1,"pass":1,"block":0,"success":0,"exception":0,"averageMs":0}\n',
  )
})

test('writes losses to a file of their own, and nothing for an idle machine', async () => {
  const { store, write, text, names, passes } = setUp({ maxBytes: 1_500 })
  const writer = store.open(machine(), undefined)
  await write(writer, batchOf([]))
  expect(store.progressOf(machine().shard)).toBeUndefined()
  await write(writer, batchOf([line(0)]))
  const losses = [{ seconds: 3, reason: 'why' }]
  for (const _ of [1, 2, 3]) await write(writer, { ...batchOf([line(0)]), lines: [], losses })
  await write(writer, batchOf([line(1, { passed: 2 })]))
  expect(passes()).toEqual([1, 2])
  expect(names()).toEqual(['2026-12-24.lost.jsonl', TODAY])
  expect(text('2026-12-24.lost.jsonl')).toMatch(
    /^(\{"time":"2026-12-24T10:00:[\d.]+Z","app":"shop","machine":"10.0.0.7:8719","seconds":3,"reason":"why"\}\n){3}$/,
  )
})

test('continues at the later of its own position and the checkpoint', async () => {
  const { store, open, write } = setUp()
  const [before, own, after] = [[line(1)], [line(1), line(1)], [line(2)]].map(
    (lines) => batchOf(lines).progress,
  )
  expect(store.open(machine(), before).start).toEqual(before)
  await write(store.open(machine(), undefined), batchOf([line(1), line(1)]))
  const idle = own && { ...own, readToMs: own.readToMs + 1 }
  const starts = [undefined, before, idle, after].map(
    (saved) => open().open(machine(), saved).start,
  )
  expect(starts).toEqual([own, own, idle, after])
})

test('is ahead of the start of a new machine, also if the clock of that machine is behind', async () => {
  const { store, write } = setUp()
  const start = batchOf([]).progress
  const progress = { ...batchOf([line(-1_199)]).progress, offsetMs: -1_200_000 }
  const stale = store.open(machine(), start)
  await write(store.open(machine(), start), batchOf([line(1)], { progress }))
  expect(store.open(machine(), start).start).toEqual(progress)
  await expect(write(stale, batchOf([line(1)], { progress }))).rejects.toThrow('Another fetcher')
})

test.each([undefined, batchOf([line(0)]).progress])(
  'takes a second from one of two owners',
  async (saved) => {
    const { store, open, write, passes } = setUp()
    const [first, second] = [store.open(machine(), saved), open().open(machine(), saved)]
    await write(first, batchOf([line(1)]))
    await expect(write(second, batchOf([line(1), line(2)]))).rejects.toThrow('Another fetcher')
    await write(first, batchOf([line(2, { passed: 2 })]))
    expect(passes()).toEqual([1, 2])
  },
)

/** Fails a commit after its first file, as a crash would. */
async function failHalfway({ store, path, write, clock }: ReturnType<typeof setUp>) {
  const writer = store.open(machine(), undefined)
  await write(writer, batchOf([line(0)]))
  const tomorrow = join(path, '2026-12-25.ndjson')
  symlinkSync(join(path, 'missing', 'file'), tomorrow)
  const stop = new AbortController()
  const batch = batchOf([line(1, { passed: 2 }), line(86_400, { passed: 3 })])
  const written = writer.write(batch, stop.signal)
  await clock.advance(250)
  rmSync(tomorrow)
  return { written, stop }
}

test('repeats a commit that the disk has refused, without its first attempt', async () => {
  const site = setUp()
  const { written } = await failHalfway(site)
  expect(site.warnings).toEqual([expect.stringMatching(/retrying: Cannot write to .*ENOENT/)])
  await site.during(written)
  expect([site.passes(), site.passes('2026-12-25.ndjson')]).toEqual([[1, 2], [3]])
})

test('another fetcher undoes the commit of one that has crashed, and only once', async () => {
  const site = setUp()
  const { written, stop } = await failHalfway(site)
  stop.abort()
  await expect(written).rejects.toThrow('aborted')
  expect(site.passes()).toEqual([1, 2])
  expect(site.open().progressOf(machine().shard)).toEqual(batchOf([line(0)]).progress)
  expect(site.passes()).toEqual([1])

  appendFileSync(join(site.path, TODAY), '{"pass":7')
  await site.write(site.open().open(machine(), undefined), batchOf([line(1, { passed: 8 })]))
  site.open()
  expect(
    site
      .text()
      .split('\n')
      .map((row) => row.length > 0 && row.at(-1)),
  ).toEqual(['}', '7', '}', false])
})

test('deletes the files of old days, also while no machine has calls, and no other files', async () => {
  const { path, names, clock, warnings, store, write } = setUp()
  await write(store.open(machine(), undefined), batchOf([line(0)]))
  const others = ['2026-12-01.ndjson.gz', 'notes.txt']
  const old = ['2026-12-21.1.ndjson', '2026-12-21.lost.jsonl', '2026-12-21.ndjson']
  for (const name of [...others, ...old, '2026-12-22.ndjson']) writeFileSync(join(path, name), 'x')
  await clock.advance(3_600_000)
  expect(names()).toEqual([others[0], '2026-12-22.ndjson', TODAY, others[1]])
  expect(store.progressOf(machine().shard)).toBeDefined()

  clock.bendWall(30 * DAY_MS)
  await clock.advance(3_600_000)
  expect([names(), warnings]).toEqual([others, []])
  expect(store.progressOf(machine().shard)).toBeUndefined()
})

test('stays within its size by deleting the oldest parts of a busy day', async () => {
  const { store, path, write, names, passes, warnings } = setUp({ maxBytes: 2_000 })
  const writer = store.open(machine(), undefined)
  for (let second = 0; second < 26; second += 1) {
    await write(writer, batchOf([line(second, { passed: 10 + second })]))
    expect(
      names().reduce((sum, name) => sum + statSync(join(path, name)).size, 0),
    ).toBeLessThanOrEqual(2_000)
  }
  const kept = names()
    .flatMap((name) => passes(name))
    .sort((a, b) => a - b)
  expect(kept).toEqual(Array.from({ length: 14 }, (_, at) => 22 + at))
  expect(passes('2026-12-24.12.ndjson')).toEqual([34, 35])
  expect(warnings[0]).toBe(
    `deleted ${TODAY} early: The folder may have 2.0 KiB. To keep more, raise --max-size.`,
  )
})

test('says that a folder cannot be used', () => {
  const path = newFolder()
  writeFileSync(join(path, 'file'), '')
  mkdirSync(join(path, 'taken', '.positions'), { recursive: true })
  for (const name of ['file', 'taken']) {
    const settings = { path: join(path, name), keepMs: DAY_MS, maxBytes: 1 }
    expect(() => new FolderStore(settings, createParts())).toThrow(
      /^Cannot write to .* Give --store/,
    )
  }
})
