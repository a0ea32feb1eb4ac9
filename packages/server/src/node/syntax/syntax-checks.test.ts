import { EventEmitter } from 'node:events'
import { FakeClock } from '@rollcall/runtime/testing'
import { expect, test } from 'vitest'
import type { CheckedValue } from '../../catalog/index.ts'
import { firstRefusal } from './first-refusal.ts'
import { SyntaxChecks } from './syntax-checks.ts'

const MIB = 1_024 * 1_024
const json = (key: string, bytes: number, text = '1') => [
  { key: `${key}.json`, flags: undefined, isStrict: false, value: Buffer.from(text.padEnd(bytes)) },
]

/** Answers when the test says so. `tests/src/node/settings.long.test.ts` has the real thread. */
class Thread extends EventEmitter {
  readonly asked: (readonly CheckedValue[])[] = []
  isEnded = false
  postMessage(values: readonly CheckedValue[]) {
    this.asked.push(values)
  }
  async terminate() {
    this.isEnded = true
    return 0
  }
}

function setUp() {
  const clock = new FakeClock()
  const threads: Thread[] = []
  const checks = new SyntaxChecks(clock, () => threads[threads.push(new Thread()) - 1] as Thread)
  const check = (values: CheckedValue[]) =>
    checks.check(values).then(
      () => 'valid',
      (error: unknown) => error,
    )
  const answer = async () => {
    const thread = threads.at(-1)
    thread?.emit('message', firstRefusal(thread.asked.at(-1) ?? []))
    await clock.advance(0)
  }
  return { clock, threads, check, answer }
}

test('short values and those without a format need no thread', async () => {
  const { check, threads } = setUp()
  expect(await check(json('a', 1_018))).toBe('valid')
  expect(await check(json('a', 9, '{'))).toMatchObject({ details: { key: 'a.json', line: 1 } })
  expect(
    await check([{ key: 'a', flags: undefined, isStrict: false, value: Buffer.alloc(MIB) }]),
  ).toBe('valid')
  expect(threads).toEqual([])
  void check(json('a', 1_019))
  expect(threads).toHaveLength(1)
})

test('one thread parses the smallest first, and ends when it is idle', async () => {
  const { check, threads, answer, clock } = setUp()
  const all = [json('a', 5_000), json('b', 9_000, '['), json('c', 2_000)].map(check)
  for (const _ of all) await answer()
  expect(threads[0]?.asked.map(([one]) => one?.key)).toEqual(['a.json', 'c.json', 'b.json'])
  expect(await Promise.all(all)).toMatchObject(['valid', { code: 'invalid_argument' }, 'valid'])
  await clock.advance(29_000)
  const late = check(json('d', 2_000))
  await clock.advance(9_000)
  await answer()
  expect([await late, threads.length, threads[0]?.isEnded]).toEqual(['valid', 1, false])
  await clock.advance(30_000)
  expect(threads[0]?.isEnded).toBe(true)
})

test.each([
  ['takes too long', undefined, 'limit_exceeded'],
  ['has no memory', 'ERR_WORKER_OUT_OF_MEMORY', 'limit_exceeded'],
  ['cannot start', 'ERR_WORKER_INIT_FAILED', 'unavailable'],
])('a thread that %s fails one write, and is replaced', async (_, cause, code) => {
  const { check, threads, answer, clock } = setUp()
  const [first, second] = [json('a', 2_000), json('b', 2_000)].map(check)
  if (cause) threads[0]?.emit('error', Object.assign(new Error('no'), { code: cause }))
  await clock.advance(cause ? 0 : 10_000)
  expect(await first).toMatchObject({ code })
  await answer()
  expect([await second, ...threads.map(({ isEnded }) => isEnded)]).toEqual(['valid', true, false])
})

test('refuses a write at once while 16 MiB are waiting', async () => {
  const { check, answer } = setUp()
  const values = json('a', MIB - 6)
  const taken = Array.from({ length: 17 }, () => check(values))
  expect(await check(json('b', 2_000))).toMatchObject({ code: 'unavailable' })
  for (const _ of taken) await answer()
  expect(new Set(await Promise.all(taken))).toEqual(new Set(['valid']))
})
