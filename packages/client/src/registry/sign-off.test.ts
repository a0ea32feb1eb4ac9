import { EventEmitter } from 'node:events'
import { FakeClock } from '@rollcall/runtime/testing'
import { expect, test } from 'vitest'
import { signOffAtSignals, type SignalledProcess } from './sign-off.ts'

const SIGN_OFF_MS = 5_000

function setUp() {
  const events: string[] = []
  const clock = new FakeClock()
  const kill: SignalledProcess['kill'] = (pid, signal) => events.push(`${signal} to ${pid}`) > 0
  const process = Object.assign(new EventEmitter(), { pid: 7, kill })
  const connect = (takesMs = SIGN_OFF_MS) => {
    const signOff = async () => {
      await clock.sleep(takesMs, new AbortController().signal)
      events.push('signed off')
    }
    return signOffAtSignals(process, { signOff, atExit: () => events.push('at exit') }, clock)
  }
  const receive = async (signal: string, thenMs: number) => {
    process.emit(signal, signal)
    await clock.advance(thenMs)
  }
  return { events, clock, process, kill, connect, receive }
}

test('signs off at a signal, ends the process with it, and leaves nothing behind', async () => {
  const { events, process, kill, connect, receive } = setUp()
  connect()
  await receive('SIGTERM', SIGN_OFF_MS)
  expect(events).toEqual(['signed off', 'SIGTERM to 7'])
  expect([process.eventNames(), process.kill]).toEqual([[], kill])
})

test.each(['on', 'once'] as const)('leaves the end to a handler added with %s', async (add) => {
  const { events, process, connect, receive } = setUp()
  process[add]('SIGINT', () => events.push('handled'))
  connect()
  await receive('SIGINT', SIGN_OFF_MS)
  expect(events).toEqual(['handled', 'signed off'])
})

test('holds back the signal that the last listener sends again, and no other', async () => {
  const { events, process, connect, receive } = setUp()
  connect()
  process.once('SIGTERM', () => {
    process.kill(8, 'SIGTERM')
    process.kill(7, 'SIGUSR2')
    if (process.listenerCount('SIGTERM') === 0) process.kill(7)
  })
  await receive('SIGTERM', SIGN_OFF_MS)
  expect(events).toEqual(['SIGTERM to 8', 'SIGUSR2 to 7', 'signed off', 'SIGTERM to 7'])
})

test('lets signal-exit clean up only after the sign-off', async () => {
  const { events, process, connect, receive } = setUp()
  Object.assign(process, { __signal_exit_emitter__: { count: 1 } })
  process.on('SIGTERM', () => process.listenerCount('SIGTERM') === 1 && events.push('cleaned up'))
  connect()
  await receive('SIGTERM', SIGN_OFF_MS)
  expect(events).toEqual(['signed off', 'SIGTERM to 7'])
  await receive('SIGTERM', 0)
  expect(events.at(-1)).toBe('cleaned up')
})

test('does the most urgent if a handler exits during the sign-off', async () => {
  const { events, process, connect, receive } = setUp()
  connect()
  process.emit('exit')
  process.on('SIGTERM', () => process.emit('exit'))
  await receive('SIGTERM', 0)
  expect(events).toEqual(['at exit'])
})

test('ignores the echo of a signal, and ends at a later one without waiting', async () => {
  const { events, clock, connect, receive } = setUp()
  connect()
  await receive('SIGINT', 10)
  await receive('SIGINT', 990)
  expect(events).toEqual([])
  await receive('SIGINT', 0)
  expect(events).toEqual(['SIGINT to 7'])
  await clock.advance(SIGN_OFF_MS)
  expect(events).toEqual(['SIGINT to 7', 'signed off'])
})

test.each([
  [100, SIGN_OFF_MS],
  [SIGN_OFF_MS, 100],
])('ends a process after the last of its registries (%i and %i ms)', async (firstMs, secondMs) => {
  const { events, connect, receive } = setUp()
  connect(firstMs)
  connect(secondMs)
  await receive('SIGTERM', SIGN_OFF_MS)
  expect(events).toEqual(['signed off', 'signed off', 'SIGTERM to 7'])
})

test('does nothing after it was disposed', () => {
  const { process, connect } = setUp()
  connect()[Symbol.dispose]()
  expect(process.eventNames()).toEqual([])
})
