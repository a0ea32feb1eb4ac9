import type { CallMachine, MetricLine } from '@rollcall/sentinel'
import { expect, onTestFinished, test } from 'vitest'
import { Backlog } from './backlog.ts'
import { Delivery } from './delivery.ts'
import { MachineFetch } from './machine-fetch.ts'
import { checkpointIn, machineOf, type Batch, type Loss, type Progress } from './store.ts'
import { createParts, machine, NEVER, NOW_MS } from './testing/parts.ts'

const DAMAGED = 'damaged'
const range = (from: number, to: number) => Array.from({ length: to - from }, (_, at) => from + at)

/** A machine whose log has `rows`, as far as its clock has passed them, and a store in memory. */
function setUp({
  resources = 1,
  startS = -10,
  backlog = new Backlog(),
  saveEveryMs = 0,
  phaseMs = 0,
} = {}) {
  const parts = createParts()
  const { clock, log } = parts
  const site = {
    rows: range(-600, 600).flatMap((second) =>
      range(0, resources).map((at) => ({ second, resource: `r${at}` })),
    ),
    skewS: 0,
    isDown: false,
    refusesAll: false,
    /** How `clusterNode` hides the clock. A process has no resources before its first call. */
    hidesClock: undefined as 'no resources' | 'timeout' | undefined,
    isRegistryAway: false,
    calls: 0,
    doubts: [] as string[],
    storeReturns: Promise.resolve(),
    refused: [] as Loss[],
    batches: [] as Batch[],
    saves: [] as Progress[],
  }
  const call: CallMachine = async ({ name, params = {} }) => {
    await Promise.resolve((site.calls += 1))
    if (site.isDown) return { outcome: 'failed', reason: 'refused' }
    const timestamp = clock.wallMs() + site.skewS * 1_000
    if (name !== 'metric' && site.hidesClock === 'timeout')
      return { outcome: 'failed', reason: 'timeout' }
    if (name !== 'metric' && site.hidesClock) return { outcome: 'answered', text: '[]' }
    if (name !== 'metric')
      return { outcome: 'answered', text: JSON.stringify([{ resource: 'r', timestamp }]) }
    const atMs = (second: number) => NOW_MS + (second + site.skewS) * 1_000
    const logged = site.rows.filter(
      ({ second }) => atMs(second) >= Number(params['startTime']) && atMs(second + 1) <= timestamp,
    )
    const last = logged[Number(params['maxLines']) - 1]?.second ?? Infinity
    const found = logged.filter(({ second }) => second <= last)
    if (site.refusesAll || found.some(({ resource }) => resource === DAMAGED))
      return { outcome: 'rejected', reason: 'status 400', status: 400 }
    return {
      outcome: 'answered',
      text:
        found.map(({ second, resource }) => `${atMs(second)}|${resource}|1|0|1|0|0\n`).join('') +
        `${timestamp}|__system_load__|1|0|0|0|0\n${timestamp}|__cpu_usage__|1|0|0|0|0\n`,
    }
  }
  const write = async (batch: Batch) => {
    await site.storeReturns
    site.batches.push(batch)
    return site.refused.splice(0)
  }
  const delivery = new Delivery({
    ...parts,
    machine: machine(),
    writer: { start: undefined, write },
    save: (text) =>
      site.isRegistryAway
        ? Promise.reject(new Error('away'))
        : Promise.resolve(void site.saves.push(JSON.parse(text) as Progress)),
    saveEveryMs: () => saveEveryMs,
    signal: NEVER,
    backlog,
    quietLog: log,
  })
  const stop = new AbortController()
  onTestFinished(() => stop.abort())
  const atMs = NOW_MS + startS * 1_000
  const begin = (
    from: Progress = { position: { atMs, lines: 0 }, offsetMs: 0, readToMs: atMs },
  ) => {
    const doubt = (reason: string) => site.doubts.push(reason)
    const options = { call, doubt, permit: () => Promise.resolve(), delivery, backlog, clock }
    const fetch = new MachineFetch(from, {
      ...options,
      everyMs: 2_000,
      phaseMs,
      signal: stop.signal,
    })
    return { fetch, ended: fetch.run() }
  }
  const secondOf = ({ atMs: ms }: MetricLine) => (ms - NOW_MS) / 1_000
  return {
    ...parts,
    site,
    delivery,
    backlog,
    begin,
    stop: () => stop.abort(),
    async pass(seconds: number) {
      for (let left = seconds; left >= 0; left -= 2)
        await clock.advance(left === seconds ? 0 : 2_000)
    },
    stored: () => site.batches.flatMap(({ lines }) => lines.map(secondOf)),
    losses: () => site.batches.flatMap(({ losses }) => losses),
  }
}

