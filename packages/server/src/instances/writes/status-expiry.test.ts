import { expect, test } from 'vitest'
import { recordingLog } from '../../testing/index.ts'
import { setUpPlane } from '../../testing/instances/plane-harness.ts'
import { testNodes, type TestNode } from '../../testing/instances/replication-harness.ts'
import type { StatusExpiry } from '../plane-options.ts'
import { reasonsOf } from '../record/reasons-codec.ts'
import type { Patch } from '../record/record.ts'

const OUT = 'out_of_service'
const DISABLE: Patch = { statusOverride: OUT, protocol: 'nacos' }
const DRAIN: Patch = { statusOverride: OUT }
const KEY = { env: 'default', service: 'web', zone: 'z1', id: 'a' }
const WARNING = 'warn: a registration inherited the status of an old update'

const expiry = (isApplied: boolean): StatusExpiry => ({
  protocol: 'nacos',
  afterMs: 60_000,
  isApplied,
  option: 'expire',
})

/** Patches an instance, ends it, and registers it again after `goneMs`. */
function restart(patches: readonly Patch[], goneMs: number, isApplied = true) {
  const { log, lines } = recordingLog()
  const it = setUpPlane({ log, statusExpiry: expiry(isApplied) })
  it.register({}, { ttlMs: 9_000 })
  for (const patch of patches) it.plane.set(it.ref(), patch, { principal: 'ann' })
  while (it.shown()) it.run(250)
  it.run(goneMs)
  it.register()
  const record = it.record() ?? expect.unreachable()
  const warnings = (): string[] => lines.filter((line) => line.startsWith(WARNING))
  return { ...it, warnings, override: record.override, reasons: reasonsOf(record) }
}

test('by default, a registration inherits an old update with a warning', () => {
  const { override, warnings, register } = restart([DISABLE], 120_000, false)
  register()
  expect(override?.value).toBe(OUT)
  expect(warnings()).toEqual([
    expect.stringContaining(
      '"id":"a","protocol":"nacos","status":"out_of_service","endedMs":120000',
    ),
  ])
})

test.for([true, false])('an update holds for a minute, with expiry %s', (expires) => {
  const { override, warnings } = restart([DISABLE], 60_000, expires)
  expect([override?.value, warnings()]).toEqual([OUT, []])
})

test('an inherited drain causes no warning', () => {
  expect(restart([DRAIN], 120_000, false).warnings()).toEqual([])
})

test.for([OUT, 'up'] as const)('with the option, the status %s expires', (statusOverride) => {
  const it = restart([{ statusOverride, protocol: 'nacos' }], 60_250)
  expect([it.override?.value, it.warnings()]).toEqual([null, []])
  expect(it.entry()?.history.slice(-2)).toMatchObject([
    { event: 'override_lifted', detail: 'the update through "nacos" expired' },
    { event: 'registered' },
  ])
})

test.for<Patch>([
  DRAIN,
  { machineDrain: { machine: 'aa' } },
  { machineDrain: { machine: 'aa', hold: 'bb' } },
  { statusOverride: OUT, protocol: 'consul' },
])('the option keeps the reason %j', (other) => {
  const alone = restart([other], 120_000)
  for (const patches of [
    [other, DISABLE],
    [DISABLE, other],
  ]) {
    const { override, reasons } = restart(patches, 120_000)
    expect(override?.value).toBe(OUT)
    expect(reasons).toEqual(alone.reasons)
  }
})

test('the update of a running instance does not expire', () => {
  const it = setUpPlane({ statusExpiry: expiry(true) })
  it.register()
  it.plane.set(it.ref(), DISABLE)
  it.keepAlive(['a'], 120_000)
  it.register({}, { version: '2' })
  expect(it.record()?.override?.value).toBe(OUT)
})

/** Returns three nodes. The instance is at home on `a`, and disabled. Only `b` has the option. */
function setUpCluster() {
  const { start, run, links } = testNodes()
  const a = start('a', [])
  const b = start('b', ['a'], { statusExpiry: expiry(true) })
  const c = start('c', ['a'])
  run(5_000)
  a.plane.register({ ref: KEY, facts: { addresses: [], ttlMs: 9_000 } })
  a.plane.set(KEY, DISABLE)
  run(1_000)
  const isolate = (name: string): void => {
    for (const other of ['a', 'b', 'c'].filter((one) => one !== name)) {
      links.cut(name, other)
      links.cut(other, name)
    }
  }
  return { a, b, c, run, links, isolate }
}

const statusAt = ({ plane }: TestNode) => plane.core.table.find(KEY)?.record.override?.value

test('nodes without the option learn of the expiry', () => {
  const { a, b, c, run } = setUpCluster()
  run(90_000)
  b.register('a')
  run(1_000)
  expect([a, b, c].map(statusAt)).toEqual([null, null, null])
})

test.for([
  [50_000, OUT],
  [120_000, null],
] as const)('%i ms after the loss of its home, an instance registers as %s', ([ms, status]) => {
  const { b, c, run, isolate } = setUpCluster()
  isolate('a')
  run(ms)
  expect(b.ids()).toEqual([])
  b.register('a')
  run(1_000)
  expect([b, c].map(statusAt)).toEqual([status, status])
})

test('an instance of a lost node has not ended while protection keeps it visible', () => {
  const it = setUpPlane({ statusExpiry: expiry(true) })
  it.register()
  it.plane.set(it.ref(), DISABLE)
  const entry = it.entry() ?? expect.unreachable()
  entry.hideAtMs = it.plane.core.time.lastMs
  it.run(70_000)
  it.register()
  expect(it.record()?.override?.value).toBe(OUT)
})

test('a drain wins over an expiry at a node that has not received the drain', () => {
  const { a, b, c, run, links, isolate } = setUpCluster()
  run(20_000)
  isolate('b')
  a.register('a')
  a.plane.set(KEY, DRAIN)
  run(70_000)
  b.register('a')
  expect(statusAt(b)).toBeNull()

  links.healAll()
  run(30_000)

  expect([a, b, c].map(statusAt)).toEqual([OUT, OUT, OUT])
})
