import { LIMITS } from '@rollcall/protocol'
import { expect, test } from 'vitest'
import { setUpPlane } from '../../testing/instances/plane-harness.ts'
import {
  checkNewProcessStart,
  checkProcessStart,
  compareProcess,
  isSameProcess,
  mayBeNewRelease,
} from './lifetime.ts'
import type { LiveRecord } from './record.ts'
import { lifetimeOf } from './stamp.ts'

const START_MS = 1_700_000_000_000
const { life, content } = registered()
const SAME = { lifetime: lifetimeOf(START_MS), facts: content }
const NEWER = { lifetime: lifetimeOf(START_MS + 1), facts: content }
const WITHOUT_START = { lifetime: undefined, facts: content }

function registered(): LiveRecord {
  const { register, record } = setUpPlane({ wallStartMs: START_MS })
  register({}, { metadata: { pid: '42' } }, START_MS)
  return record() as LiveRecord
}

test('orders processes by their start times', () => {
  expect(compareProcess(START_MS - 1, life)).toBe('older')
  expect(compareProcess(START_MS, life)).toBe('same')
  expect(compareProcess(START_MS + 1, life)).toBe('newer')
  expect(compareProcess(START_MS, null)).toBe('newer')
  expect(compareProcess(undefined, life)).toBe('none')
})

test('a new start time means a new process, unless an agent reports the same pid', () => {
  const byAgent = (pid: string) => ({
    ...NEWER,
    facts: { ...content, tags: ['agent'], metadata: { pid } },
  })

  expect(isSameProcess(NEWER, { life, content }, START_MS)).toBe(false)
  expect(isSameProcess(byAgent('42'), { life, content }, START_MS)).toBe(true)
  expect(isSameProcess(byAgent('43'), { life, content }, START_MS)).toBe(false)
})

test('a deregistration ends a process, but a closed connection does not', () => {
  const cancelled = { ...life, cancelled: true }
  const closed = { ...cancelled, evicted: true }
  const deregistered = { ...closed, principal: 'shop' }

  expect(isSameProcess(SAME, { life: cancelled, content }, START_MS)).toBe(false)
  expect(isSameProcess(SAME, { life: closed, content }, START_MS)).toBe(true)
  expect(isSameProcess(SAME, { life: deregistered, content }, START_MS)).toBe(false)
})

test('a client without a start time is the same process for a minute after its eviction', () => {
  const evicted = { life: { ...life, evicted: true, tombAtMs: START_MS }, content }

  expect(isSameProcess(WITHOUT_START, evicted, START_MS + 60_000)).toBe(true)
  expect(isSameProcess(WITHOUT_START, evicted, START_MS + 60_001)).toBe(false)
})

test('a client without a start time may be a new release, unless its checksum is unchanged', () => {
  const facts = { ...content, connection: 5 }

  expect(mayBeNewRelease(SAME, content)).toBe(false)
  expect(mayBeNewRelease(WITHOUT_START, content)).toBe(true)
  expect(mayBeNewRelease({ ...WITHOUT_START, facts }, facts)).toBe(false)
  expect(mayBeNewRelease({ ...WITHOUT_START, facts }, { ...facts, connection: 6 })).toBe(true)
})

test('rejects a start time that is in seconds, or too far in the future', () => {
  const latestMs = START_MS + LIMITS.sessionAheadMaxMs

  expect(() => checkProcessStart(LIMITS.sessionMin)).not.toThrow()
  expect(() => checkProcessStart(START_MS / 1_000)).toThrow('epoch milliseconds')
  expect(() => checkNewProcessStart(latestMs, START_MS)).not.toThrow()
  expect(() => checkNewProcessStart(latestMs + 1, START_MS)).toThrow('ahead of the clock')
})