test('stores each second once, and saves where it has stopped', async () => {
  const t = setUp()
  const { fetch, ended } = t.begin()
  await t.pass(6)
  t.stop()
  expect(await ended).toBeUndefined()
  await t.delivery.end(fetch.progress)
  expect(t.stored()).toEqual(range(-10, 6))
  expect(t.site.calls).toBe(5)
  expect(t.site.batches.map(({ isLast }) => isLast)).toEqual([false, false, false, false, true])
  expect(t.site.saves.at(-1)).toEqual({
    position: { atMs: NOW_MS + 5_000, lines: 1 },
    offsetMs: 0,
    readToMs: NOW_MS + 6_000,
  })
  expect([t.losses(), t.site.doubts, t.backlog.lines]).toEqual([[], [], 0])
})

test('calls at its own phase', async () => {
  const t = setUp({ phaseMs: 300 })
  t.begin()
  await t.pass(4)
  expect(t.site.batches.map(({ progress }) => progress.readToMs - NOW_MS)).toEqual([
    0, 1_700, 3_700,
  ])
})

test('catches up without a pause, in pages', async () => {
  const t = setUp({ resources: 20, startS: -600 })
  t.begin()
  await t.pass(0)
  expect(t.site.batches.map(({ lines }) => lines.length)).toEqual([400, 5_000, 5_000, 1_600])
  expect(t.site.saves.map(({ readToMs }) => (readToMs - NOW_MS) / 1_000)).toEqual([
    -581, -331, -81, 0,
  ])
})

test.each([3_600, -1_200])(
  'corrects a clock that differs by %i s, also after a hand-over',
  async (skewS) => {
    const t = setUp()
    t.site.skewS = skewS
    const { fetch } = t.begin()
    await t.pass(0)
    expect(t.stored()).toEqual(range(-10, 0))
    const next = setUp()
    next.site.skewS = skewS
    next.begin(fetch.progress)
    await next.pass(2)
    expect([next.stored(), next.site.calls, t.losses()]).toEqual([[0, 1], 2, []])
  },
)

test.each([
  [-2, []],
  [-30, [{ seconds: 30, reason: expect.stringContaining('its clock was set back') }]],
])('counts the loss if a clock is set by %i s', async (skewS, losses) => {
  const t = setUp()
  t.begin()
  await t.pass(0)
  t.site.skewS = skewS
  await t.pass(130)
  expect(t.losses()).toEqual(losses)
})

test.each(['no resources', 'timeout'] as const)(
  'counts no loss for a clock that was always behind, and could not be read at first: %s',
  async (hidesClock) => {
    const t = setUp({ startS: -300 })
    Object.assign(t.site, { skewS: -122, hidesClock })
    t.begin()
    await t.pass(4)
    t.site.hidesClock = undefined
    await t.pass(70)
    expect([t.losses(), t.stored().length, t.stored().at(-1)]).toEqual([[], 178 + 74, 73])

    t.site.skewS -= 30
    await t.pass(70)
    expect(t.losses()).toMatchObject([{ seconds: 30 }])
  },
)

test.each([
  { hidesClock: 'no resources', skewS: -122, losses: [] },
  { hidesClock: undefined, skewS: 0, losses: [{ seconds: 122 }] },
])('tells the next owner whether the clock is known: %o', async ({ hidesClock, skewS, losses }) => {
  const first = setUp({ startS: -300 })
  Object.assign(first.site, { skewS, hidesClock })
  first.begin()
  await first.pass(0)
  const next = setUp()
  next.site.skewS = -122
  next.begin(checkpointIn(Buffer.from(JSON.stringify(first.site.saves.at(-1)))))
  await next.pass(70)
  expect(next.losses()).toMatchObject(losses)
  expect(next.site.batches.at(-1)?.progress).not.toHaveProperty('isOffsetAssumed')
})

