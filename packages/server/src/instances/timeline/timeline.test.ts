import { mkdtempSync, readdirSync, readFileSync, rmSync, writeFileSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import fc from 'fast-check'
import { expect, onTestFinished, test } from 'vitest'
import { recordingLog, setUpPlane } from '../../testing/index.ts'
import { Segments, type SegmentLimits } from './segments.ts'
import { Timeline } from './timeline.ts'

const WEB = { env: 'default', service: 'web' }
const HOUR_MS = 3_600_000
const LIMITS: SegmentLimits = { keepMs: 24 * HOUR_MS, maxBytes: 1_000_000 }
const ALWAYS = { fromMs: 0, toMs: Number.MAX_SAFE_INTEGER }

/** A plane whose timeline is in a temporary folder. */
async function setUp(limits = LIMITS) {
  const folder = mkdtempSync(join(tmpdir(), 'rollcall-timeline-'))
  onTestFinished(() => {
    rmSync(folder, { recursive: true, force: true })
  })
  const it = setUpPlane()
  const { log, lines } = recordingLog()
  const open = async () => {
    const timeline = new Timeline({ clock: it.clock, log })
    timeline.begin(it.plane.core, await Segments.inFolder(folder, limits))
    return timeline
  }
  const files = () => readdirSync(folder).sort()
  return { ...it, folder, lines, open, files, timeline: await open() }
}

async function idsIn(timeline: Timeline): Promise<string[]> {
  const { changes } = await timeline.read(WEB, ALWAYS, { instanceCount: 0, upCount: 0 })
  return changes.map(({ id }) => id)
}

test('a write ends although changes keep coming, which the next write has', async () => {
  const it = await setUp()
  it.register({ id: 'first' })
  const written = it.timeline.write()
  await Promise.resolve()
  it.register({ id: 'during' })
  await written
  expect(readFileSync(join(it.folder, it.files()[0] ?? ''), 'utf8')).not.toContain('during')
  expect(await idsIn(it.timeline)).toEqual(['first', 'during'])
})

test('a new process continues the record, even if the last line was cut anywhere', async () => {
  const it = await setUp()
  const ids = it.registerMany(3)
  it.register({ service: 'other' })
  await it.timeline.write()
  const [name = ''] = it.files()
  const path = join(it.folder, name)
  const bytes = readFileSync(path)
  const lines = bytes.toString().matchAll(/^\["default","web".*$/gm)
  const ends = [...lines].map(({ index, 0: line }) => index + line.length)
  await fc.assert(
    fc.asyncProperty(fc.integer({ min: 0, max: bytes.length }), async (length) => {
      writeFileSync(path, bytes.subarray(0, length))
      const timeline = await it.open()
      it.register({ id: `at-${length}` })
      const whole = ends.filter((end) => end <= length).length
      expect(await idsIn(timeline)).toEqual([...ids.slice(0, whole), `at-${length}`])
      it.plane.cancel(it.ref({ id: `at-${length}` }), undefined)
    }),
  )
})

test('skips damaged lines and lines of a later release', async () => {
  const it = await setUp()
  it.registerMany(1)
  await it.timeline.write()
  const [name = ''] = it.files()
  const start = '\n["default","web",1,"z1","x"'
  const damaged = `${start}]${start},"new_event","","","up",1,1]${start},"held",7,"","up",1,1]\n{}\n`
  writeFileSync(join(it.folder, name), damaged, { flag: 'a' })
  it.register({ id: 'later' })
  expect(await idsIn(it.timeline)).toEqual(['i0', 'later'])
})

test('drops the oldest events beyond the size or the age, and reports since when it is complete', async () => {
  const it = await setUp({ keepMs: 24 * HOUR_MS, maxBytes: 8_000 })
  const startedMs = it.clock.wallMs()
  for (let at = 0; at < 200; at += 1) {
    it.clock.advanceNow(1)
    it.register({ id: `i${at}` })
    await it.timeline.write()
  }
  const ids = await idsIn(it.timeline)
  expect(ids.length).toBeGreaterThan(50)
  expect(ids).toEqual(Array.from({ length: 200 }, (_, at) => `i${at}`).slice(-ids.length))
  expect(it.timeline.completeSinceMs).toBe(startedMs + 200 - ids.length + 1)
  for (let hours = 0; hours < 30; hours += 1) {
    it.clock.advanceNow(HOUR_MS)
    it.register({ id: 'a' }, { status: hours % 2 === 0 ? 'up' : 'down' })
    await it.timeline.write()
  }
  expect(new Set(await idsIn(it.timeline))).toEqual(new Set(['a']))
})

test('a disk that fails costs events and one warning, but nothing else', async () => {
  const it = await setUp()
  rmSync(it.folder, { recursive: true })
  for (const id of ['a', 'b']) {
    it.clock.advanceNow(1)
    it.register({ id })
    await it.timeline.write()
  }
  expect(it.lines.filter((line) => line.startsWith('warn'))).toHaveLength(1)
  expect(it.timeline.completeSinceMs).toBe(it.clock.wallMs())
})

test('writes many waiting changes in their order, and then holds no memory', async () => {
  const it = await setUp()
  const ids = it.registerMany(5_000)
  const { heldBytes } = it.timeline
  await it.timeline.write()
  const text = readFileSync(join(it.folder, it.files()[0] ?? ''), 'utf8')
  const lines = text.match(/^\["default","web".*$/gm) ?? []
  expect(lines.map((line) => (JSON.parse(line) as unknown[])[4])).toEqual(ids)
  expect(heldBytes).toBe(text.length)
  expect(it.timeline.heldBytes).toBe(0)
})

test('drops the waiting changes when they exceed their share of the memory', async () => {
  const it = setUpPlane({ memoryLimitBytes: 100_000 })
  const { log, lines } = recordingLog()
  const timeline = new Timeline({ clock: it.clock, log })
  timeline.begin(it.plane.core)
  let count = 0
  let heldBytes = 0
  while (lines.length === 0 && count < 1_000) {
    heldBytes = timeline.heldBytes
    it.clock.advanceNow(1)
    it.register({ id: 'a' }, { status: (count += 1) % 2 === 0 ? 'up' : 'down' })
  }
  expect(heldBytes).toBeGreaterThan(9_800)
  expect(heldBytes).toBeLessThanOrEqual(10_000)
  expect(timeline.completeSinceMs).toBe(it.clock.wallMs())
  it.register({ id: 'later' })
  expect(await idsIn(timeline)).toEqual(['later'])
})

test('a line has the released 11 fields, unless its event hides who set the status', async () => {
  const it = await setUp()
  it.register({ id: 'a' }, { status: 'down' })
  it.plane.set(it.ref({ id: 'a' }), { statusOverride: 'out_of_service' }, { principal: 'ann' })
  it.plane.cancel(it.ref({ id: 'a' }), undefined)
  it.run(1_000)
  it.register({ id: 'a' })
  await it.timeline.write()
  const text = readFileSync(join(it.folder, it.files()[0] ?? ''), 'utf8')
  const lines = text.match(/^\["default","web".*$/gm) ?? []
  expect(lines.map((line) => (JSON.parse(line) as unknown[]).length)).toEqual([11, 11, 11, 12])

  const { changes } = await (await it.open()).read(WEB, ALWAYS, { instanceCount: 0, upCount: 0 })
  expect(changes.map(({ setter }) => setter)).toEqual([
    undefined,
    undefined,
    undefined,
    'principal "ann"',
  ])
})
