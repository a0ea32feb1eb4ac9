import { appendFile, mkdir, readFile, rm, rmdir, writeFile } from 'node:fs/promises'
import { join } from 'node:path'
import { silentLog, start, systemClock, type Clock } from '@rollcall/runtime'
import { temporaryFolder, until } from '@rollcall/runtime/testing'
import { expect, test } from 'vitest'
import { setUpNode, type TestNode } from '../../operations/testing/set-up.ts'
import { gapsOf } from './gaps.ts'
import { JournalFile } from './journal-file.ts'
import { Journal } from './journal.ts'
import { ChangeRecorder } from './recorder.ts'

const limits = { keepMs: 86_400_000, maxBytes: 1_000_000 }

/** Runs one process of a node, in which a service registers. */
async function record(t: TestNode, folder: string, service: string): Promise<ChangeRecorder> {
  const { plane: instances, clock, planes } = t
  const recorder = new ChangeRecorder({
    instances,
    catalog: planes.catalog,
    folder,
    limits,
    clock,
    log: silentLog,
  })
  await using _ = start(recorder)
  await recorder.catchUp()
  t.register({ service })
  return recorder
}

const namesOf = ({ records }: Journal): string[] => Array.from(records.values(), ({ name }) => name)

test('the records survive a restart, even after half a line, and the stop is a gap', async () => {
  await using t = await setUpNode()
  await using folder = await temporaryFolder()
  const startMs = t.clock.wallMs()
  await record(t, folder.path, 'one')
  await appendFile(join(folder.path, 'changes.ndjson'), '{"id":"9"')
  t.run(5_000)
  await record(t, folder.path, 'two')
  const { journal, interruptions } = await record(t, folder.path, 'three')

  expect(namesOf(journal)).toEqual(['one', 'two', 'three'])
  expect(journal.completeSince.instances).toBe(startMs)
  expect(interruptions[0]).toEqual({ cause: 'stopped', fromMs: startMs, toMs: startMs + 5_000 })
  const coverage = { node: 'n1', untilMs: Infinity, sources: [], interruptions }
  expect(gapsOf({ ...coverage, sinceMs: startMs })).toEqual([
    expect.stringMatching(/^Node "n1" restarted 2 times between/),
  ])
  expect(gapsOf({ ...coverage, sinceMs: startMs + 5_001 })).toEqual([])
})

test('after a damaged line, the journal is complete only since the write of that line', async () => {
  await using t = await setUpNode()
  await using folder = await temporaryFolder()
  const path = join(folder.path, 'changes.ndjson')
  await record(t, folder.path, 'one')
  t.run(5_000)
  await record(t, folder.path, 'two')
  await writeFile(path, (await readFile(path, 'utf8')).replace('"two"', '2'))

  const { journal } = await record(t, folder.path, 'three')

  expect(namesOf(journal)).toEqual(['one', 'three'])
  expect(journal.completeSince.keys).toBe(t.clock.wallMs())
})

test('the write after a failed one stores all records', async () => {
  await using t = await setUpNode()
  await using folder = await temporaryFolder()
  const path = join(folder.path, 'changes.ndjson')
  const [file, journal, loaded] = [
    new JournalFile(folder.path, t.clock),
    new Journal(limits, 0),
    new Journal(limits, 0),
  ]
  const state = { savedAtMs: 1, completeSince: journal.completeSince, interruptions: [] }
  journal.add({ kind: 'key', action: 'created', name: 'a', revision: 1 }, 1)
  await mkdir(path)
  await expect(file.write(journal, state)).rejects.toThrow('EISDIR')
  await rmdir(path)

  await file.write(journal, state)

  expect(await file.read(loaded)).toEqual(state)
  expect(namesOf(loaded)).toEqual(['a'])
})

test('each write appends only the new hosts of a record, and a whole file has them all', async () => {
  await using t = await setUpNode()
  await using folder = await temporaryFolder()
  const path = join(folder.path, 'changes.ndjson')
  const [file, journal] = [new JournalFile(folder.path, t.clock), new Journal(limits, 0)]
  const state = { savedAtMs: 1, completeSince: journal.completeSince, interruptions: [] }
  const fail = (instance: string, place = [instance]) => {
    journal.add({ kind: 'instance', action: 'silent', env: 'e', name: 'web', instance, place }, 1)
    return file.write(journal, state)
  }
  const stored = async () => {
    const loaded = new Journal(limits, 0)
    await new JournalFile(folder.path, t.clock).read(loaded)
    return [loaded.records, loaded.heldBytes]
  }

  for (const instance of ['a', 'b', 'b', 'c']) await fail(instance)
  expect((await readFile(path, 'utf8')).match(/,[abc],/g)).toEqual([',a,', ',b,', ',c,'])
  expect(await stored()).toEqual([journal.records, journal.heldBytes])

  await rm(path)
  await mkdir(path)
  await expect(fail('d')).rejects.toThrow('EISDIR')
  await rmdir(path)
  for (const instance of ['e', 'f']) await fail(instance)
  expect(await stored()).toEqual([journal.records, journal.heldBytes])
})

