import { writeFileSync } from 'node:fs'
import { createServer, type IncomingHttpHeaders } from 'node:http'
import type { AddressInfo } from 'node:net'
import { join } from 'node:path'
import { escapeName, RegistryError } from '@rollcall/protocol'
import { rounds } from '@rollcall/runtime/testing'
import { COARSE, FINE, SeriesStore } from '@rollcall/sentinel'
import fc from 'fast-check'
import { expect, onTestFinished, test } from 'vitest'
import { RemoteStore } from './remote-store.ts'
import type { Batch, Checkpoint, MachineWriter } from './store.ts'
import { batchOf, createParts, line, machine, NEVER, newFolder, NOW_MS } from './testing/parts.ts'
import { Receiver } from './testing/receiver.ts'

const PASSED = 'sentinel_passed_total shop 10.0.0.7:8719 /pay'
const PASSED_5M = 'sentinel_passed_5m_total shop 10.0.0.7:8719 /pay'
const LOST = 'sentinel_lost_seconds_total shop 10.0.0.7:8719'

function setUp() {
  const parts = createParts()
  const receiver = new Receiver()
  const store = new RemoteStore(receiver, parts)
  const write = (writer: MachineWriter, batch: Batch) => parts.during(writer.write(batch, NEVER))
  const points = (key: string) =>
    receiver.series.get(key)?.map(([atMs, value]) => [(atMs - NOW_MS) / 1_000, value])
  return { ...parts, receiver, store, write, points }
}

const checkpointOf = (writer: MachineWriter, { progress }: Batch) =>
  JSON.parse(JSON.stringify({ ...progress, totals: writer.totals?.() })) as Checkpoint

test('sends the counters that have grown, with the original names', async () => {
  const { store, receiver, write } = setUp()
  const resource = 'GET:/"\\d"/订单'
  const calls = { resource, passed: 5, blocked: 3, ended: 4, failed: 2, responseMs: 25 }
  const writer = store.open(machine(1, escapeName('订单')), undefined)
  await write(writer, batchOf([line(0, calls), line(0), line(1, calls)]))
  const fine = [...receiver.series.keys()].filter((key) => !key.includes('_5m_'))
  expect(Object.fromEntries(fine.map((key) => [key, receiver.last(key)]))).toEqual({
    [`sentinel_passed_total 订单 10.0.0.7:1 ${resource}`]: 10,
    [`sentinel_blocked_total 订单 10.0.0.7:1 ${resource}`]: 6,
    [`sentinel_completed_total 订单 10.0.0.7:1 ${resource}`]: 8,
    [`sentinel_failed_total 订单 10.0.0.7:1 ${resource}`]: 4,
    [`sentinel_response_seconds_total 订单 10.0.0.7:1 ${resource}`]: 0.2,
    'sentinel_passed_total 订单 10.0.0.7:1 /pay': 1,
  })
})

test('sends one sample for a step, and the total so far after an idle time', async () => {
  const { store, receiver, write, points } = setUp()
  const writer = store.open(machine(), undefined)
  await write(writer, batchOf([7, 8, 9, 10, 11, 71, 132].map((second) => line(second))))
  expect(points(PASSED)).toEqual([
    [7, 0],
    [10, 3],
    [12, 5],
    [72, 6],
    [132, 6],
    [133, 7],
  ])
  expect(points(PASSED_5M)).toEqual([[7, 0]])

  const idle = (seconds: number) => {
    const { progress } = batchOf([line(132)])
    return batchOf([], { progress: { ...progress, readToMs: NOW_MS + seconds * 1_000 } })
  }
  await write(writer, idle(302))
  expect(receiver.requests).toBe(1)
  await write(writer, idle(303))
  expect(points(PASSED_5M)).toEqual([
    [7, 0],
    [133, 7],
  ])
})

