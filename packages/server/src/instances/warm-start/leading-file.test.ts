import { copyFileSync, existsSync, mkdirSync, readFileSync, writeFileSync } from 'node:fs'
import { until } from '@rollcall/runtime/testing'
import { expect, test } from 'vitest'
import { settled, setUp } from './testing/set-up.ts'

const FILE = 'leading-clock.json'
const LEAD_MS = 8 * 3_600_000

type Machine = ReturnType<typeof setUp>

async function loaded({ node }: Machine) {
  const one = node()
  await one.load()
  return one
}

/** Waits until the file has at least this time. */
function written({ path }: Machine, leastMs: number) {
  const stored = () => JSON.parse(readFileSync(path(FILE), 'utf8')) as { leadingMs: number }
  return until('the file is written', () => stored().leadingMs >= leastMs || undefined)
}

test('the time does not go back at a restart after the clock was corrected', async () => {
  const machine = setUp()
  machine.clock.bendWall(LEAD_MS)
  const before = await loaded(machine)
  const firstMs = before.plane.leadingMs
  machine.clock.bendWall(-LEAD_MS)
  before.run(60_000)
  const seenMs = before.plane.leadingMs
  await before.stop()

  const after = await loaded(machine)
  expect(seenMs).toBeGreaterThan(firstMs)
  expect(after.plane.leadingMs).toBeGreaterThanOrEqual(seenMs)
  expect(after.lines.join()).toContain('stays ahead of this clock')
})

test.each([
  ['while it runs', -LEAD_MS, 0],
  ['while it is down', 0, -LEAD_MS],
])('nor after a kill, if the clock is corrected %s', async (_when, earlyMs, lateMs) => {
  const machine = setUp()
  const { clock } = machine
  const before = await loaded(machine)
  await using _ = before.started()
  await written(machine, before.plane.leadingMs)
  clock.bendWall(LEAD_MS)
  // No time passes, so only the leap causes this write.
  await written(machine, before.plane.leadingMs)
  const killed = setUp()
  copyFileSync(machine.path(FILE), killed.path(FILE))
  clock.bendWall(earlyMs)
  before.run(9_000)
  const seenMs = before.plane.leadingMs
  killed.clock.bendWall(clock.wallMs() + lateMs - killed.clock.wallMs())

  expect((await loaded(killed)).plane.leadingMs).toBeGreaterThanOrEqual(seenMs)
})

test('writes again while the time runs', async () => {
  const machine = setUp()
  const node = await loaded(machine)
  await using _ = node.started()
  const firstMs = node.plane.leadingMs
  await written(machine, firstMs)
  await settled(machine.clock, written(machine, firstMs + 1), 100)
  expect(node.lines).toEqual([])
})

test('a node keeps the time of a peer, and a restart with a right clock adds no lead', async () => {
  const machine = setUp()
  const before = await loaded(machine)
  before.plane.core.leading.follow(machine.clock.wallMs())
  await before.stop()
  expect(existsSync(machine.path(FILE))).toBe(true)

  const after = await loaded(machine)
  expect(after.plane.leadingMs).toBe(machine.clock.wallMs())
})

test('writes no file while no answer has had the time', async () => {
  const machine = setUp()
  const node = await loaded(machine)
  node.plane.core.leading.hear(machine.clock.wallMs() + 5_000)
  await node.stop()
  expect(existsSync(machine.path(FILE))).toBe(false)
})

test.each(['', 'null', '{"leadingMs":1e300,"wallMs":1}'])(
  'starts with the file %j',
  async (text) => {
    const machine = setUp()
    writeFileSync(machine.path(FILE), text)
    const node = await loaded(machine)
    expect(node.plane.leadingMs).toBe(machine.clock.wallMs())
    expect(node.lines.join()).toContain('ignored a damaged file')
  },
)

test('serves although the file cannot be written', async () => {
  const machine = setUp()
  mkdirSync(machine.path(`${FILE}.tmp`))
  const node = await loaded(machine)
  expect(node.plane.leadingMs).toBe(machine.clock.wallMs())
  await node.stop()
  expect(node.lines.join()).toContain('could not write the file of the leading clock')
})