test.for([
  [1, 2_000],
  [500, 5_000],
  [1_500, 10_000],
] as const)('%i changed records are saved after %i ms', async ([count, afterMs]) => {
  await using t = await setUpNode()
  const { plane: instances, clock, planes } = t
  const options = { instances, catalog: planes.catalog, limits, clock, log: silentLog }
  const recorder = new ChangeRecorder(options)
  await using _ = start(recorder)
  await recorder.catchUp()
  for (let at = 0; at < count; at += 1) t.register({ service: `s${at}` })

  await clock.advance(afterMs - 250)
  expect(recorder.journal.unsaved.size).toBe(count)
  await clock.advance(250)
  expect(recorder.journal.unsaved.size).toBe(0)
})

test.for([
  ['stalled', 9_999, 0],
  ['stalled', 10_000, 1],
  ['cut off', 10_000, 1],
] as const)(
  'a node that is %s for %i ms notes %i absences, and stores them',
  async ([how, ms, count]) => {
    await using t = await setUpNode()
    await using folder = await temporaryFolder()
    let stalledMs = 0
    const { catalog } = t.planes
    const clock = Object.assign(Object.create(systemClock) as Clock, {
      monotonicMs: () => stalledMs,
      wallMs: () => 1_000 + stalledMs,
    })
    const instances = {
      onTransition: () => () => {},
      gapToPeers: undefined as 'isolated' | undefined,
    }
    const options = { instances, catalog, folder: folder.path, limits, clock, log: silentLog }
    const recorder = new ChangeRecorder(options)
    await using _ = start(recorder)
    await recorder.catchUp()

    if (how === 'cut off') instances.gapToPeers = 'isolated'
    stalledMs = ms - 1
    if (how === 'cut off') await recorder.catchUp()
    instances.gapToPeers = undefined
    stalledMs = ms
    await recorder.catchUp()

    const absences = Array.from({ length: count }, () => ({
      cause: 'absent',
      fromMs: 1_000,
      toMs: 11_000,
    }))
    expect(recorder.interruptions).toEqual(absences)
    const isStored = async () => {
      const state = await new JournalFile(folder.path, clock).read(new Journal(limits, 0))
      return (state?.interruptions ?? []).length === count || undefined
    }
    await until('the file has the absence, although no record has changed', isStored)
  },
)

test('of more than 20 interruptions, the oldest become one that covers them all', async () => {
  await using t = await setUpNode()
  await using folder = await temporaryFolder()
  const startMs = t.clock.wallMs()
  for (let starts = 0; starts < 22; starts += 1) {
    await record(t, folder.path, 'one')
    t.run(1_000)
  }

  const { interruptions } = await record(t, folder.path, 'one')

  expect(interruptions).toHaveLength(20)
  expect(interruptions[0]).toEqual({ cause: 'stopped', fromMs: startMs, toMs: startMs + 3_000 })
})

test('a recorder keeps its size limit, and warns and goes on if it cannot use its file', async () => {
  await using t = await setUpNode()
  await using folder = await temporaryFolder()
  await mkdir(join(folder.path, 'changes.ndjson'))
  const warnings: unknown[] = []
  const recorder = new ChangeRecorder({
    instances: t.plane,
    catalog: t.planes.catalog,
    folder: folder.path,
    limits: { ...limits, maxBytes: 5_000 },
    clock: t.clock,
    log: { ...silentLog, warn: (_facts, message) => void warnings.push(message) },
  })
  await using _ = start(recorder)
  await recorder.catchUp()

  for (let at = 0; at < 20; at += 1) t.register({ service: `s${at}` })
  await recorder.catchUp()

  const { heldBytes, records } = recorder.journal
  expect(heldBytes).toBeLessThanOrEqual(5_000)
  expect(recorder.heldBytes).toBe(heldBytes + 450 * records.size)
  expect(warnings).toEqual(['cannot use the file of the list of changes'])
  t.register({ service: 'last' })
  await recorder.catchUp()
  expect(namesOf(recorder.journal)).toContain('last')
})