test('counts a line that Sentinel adds to a second later', async () => {
  const { store, receiver, write } = setUp()
  const first = store.open(machine(), undefined)
  const batch = batchOf([line(0), line(1, { resource: 'other' })])
  await write(first, batch)
  const second = store.open(machine(), checkpointOf(first, batch))
  expect(await write(second, batchOf([line(1)], { isLast: true }))).toEqual([])
  expect([receiver.last(PASSED), receiver.last(PASSED_5M), receiver.requests]).toEqual([2, 2, 2])
})

test('every step has its calls, whenever fetchers are killed', async () => {
  const turn = fc.record({
    pauseS: fc.constantFrom(0, 0, 0, 1, 7, 59, 60, 285, 299, 300, 700),
    seconds: fc.array(fc.subarray(['/pay', '/rare']), { minLength: 1, maxLength: 12 }),
    then: fc.constantFrom('go on', 'go on', 'save', 'hand over', 'kill', 'kill'),
  })
  const turns = fc.array(turn, { minLength: 1, maxLength: 12 })
  const check = fc.asyncProperty(turns, async (all) => {
    const { store, receiver, write } = setUp()
    const lines: ReturnType<typeof line>[] = []
    let saved = { at: 0, checkpoint: undefined as Checkpoint | undefined }
    let [writer, at, second] = [store.open(machine(), undefined), 0, 0]
    for (const { pauseS, seconds, then } of [
      ...all,
      { pauseS: 0, seconds: [['/end']], then: 'hand over' },
    ]) {
      second += pauseS
      for (const resources of [['/first'], ...seconds]) {
        lines.push(...resources.map((resource) => line(second, { resource, passed: second + 1 })))
        second += 1
      }
      const batch = batchOf(lines.slice(at), { isLast: then === 'hand over' })
      expect(await write(writer, batch)).toEqual([])
      at = lines.length
      if (then === 'save' || then === 'hand over')
        saved = { at, checkpoint: checkpointOf(writer, batch) }
      if (then === 'kill' || then === 'hand over') {
        ;[writer, at] = [store.open(machine(), saved.checkpoint), saved.at]
      }
    }
    for (const { stepMs, idleMs, names } of [FINE, COARSE]) {
      for (const resource of ['/pay', '/rare']) {
        const key = `${names.passed} shop 10.0.0.7:8719 ${resource}`
        const starts = Array.from(
          { length: (1_000 * second) / stepMs + 2 },
          (_, n) => NOW_MS + n * stepMs,
        )
        const made = (fromMs: number) =>
          lines
            .filter(
              (one) =>
                one.resource === resource && one.atMs >= fromMs && one.atMs < fromMs + stepMs,
            )
            .reduce((sum, { passed }) => sum + passed, 0)
        const stored = (fromMs: number) => receiver.growth(key, [fromMs, fromMs + stepMs], idleMs)
        expect({ [key]: starts.map(stored) }).toEqual({ [key]: starts.map(made) })
      }
    }
  })
  await fc.assert(check, { numRuns: rounds(40, 500) })
})

test('gives a counter a first sample when it grows just after a hand-over', async () => {
  const { store, write, points } = setUp()
  const first = store.open(machine(), undefined)
  const batch = batchOf([line(0), line(1_000, { resource: 'other' })])
  await write(first, batch)
  await write(
    store.open(machine(), checkpointOf(first, batch)),
    batchOf([line(1_003), line(1_004)]),
  )
  expect(points(PASSED)?.slice(2)).toEqual([
    [1_003, 1],
    [1_005, 3],
  ])
})

test('keeps the long step of an idle counter, if a fetcher is killed just after that step', async () => {
  const { store, receiver, write } = setUp()
  const lines = [line(0), line(0, { resource: 'busy' }), line(301, { resource: 'busy' })]
  await write(store.open(machine(), undefined), batchOf(lines))
  await write(store.open(machine(), undefined), batchOf(lines, { isLast: true }))
  expect(receiver.last(PASSED_5M)).toBe(1)
})

