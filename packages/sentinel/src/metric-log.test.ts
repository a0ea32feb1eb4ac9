import { FakeClock } from '@rollcall/runtime/testing'
import { expect, test } from 'vitest'
import { MetricLog, type CallMachine } from './metric-log.ts'

const NOW_MS = 100_000

function answering(...rows: string[]): CallMachine {
  return () => Promise.resolve({ outcome: 'answered', text: rows.join('\n') })
}

function line(atMs: number, resource: string): string {
  return `${atMs}|${resource}|1|0|1|0|5`
}

function clockAt(timestamp: number): CallMachine {
  return answering(JSON.stringify([{ resource: 'a', timestamp }]))
}

function setUp() {
  const clock = new FakeClock(NOW_MS)
  const log = new MetricLog(clock)
  log.resume({ atMs: 90_000, lines: 0 }, 0)
  return { clock, log }
}

test('returns each line once, even if a second gets more lines between two reads', async () => {
  const { log } = setUp()
  await log.read(answering(line(91_000, 'a')), 10)

  const page = await log.read(
    answering(line(91_000, 'a'), line(91_000, 'b'), line(92_000, 'c')),
    10,
  )

  expect(page).toMatchObject({
    lines: [{ resource: 'b' }, { resource: 'c' }],
    hasGap: false,
    isLast: true,
  })
  expect(log.position).toEqual({ atMs: 92_000, lines: 1 })
})

test('reports a gap only if the log has lost a second that was read before', async () => {
  const { log } = setUp()

  expect(await log.read(answering(line(91_000, 'a')), 10)).toMatchObject({ hasGap: false })
  expect(await log.read(answering(line(95_000, 'a')), 10)).toMatchObject({
    hasGap: true,
    lines: [{ atMs: 95_000 }],
  })
})

test('a full page is not the last page', async () => {
  expect(await setUp().log.read(answering(line(91_000, 'a')), 1)).toMatchObject({ isLast: false })
})

test("converts the times of a machine whose clock is ahead to the reader's clock", async () => {
  const { log } = setUp()

  await log.compareClocks(clockAt(NOW_MS + 29_800))

  expect(log.position.atMs).toBe(120_000)
  expect(await log.read(answering(line(125_000, 'a')), 10)).toMatchObject({
    lines: [{ atMs: 95_000 }],
  })
})

test('ignores a clock difference below a second, and measures it once a minute', async () => {
  const { clock, log } = setUp()
  await log.compareClocks(clockAt(NOW_MS + 900))
  await log.compareClocks(clockAt(NOW_MS + 5_000))
  expect(log.offsetMs).toBe(0)

  clock.advanceNow(60_000)
  await log.compareClocks(clockAt(clock.wallMs() + 5_000))

  expect(log.offsetMs).toBe(5_000)
})

test('a line from the future is left unread, and the clocks are compared again at once', async () => {
  const { log } = setUp()
  await log.compareClocks(clockAt(NOW_MS))

  expect(await log.read(answering(line(125_000, 'a')), 10)).toHaveProperty('problem')
  expect(log.position).toEqual({ atMs: 90_000, lines: 0 })

  await log.compareClocks(clockAt(NOW_MS + 30_000))
  expect(log.offsetMs).toBe(30_000)
})

test.each([400, 500])('a call that fails with status %i keeps the position', async (status) => {
  const { log } = setUp()
  const failing: CallMachine = () =>
    Promise.resolve({ outcome: 'rejected', reason: 'refused', status })

  expect(await log.compareClocks(failing)).toEqual({ problem: 'refused' })
  expect(await log.read(failing, 10)).toEqual({ problem: 'refused', isAtPosition: status === 400 })
  expect(log.position).toEqual({ atMs: 90_000, lines: 0 })
})
