import { reasonOf, silentLog, untilAborted } from '@rollcall/runtime'
import { FakeClock } from '@rollcall/runtime/testing'
import { expect, test } from 'vitest'
import { Duties } from './duties.ts'

function setUp() {
  const clock = new FakeClock()
  const warnings: string[] = []
  const log = { ...silentLog, warn: (_: unknown, message: string) => warnings.push(message) }
  return { clock, warnings, duties: new Duties({ clock, log }) }
}

async function throwAtAbort(signal: AbortSignal): Promise<never> {
  await untilAborted(signal)
  throw reasonOf(signal)
}

test('a hand-over waits for the duties that it aborts, and allows new ones', async () => {
  const { clock, duties } = setUp()
  const events: string[] = []
  void duties.run({}, async (signal) => {
    await untilAborted(signal)
    await clock.sleep(5_000, new AbortController().signal)
    events.push('stopped')
  })
  void duties.handOver().then(() => events.push('handed over'))
  await clock.advance(0)
  await clock.advance(5_000)
  expect(events).toEqual(['stopped', 'handed over'])
  expect(await duties.run({}, async ({ aborted }) => aborted)).toBe(false)
  await duties.close()
  expect(await duties.run({}, async ({ aborted }) => aborted)).toBe(true)
})

test('gives up on a duty that ignores its signal, once', async () => {
  const { clock, duties, warnings } = setUp()
  void duties.run({ graceMs: 4_000 }, () => new Promise(() => {}))
  const handedOver = duties.handOver()
  await clock.advance(3_999)
  expect(warnings).toEqual([])
  await clock.advance(1)
  await handedOver
  await duties.close()
  expect(warnings).toEqual(['the work has not stopped'])
})

test('a duty that runs until the end hides only the abort of the hand-over', async () => {
  const { duties } = setUp()
  const own = new AbortController()
  const failWith = (reason: Error) => async (signal: AbortSignal) => {
    await untilAborted(signal)
    throw reason
  }
  const aborted = duties.runUntilEnd({ signal: own.signal }, throwAtAbort)
  own.abort()
  await expect(aborted).rejects.toMatchObject({ name: 'AbortError' })
  const ends = Promise.allSettled([
    duties.runUntilEnd({}, throwAtAbort),
    duties.runUntilEnd({}, failWith(new DOMException('Aborted.', 'AbortError'))),
    duties.runUntilEnd({}, failWith(new Error('broken'))),
    duties.run({}, throwAtAbort),
  ])
  await duties.close()
  expect(await ends).toMatchObject([
    { status: 'fulfilled' },
    { status: 'fulfilled' },
    { reason: { message: 'broken' } },
    { reason: { code: 'unavailable' } },
  ])
})