test('a machine whose samples are repeated harms no other machine of its request', async () => {
  const { store, receiver, write, during } = setUp()
  await write(store.open(machine(), undefined), batchOf([line(0), line(1)]))
  const writers = [8719, 8720].map((port) => store.open(machine(port), undefined))
  const batch = batchOf([line(0), line(1), line(2)])
  expect(await during(Promise.all(writers.map((one) => one.write(batch, NEVER))))).toEqual([[], []])
  expect([receiver.last(PASSED), receiver.last(PASSED.replace('8719', '8720'))]).toEqual([3, 3])
})

test('reports the seconds that are too old for the store, and asks it only once about them', async () => {
  const { store, receiver, write, clock } = setUp()
  receiver.oldestMs = NOW_MS + 25_000
  const batch = batchOf(Array.from({ length: 40 }, (_, second) => line(second)))
  const lost = [{ seconds: 30, reason: expect.stringMatching(/\(out of bounds\).*_time_window$/) }]
  expect(await write(store.open(machine(), undefined), batch)).toEqual(lost)
  expect(receiver.last(PASSED)).toBe(40)

  receiver.requests = 0
  expect(await write(store.open(machine(1), undefined), batch)).toEqual(lost)
  expect(receiver.requests).toBe(3)

  receiver.oldestMs = NOW_MS + 15_000
  await clock.advance(60_000)
  expect(await write(store.open(machine(2), undefined), batch)).toMatchObject([{ seconds: 20 }])
})

test('loses only what is too old, if the counters of a batch end at different times', async () => {
  const { store, receiver, write } = setUp()
  receiver.oldestMs = NOW_MS + 3_000
  const lines = [line(0, { resource: 'early' }), line(5), line(6), line(7, { resource: 'late' })]
  expect(await write(store.open(machine(), undefined), batchOf(lines))).toMatchObject([
    { seconds: 1 },
  ])
  expect(receiver.last(PASSED)).toBe(2)
})

test('states the totals of a machine with another clock at their own time', async () => {
  const { store, write, points } = setUp()
  const first = store.open(machine(), undefined)
  await write(first, batchOf([line(0)]))
  const progress = {
    position: { atMs: NOW_MS + 100_000, lines: 1 },
    offsetMs: 100_000,
    readToMs: NOW_MS,
  }
  await write(
    store.open(machine(), checkpointOf(first, batchOf([], { progress }))),
    batchOf([line(1)]),
  )
  expect(points(PASSED)).toEqual([
    [0, 0],
    [1, 1],
    [2, 2],
  ])
})

test('counts losses in a series that survives a hand-over', async () => {
  const { store, write, points, clock } = setUp()
  const losses = [3, 4].map((seconds) => ({ seconds, reason: 'x' }))
  const first = store.open(machine(), undefined)
  await write(first, batchOf([], { losses }))
  await clock.advance(10_000 - (clock.wallMs() - NOW_MS))
  await write(store.open(machine(), checkpointOf(first, batchOf([]))), batchOf([], { losses }))
  expect(points(LOST)).toEqual([
    [-1, 0],
    [0, 7],
    [9, 7],
    [10, 14],
  ])
})

test('skips a series that the store refuses, and states the others again', async () => {
  const { store, receiver, write } = setUp()
  const refusal = { status: 400, text: 'label value\ntoo long' }
  receiver.script = (keys) => (keys.some((key) => key.endsWith('long')) ? refusal : undefined)
  const writer = store.open(machine(), undefined)
  expect(await write(writer, batchOf([line(0), line(0, { resource: 'long' })]))).toEqual([
    { seconds: 1, reason: 'the store refuses their samples (label value too long)' },
  ])
  receiver.script = () => undefined
  await write(writer, batchOf([]))
  expect(receiver.last(PASSED)).toBe(1)
})