test('says once that a log is shared, or its names are garbled', async () => {
  const t = setUp()
  t.site.rows = [-5, -4, -5, 0, 1, 0].map((second) => ({
    second,
    resource: second < 0 ? 'r' : '??',
  }))
  t.begin()
  await t.pass(6)
  expect(t.site.doubts).toEqual([
    expect.stringContaining('use.pid'),
    expect.stringContaining('garbles'),
  ])
})

test('saves no more often than it may, and not for an idle machine', async () => {
  const t = setUp({ saveEveryMs: 10_000 })
  t.site.rows = t.site.rows.filter(({ second }) => second < 30)
  t.begin()
  await t.pass(100)
  expect(t.site.saves).toHaveLength(4)
  expect(t.site.saves.at(-1)?.position.atMs).toBe(NOW_MS + 29_000)
})

test('reads on while the store is away, so that the machine may stop meanwhile', async () => {
  const t = setUp()
  let comeBack = () => {}
  t.site.storeReturns = new Promise((resolve) => (comeBack = resolve))
  const { fetch, ended } = t.begin()
  await t.pass(60)
  t.site.isDown = true
  await t.pass(6)
  expect(await ended).toBe('refused')
  expect([t.site.saves, t.backlog.lines]).toEqual([[], 70])
  const delivered = t.delivery.end(fetch.progress)
  comeBack()
  await delivered
  expect([t.stored(), t.site.batches.length, t.warnings]).toEqual([range(-10, 60), 3, []])
})

test.each([
  [false, []],
  [true, [{ seconds: 60, reason: 'it stopped answering while the store was away or slow' }]],
])(
  'leaves the lines in the log while the backlog is full; machine stops: %s',
  async (isDown, losses) => {
    const t = setUp()
    const { fetch } = t.begin()
    await t.pass(0)
    t.backlog.lines += 300_000
    await t.pass(60)
    expect(t.site.calls).toBe(2)
    t.backlog.lines -= 1
    t.site.isDown = isDown
    await t.pass(6)
    await t.delivery.end(fetch.progress)
    expect([t.stored(), t.losses()]).toEqual([range(-10, isDown ? 0 : 66), losses])
  },
)

test('goes on after two failures, and ends at the third in a row', async () => {
  const t = setUp()
  const { ended } = t.begin()
  for (const isDown of [false, true, true, false, true, true, false]) {
    t.site.isDown = isDown
    await t.pass(2)
  }
  expect(t.stored()).toEqual(range(-10, 14))
  t.site.isDown = true
  await t.pass(6)
  expect([await ended, t.warnings]).toEqual(['refused', []])
})

test.each([
  ['has lost its start', -100, [{ seconds: 200, reason: 'its log does not reach back that far' }]],
  ['is empty', 100, [{ seconds: 300, reason: 'its log does not reach back that far' }]],
  ['lacks only what was read', -290, []],
])('counts what is missing if the log of a machine that returns %s', async (_, firstS, losses) => {
  const t = setUp()
  t.site.rows = t.site.rows.filter(({ second }) => second >= firstS)
  t.begin({
    position: { atMs: NOW_MS - 500_000, lines: 1 },
    offsetMs: 0,
    readToMs: NOW_MS - 300_000,
  })
  await t.pass(20)
  expect([t.stored(), t.losses()]).toEqual([range(Math.min(firstS, 20), 20), losses])
  expect(t.warnings).toEqual(
    losses.map(
      ({ seconds, reason }) =>
        `metrics are lost: ${seconds} seconds of shop/10.0.0.7:8719, because ${reason}.`,
    ),
  )
})

test('loses only the damaged seconds of a log', async () => {
  const t = setUp({ startS: -100 })
  t.site.rows = t.site.rows.map((row) =>
    [-50, -49, 30].includes(row.second) ? { ...row, resource: DAMAGED } : row,
  )
  t.begin()
  await t.pass(50)
  expect(t.stored()).toEqual([...range(-100, -50), ...range(-48, 30), ...range(31, 50)])
  const reason = 'its log is damaged there (status 400)'
  expect(t.losses()).toEqual([
    { seconds: 2, reason },
    { seconds: 1, reason },
  ])
})

test('counts the damaged seconds that the last call was too early for', async () => {
  const t = setUp()
  t.site.rows = [-5, -2, -1, 0].map((second) => ({
    second,
    resource: [-2, -1].includes(second) ? DAMAGED : 'r',
  }))
  t.begin({ position: { atMs: NOW_MS - 5_000, lines: 1 }, offsetMs: 0, readToMs: NOW_MS })
  await t.pass(8)
  expect([t.stored(), t.losses()]).toMatchObject([[0], [{ seconds: 3 }]])
})

