import { start } from '@rollcall/runtime'
import { FakeClock } from '@rollcall/runtime/testing'
import { expect, onTestFinished, test } from 'vitest'
import { unavailable } from '../../../catalog/engine/refusals.ts'
import { recordingLog } from '../../../testing/observers/recording-log.ts'
import type { MemberSample } from './member-activity.ts'
import { StartProgress } from './start-progress.ts'

const IDLE = {
  partialBytes: undefined,
  log: { appliedIndex: 0, committedIndex: 0, databaseBytes: 0, messageBytes: 0 },
}
const COPYING = { ...IDLE, partialBytes: 30 }
const LOADING = { ...IDLE, log: undefined }

function setUp(databaseBytes = () => Promise.resolve(100)) {
  const clock = new FakeClock()
  const { log, lines } = recordingLog()
  const announced: string[] = []
  const announceJoin = (raft: string) => Promise.resolve(void announced.push(raft))
  let sample: MemberSample = IDLE
  let isStalled = false
  const progress = new StartProgress({
    measure: () => Promise.resolve(sample),
    advertise: 'n2:7071',
    membership: () => ({ announceJoin, databaseBytes }),
    clock,
    log,
  })
  void progress.stalled.then(() => (isStalled = true))
  const running = start(progress)
  const stop = () => running[Symbol.asyncDispose]()
  onTestFinished(stop)
  const pass = async (seconds: number, measured: MemberSample) => {
    sample = measured
    await clock.advance(seconds * 1_000)
  }
  return { progress, pass, stop, lines, announced, isStalled: () => isStalled }
}

test('waits while the member copies and loads, and gives up after a minute without either', async () => {
  const { pass, isStalled } = setUp()
  await pass(50, IDLE)
  await pass(200, LOADING)
  await pass(200, COPYING)
  await pass(59, IDLE)
  expect(isStalled()).toBe(false)
  await pass(1, IDLE)
  expect(isStalled()).toBe(true)
})

test('shows an activity after the first seconds, and through short gaps', async () => {
  const { progress, pass } = setUp()
  await pass(5, COPYING)
  expect(progress.activity).toBeUndefined()
  await pass(1, COPYING)
  expect(progress.activity).toEqual({ kind: 'copying', copy: { receivedBytes: 30 } })
  await pass(4, IDLE)
  expect(progress.activity).toMatchObject({ copy: { receivedBytes: 30, totalBytes: 100 } })
  await pass(1, IDLE)
  expect(progress.activity).toBeUndefined()
})

test('shows no more than the whole database, and nothing once the member answers', async () => {
  const { progress, pass, stop } = setUp()
  await pass(10, { ...IDLE, partialBytes: 120 })
  expect(progress.activity).toMatchObject({ copy: { receivedBytes: 120, totalBytes: 120 } })
  await stop()
  expect(progress.activity).toBeUndefined()
})

test('keeps the place of the member only while it receives or loads a copy', async () => {
  const { pass, announced, lines } = setUp()
  await pass(11, LOADING)
  expect(announced).toEqual([])
  await pass(10, COPYING)
  await pass(10, LOADING)
  await pass(30, IDLE)
  expect(announced).toEqual(['n2:7071', 'n2:7071'])
  expect(lines.map((line) => /loading|copying/.exec(line)?.[0])).toEqual([
    'loading',
    'copying',
    'loading',
  ])
})

test('logs the progress although the other members do not answer', async () => {
  const { pass, lines } = setUp(() => Promise.reject(unavailable('No answer.', 'no_answer')))
  await pass(20, COPYING)
  expect(lines).toHaveLength(2)
})