test.each([400, 401, 404, 429, 500, 503])(
  'loses nothing while all writes get %i',
  async (status) => {
    const { store, receiver, clock, during, warnings } = setUp()
    receiver.script = () => ({ status, text: 'not now' })
    const written = store.open(machine(), undefined).write(batchOf([line(0)]), NEVER)
    for (let step = 0; step < 18; step += 1) await clock.advance(5_000)
    receiver.script = () => undefined
    expect(await during(written)).toEqual([])
    expect(receiver.last(PASSED)).toBe(1)
    const failure = expect.stringContaining(`retrying: http://store/write answered ${status}`)
    expect(warnings).toEqual([failure, failure, 'the store takes metrics again: '])
  },
)

test.each([307, 408, 429, 500, 503])(
  'loses nothing while writes with samples get %i, although empty writes succeed',
  async (status) => {
    const { store, receiver, clock, during } = setUp()
    receiver.script = (keys) => (keys.length > 0 ? { status, text: 'too many samples' } : undefined)
    const written = store.open(machine(), undefined).write(batchOf([line(0)]), NEVER)
    for (let step = 0; step < 18; step += 1) await clock.advance(5_000)

    receiver.script = () => undefined

    expect(await during(written)).toEqual([])
    expect(receiver.last(PASSED)).toBe(1)
  },
)

test.each([400, 403, 404, 406, 413, 451])(
  'does not retry samples that get %i, and stores those of other machines',
  async (status) => {
    const { store, receiver, during } = setUp()
    const refused: string[] = []
    receiver.script = (keys) => {
      if (!keys.some((key) => key.endsWith('<script>'))) return undefined
      refused.push(keys.join())
      return { status, text: 'blocked' }
    }
    const writes = [
      store.open(machine(1), undefined).write(batchOf([line(0, { resource: '<script>' })]), NEVER),
      store.open(machine(), undefined).write(batchOf([line(0)]), NEVER),
    ]
    const reason = `the store refuses their samples (${status === 403 ? 'status 403' : 'blocked'})`
    expect(await during(Promise.all(writes))).toEqual([[{ seconds: 1, reason }], []])
    expect(receiver.last(PASSED)).toBe(1)
    // The common request, and then one request for each of the three samples.
    expect(refused).toHaveLength(4)
  },
)

test.each([
  [400, 'no'],
  [401, 'the token is too old'],
  [404, 'no'],
])('sends only empty requests while every request gets %i', async (status, text) => {
  const { store, receiver, clock, during, write } = setUp()
  const sizes: number[] = []
  receiver.script = (keys) => (sizes.push(keys.length), { status, text })
  const writer = store.open(machine(), undefined)
  const written = writer.write(batchOf([line(0)]), NEVER)
  for (let step = 0; step < 18; step += 1) await clock.advance(5_000)
  expect(sizes.filter((size) => size > 0)).toHaveLength(1)
  expect(sizes.length).toBeLessThan(50)

  receiver.script = () => undefined
  expect(await during(written)).toEqual([])
  receiver.requests = 0
  await write(writer, batchOf([line(1)]))
  expect([receiver.last(PASSED), receiver.requests]).toEqual([2, 1])
})

test('sends the headers of remote write 1.0, of which a file can replace only the user agent', async () => {
  const seen: IncomingHttpHeaders[] = []
  const server = createServer(({ headers }, response) => {
    seen.push(headers)
    response.end('a body that the sender must ignore'.repeat(50_000))
  })
  await new Promise<void>((resolve) => server.listen(0, '127.0.0.1', resolve))
  onTestFinished(() => void server.close())
  const url = `http://127.0.0.1:${(server.address() as AddressInfo).port}`
  const headersFile = join(newFolder(), 'headers')
  writeFileSync(headersFile, 'Content-Encoding: gzip\nX-Scope-OrgID: a\n')
  const parts = createParts()
  const series = await SeriesStore.open({ url, headersFile }, { ...parts, option: '' })
  await using store = new RemoteStore(series, parts)
  await store.check(NEVER)
  expect(parts.warnings).toEqual([])
  expect(seen[0]).toMatchObject({
    'content-encoding': 'snappy',
    'content-type': 'application/x-protobuf',
    'user-agent': 'rollcall/1.2.3',
    'x-prometheus-remote-write-version': '0.1.0',
    'x-scope-orgid': 'a',
  })
  writeFileSync(headersFile, 'User-Agent: x\n')
  await store.check(NEVER)
  expect(seen.at(-1)).toMatchObject({ 'user-agent': 'x' })
})

