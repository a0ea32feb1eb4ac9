import { INSTANCE_STATUSES, isName } from '@rollcall/protocol'
import { expect, test } from 'vitest'
import { endedRecord, liveRecord, WALL_MS } from '../../testing/instances/replication-harness.ts'
import { overrideProtocol, stampThrough } from './override-origin.ts'
import { labelOf, overrideSetBy, reasonsOf, storedReasons } from './reasons-codec.ts'
import { statusFor, type OwnReason, type Reasons } from './reasons.ts'
import type { InstanceRecord } from './record.ts'
import { stampAt } from './stamp.ts'

const OUT = 'out_of_service'
const machine = '0123456789abcdef'
const STAMP = { at: stampAt(WALL_MS + 1), by: { node: 'n'.repeat(128), inc: 1 } }
const by = (protocol: string | undefined, status: OwnReason['status'] = OUT) => ({
  protocol,
  status,
})

function recordWith(
  reasons: Reasons,
  label = labelOf(reasons),
  base = liveRecord(),
): InstanceRecord {
  const over = label === undefined ? STAMP : stampThrough(STAMP, label)
  return { ...base, override: { over, value: statusFor(reasons) } }
}

const OWN = [
  [],
  ...INSTANCE_STATUSES.flatMap((status) => [[by(undefined, status)], [by('eureka', status)]]),
  [by('nacos'), by('eureka', 'down')],
  [by('eureka'), by('consul'), by(undefined), by('nacos')],
]
const OF_MACHINE = [
  {},
  { drain: { machine } },
  { drain: { machine, hold: WALL_MS.toString(36) } },
  { returnedFrom: machine },
]
const ALL = OWN.flatMap((own) => OF_MACHINE.map((more): Reasons => ({ own, ...more })))

test('every combination of reasons survives the stamp, also on a node with the longest id', () => {
  for (const reasons of ALL) {
    const record = recordWith(reasons)
    expect(reasonsOf(record)).toEqual(reasons)
    expect(isName(record.override?.over.by.node ?? '')).toBe(true)
  }
})

test('the catalog keeps all reasons of a persistent instance', () => {
  for (const { own, drain } of ALL) {
    const status = statusFor({ own, drain })
    if (status === null) continue
    const setBy = overrideSetBy(
      recordWith({ own, drain, returnedFrom: drain ? undefined : machine }),
    )
    expect(storedReasons({ status, setBy }, {})).toEqual({ own, drain })
  }
})

test.each<[Reasons, string]>([
  [{ own: [by('nacos')] }, 'nacos'],
  [{ own: [by(undefined)] }, 'operator'],
])('a single reason has the form of earlier releases: %j', (reasons, setBy) => {
  expect(overrideSetBy(recordWith(reasons))).toBe(setBy)
  expect(labelOf(reasons)).toBe(setBy === 'nacos' ? setBy : 'operator:certain')
})

test('an earlier release ends an override at a deregistration only if no operator has a reason', () => {
  for (const reasons of ALL) {
    const isOfOperator = reasons.drain ?? reasons.own.some((one) => one.protocol === undefined)
    const expected = isOfOperator ? undefined : reasons.own.at(-1)?.protocol
    expect(overrideProtocol(recordWith(reasons))).toBe(expected)
  }
})

test('release 0.7.0 finds the status that its undo restores', () => {
  const drain = { machine }
  expect(labelOf({ own: [by('nacos'), by(undefined)], drain })).toMatch(`:${machine}:${OUT}::`)
  expect(labelOf({ own: [by('eureka', 'down')], drain })).toMatch(`:${machine}:down:eureka:`)
  expect(labelOf({ own: [], drain })).toBe(`operator:certain:machine:${machine}::`)
})

test.each([
  { below: 'down:', base: endedRecord('cancelled'), own: [by(undefined, 'down')] },
  { below: 'down:eureka', base: liveRecord(), own: [by('eureka', 'down')] },
  { below: 'down:eureka', base: endedRecord('cancelled'), own: [] },
  { below: 'down:eureka', base: liveRecord({ genMs: WALL_MS + 2 }), own: [] },
])('the drain of release 0.7.0 over $below has the reasons $own', ({ below, base, own }) => {
  const drain = { machine }
  const record = recordWith({ own, drain }, `operator:certain:machine:${machine}:${below}`, base)
  expect(reasonsOf(record)).toEqual({ own, drain })
})
