import { FakeClock } from '@rollcall/runtime/testing'
import { secondOf, type CallMachine, type Command } from '@rollcall/sentinel'
import { expect, test } from 'vitest'
import { SharedLogs } from './shared-logs.ts'

/** The machine `a` has these counters, and a log with `rate` calls a second until two seconds ago. */
function setUp(counters: object[], rate: number, neighbourIp = '10.0.0.1') {
  const clock = new FakeClock()
  const nowMs = secondOf(clock.wallMs())
  const commands: Command[] = []
  const lines = Array.from(
    { length: 58 },
    (_, at) => `${nowMs - 60_000 + 1_000 * at}|GET_/pay|${rate}|0|${rate}|0|40|0|0|0`,
  )
  const rows = counters.map((own) => ({ resource: 'GET|/pay', timestamp: nowMs, ...own }))
  const call: CallMachine = async (command) => {
    commands.push(command)
    const text = command.name === 'metric' ? lines.join('\n') : JSON.stringify(rows)
    return { outcome: 'answered', text }
  }
  const logs = new SharedLogs(clock)
  logs.setMachines([
    { id: 'a', ip: '10.0.0.1', hostname: 'web' },
    { id: 'b', ip: neighbourIp, hostname: 'web' },
  ])
  return { clock, commands, lines, rows, logs, isShared: () => logs.isShared('a', call) }
}

test.each([
  ['a steady load', [{ oneMinutePass: 1_200, passQps: 10 }], 20, false],
  ['a load that has just risen', [{ oneMinutePass: 2_600, passQps: 500 }], 2, false],
  ['a log with too few calls', [{ oneMinutePass: 1_200, passQps: 20 }], 2, true],
  ['a log with too many calls', [{ oneMinutePass: 120, passQps: 2 }], 20, true],
  ['a log without the blocked calls', [{ oneMinutePass: 120, oneMinuteBlock: 900 }], 2, true],
  ['a log of a process that has had no call', [], 2, true],
])(
  'for %s, the counters %j and a logged rate of %i give %s',
  async (...[, counters, rate, expected]) => {
    expect(await setUp(counters, rate).isShared()).toBe(expected)
  },
)

test('does not call a machine that is alone on its host', async () => {
  const { commands, isShared } = setUp([], 2, '10.0.0.2')
  expect(await isShared()).toBe(false)
  expect(commands).toEqual([])
})

test('reuses a result for five seconds, and keeps it while the machine does not answer', async () => {
  const { clock, commands, logs, isShared } = setUp([], 2)
  await isShared()
  await clock.advance(4_999)
  await isShared()
  expect(commands).toHaveLength(2)
  await clock.advance(1)
  expect(await logs.isShared('a', async () => ({ outcome: 'answered', text: '<html>' }))).toBe(true)
})

test('compares only the busiest of 6,000 active resources', async () => {
  const others = Array.from({ length: 5_999 }, (_, at) => ({
    resource: `/${at}`,
    oneMinutePass: 9,
  }))
  const { commands, isShared } = setUp([...others, { oneMinutePass: 120 }], 2)
  expect(await isShared()).toBe(false)
  expect(commands[1]?.params).toMatchObject({ identity: 'GET_/pay' })
})

test('a log whose times go backwards is shared, even if its sum fits the counters', async () => {
  const { lines, isShared } = setUp([{ oneMinutePass: 240 }], 2)
  lines.push(...lines)
  expect(await isShared()).toBe(true)
})

test.each([
  ['a much shorter time', { successQps: 10, averageRt: 17 }, true],
  ['a shorter time', { successQps: 10, averageRt: 18 }, false],
  ['a longer time', { successQps: 10, averageRt: 85 }, false],
  ['a much longer time', { successQps: 10, averageRt: 86 }, true],
  ['three slow calls', { successQps: 3, averageRt: 900 }, true],
  ['two slow calls', { successQps: 2, averageRt: 900 }, false],
])('with equal rates and %s, the second comparison gives %j: %s', async (_, times, expected) => {
  const { clock, isShared } = setUp([{ oneMinutePass: 1_200, passQps: 10, ...times }], 20)
  const first = await isShared()
  await clock.advance(5_000)
  expect([first, await isShared()]).toEqual([false, expected])
})

test.each([
  ['stays missing from the log', [], true],
  ['appears in the log', [50], false],
])('a first burst that %s (%j) gives %s at the second comparison', async (_, calls, expected) => {
  const { clock, lines, isShared } = setUp([{ oneMinutePass: 50 }], 0)
  lines.length = 0
  const first = await isShared()
  lines.push(...calls.map((n) => `${secondOf(clock.wallMs())}|GET_/pay|${n}|0|${n}|0|1|0|0|0`))
  await clock.advance(5_000)
  expect([first, await isShared()]).toEqual([false, expected])
})

test('a log without the calls of a running resource is shared at once', async () => {
  const { lines, isShared } = setUp([{ oneMinutePass: 1_200, passQps: 10 }], 0)
  lines.length = 0
  expect(await isShared()).toBe(true)
})

test.each([
  [29, false],
  [30, true],
])('with %i logged seconds, another response time gives %s', async (seconds, expected) => {
  const slow = { oneMinutePass: 20 * seconds, passQps: 10, successQps: 10, averageRt: 900 }
  const { clock, lines, isShared } = setUp([slow], 20)
  lines.splice(0, lines.length - seconds)
  await isShared()
  await clock.advance(5_000)
  expect(await isShared()).toBe(expected)
})

test('the first bursts of two resources do not confirm each other', async () => {
  const { clock, lines, rows, isShared } = setUp([{ oneMinutePass: 50 }], 0)
  lines.length = 0
  await isShared()
  for (const row of rows) row.resource = '/other'
  await clock.advance(5_000)
  expect(await isShared()).toBe(false)
})

test('the log stays shared while a resource with few calls pauses between them', async () => {
  const { clock, lines, rows, isShared } = setUp([{ oneMinutePass: 30 }], 0)
  lines.length = 0
  const results = []
  for (const passQps of [1, 0, 1, 0]) {
    for (const row of rows) Object.assign(row, { passQps })
    results.push(await isShared())
    await clock.advance(5_000)
  }
  expect(results).toEqual([true, true, true, true])
})

test('a name that the client could not encode is not compared', async () => {
  const garbled = { resource: '/??', oneMinutePass: 1_200, passQps: 10 }
  expect(await setUp([{ oneMinutePass: 120 }, garbled], 2).isShared()).toBe(false)
})