test('does not send what a fetcher has given up', async () => {
  const { store, receiver, clock } = setUp()
  const stop = new AbortController()
  const written = store.open(machine(), undefined).write(batchOf([line(0)]), stop.signal)
  stop.abort(new Error('lost'))
  await expect(written).rejects.toThrow('lost')
  await clock.advance(1_000)
  expect(receiver.requests).toBe(0)
})

test.each([
  [404, 'off', /answered 404 \(off\)\. The URL usually ends in/],
  [302, '<html>', /answered 302 \(status 302\)/],
  [401, 'bad token s3cret', /answered 401\. Check --remote-headers, or/],
  [400, 'to an HTTPS server', /Use https:/],
])('refuses to start with a store that answers %i', async (status, text, message) => {
  const { store, receiver } = setUp()
  receiver.script = () => ({ status, text })
  await expect(store.check(NEVER)).rejects.toThrow(message)
})

test.each([
  ['untrusted', /^No\. Give its CA certificate with --remote-ca\.$/],
  ['absent', /^No\.$/],
])('refuses to start if TLS is %s', async (tls, message) => {
  const { store, receiver } = setUp()
  receiver.post = () =>
    Promise.reject(new RegistryError('unavailable', 'No.', { details: { tls } }))
  await expect(store.check(NEVER)).rejects.toThrow(message)
})

test('starts while the store is away', async () => {
  const { store, receiver, warnings } = setUp()
  await store.check(NEVER)
  receiver.script = () => ({ status: 429, text: 'slow down' })
  await store.check(NEVER)
  receiver.post = () => Promise.reject(new RegistryError('unavailable', 'refused'))
  await store.check(NEVER)
  expect(warnings).toEqual([
    expect.stringMatching(/answered 429 \(slow down\)\.$/),
    'the store is away, starting all the same: refused',
  ])
})

test('counts the resources together that a checkpoint cannot hold, until old ones make room', async () => {
  const { store, receiver, write } = setUp()
  const writer = store.open(machine(), undefined)
  const most = { passed: 999_999_999_999, blocked: 999_999_999_999, failed: 999_999_999_999 }
  const many = Array.from({ length: 1_000 }, (_, id) =>
    line(0, { ...most, resource: `/订单/${id}` }),
  )
  const batch = batchOf(many)
  await write(writer, batch)
  const saved = checkpointOf(writer, batch)
  expect(Buffer.byteLength(JSON.stringify(saved))).toBeLessThan(65_536)
  const keys = [...receiver.series.keys()].filter((key) => key.startsWith('sentinel_passed_total'))
  expect(keys.length).toBeGreaterThan(500)
  expect(keys.reduce((sum, key) => sum + (receiver.last(key) ?? 0), 0)).toBe(1_000 * most.passed)

  const next = store.open(machine(), saved)
  await write(next, batchOf([line(86_399), line(86_400)]))
  expect(receiver.last(PASSED)).toBe(2)
  expect(next.totals?.()).toMatchObject({
    resources: [['/pay', NOW_MS + 86_400_000, 2, 0, 0, 0, 0]],
  })
})

test('ignores totals of another form', async () => {
  const { store, receiver, write } = setUp()
  const totals = { lostSeconds: 'x', resources: [7, ['/pay'], ['/pay', 1, null], [1, 2, 3]] }
  const writer = store.open(machine(), { ...batchOf([]).progress, totals })
  expect(writer.totals?.()).toEqual({ resources: [], lostSeconds: 0 })
  await write(writer, batchOf([line(1)]))
  expect(receiver.last(PASSED)).toBe(1)
})