test('counts unreadable lines once, and what the store refuses', async () => {
  const t = setUp()
  t.site.rows = [-3, -2].flatMap((second) =>
    ['r', 'x'.repeat(2_000)].map((resource) => ({ second, resource })),
  )
  t.site.refused = [{ seconds: 7, reason: 'old' }]
  t.begin()
  await t.pass(6)
  expect(t.losses()).toEqual([
    { seconds: 2, reason: 'some of their lines are unreadable' },
    { seconds: 7, reason: 'old' },
  ])
})

test('saves nothing behind a batch that has failed', async () => {
  const t = setUp()
  t.site.storeReturns = Promise.reject(new Error('given up'))
  const { fetch, ended } = t.begin()
  await expect(t.during(ended)).rejects.toThrow('given up')
  await expect(t.delivery.end(fetch.progress)).rejects.toThrow('given up')
  expect([t.site.saves, t.backlog.lines]).toEqual([[], 0])
})

test('writes no batch that waits behind one that fails', async () => {
  const t = setUp()
  let fail = (_error: Error) => {}
  t.site.storeReturns = new Promise((_, reject) => (fail = reject))
  t.begin()
  await t.pass(2)
  t.site.storeReturns = Promise.resolve()
  fail(new Error('given up'))
  await expect(t.delivery.stored()).rejects.toThrow('given up')
  expect([t.site.batches, t.backlog.lines]).toEqual([[], 0])
})

test('saves again after a failure, also if the machine has become idle', async () => {
  const t = setUp()
  t.site.rows = [{ second: -1, resource: 'r' }]
  t.site.isRegistryAway = true
  t.begin()
  await t.pass(0)
  t.site.isRegistryAway = false
  await t.pass(6)
  expect([t.site.saves.length, t.warnings]).toEqual([1, ['could not save a checkpoint: away']])
})

test('counts no loss for a machine that was idle while nobody read it', async () => {
  const t = setUp()
  t.site.rows = [-500, -3].map((second) => ({ second, resource: 'r' }))
  const atMs = NOW_MS - 500_000
  t.begin({ position: { atMs, lines: 1 }, offsetMs: 0, readToMs: atMs })
  await t.pass(2)
  expect([t.stored(), t.losses()]).toEqual([[-3], []])
})

test('skips nothing if a machine refuses every request', async () => {
  const t = setUp()
  t.site.refusesAll = true
  const { fetch, ended } = t.begin()
  const start = fetch.progress
  await t.pass(6)
  expect([await ended, fetch.progress, t.warnings]).toEqual(['status 400', start, []])
})

test('reads 16 large pages at a time, and passes on the turn of a machine that has stopped', async () => {
  const backlog = new Backlog()
  const ends: (() => void)[] = []
  const work = () => new Promise<void>((resolve) => ends.push(resolve))
  const stop = new AbortController()
  const pages = range(0, 19).map((at) =>
    backlog.withLargePage(at === 16 ? stop.signal : NEVER, work),
  )
  stop.abort()
  await expect(pages[16]).rejects.toThrow('aborted')
  const { clock } = createParts()
  for (const running of [16, 17, 18, 18]) {
    expect(ends).toHaveLength(running)
    ends[running - 16]?.()
    await clock.advance(0)
  }
  ends[3]?.()
  await clock.advance(0)
  for (const _ of range(0, 3)) void backlog.withLargePage(NEVER, work)
  await clock.advance(0)
  expect(ends).toHaveLength(20)
})

test('reads the checkpoints of other programs, and the addresses of shards', () => {
  const of = (text: string) => checkpointIn(Buffer.from(text))
  expect(of('5000')).toEqual({ position: { atMs: 5_000, lines: 0 }, offsetMs: 0, readToMs: 5_000 })
  for (const text of ['', 'x', '1.5', 'null', '{"position":{"atMs":1,"lines":1},"offsetMs":0}']) {
    expect(of(text)).toBeUndefined()
  }
  expect(machineOf('a/b/fd00::1:8719')).toMatchObject({
    app: 'a/b',
    id: 'fd00::1:8719',
    ip: 'fd00::1',
    port: 8719,
  })
  expect(machineOf('7')).toBeUndefined()
})
