import { awaited, start, type Steps } from '@rollcall/runtime'
import { FakeClock } from '@rollcall/runtime/testing'
import { expect, test } from 'vitest'
import { AnswerCache, atOnce, SWEEP_EVERY_MS, type SizedValue } from './answer-cache.ts'
import { piecesOf } from './pieces.ts'
import { SharedBody } from './shared-body.ts'

const MAX_BYTES = 1_000_000

interface Made extends SizedValue {
  readonly version: number | undefined
}

function setUp() {
  const clock = new FakeClock()
  const cache = new AnswerCache(clock, MAX_BYTES)
  const source: { version: number | undefined; delay?: Promise<void> } = { version: 1 }
  const made: string[] = []
  const get = (id: string, heldBytes: number = 0) =>
    cache.get({
      id,
      version: () => source.version,
      *make(): Steps<Made> {
        const { version } = source
        made.push(`${id}${version}`)
        yield* awaited(source.delay)
        return { version, heldBytes }
      },
    })
  return { clock, cache, source, made, get }
}

test('makes a value once for each version, and each time without one', () => {
  const { source, made, get } = setUp()
  for (source.version of [1, 1, 2, 2, undefined, undefined]) void get('a')
  expect(made).toEqual(['a1', 'a2', 'aundefined', 'aundefined'])
})

test('requests share a value that is being made, and after a change the next one', async () => {
  const { source, made, get } = setUp()
  source.delay = Promise.resolve()
  const values = [1, 1, 2, 3, 3].map(async (version) => {
    source.version = version
    return get('a')
  })
  expect((await Promise.all(values)).map(({ version }) => version)).toEqual([1, 1, 3, 3, 3])
  expect(made).toEqual(['a1', 'a3'])
})

test('clearing drops the stored values, and those that are being made', async () => {
  const { cache, source, made, get } = setUp()
  void get('a')
  source.delay = Promise.resolve()
  const pending = get('b')
  cache.clear()
  await pending
  for (const id of 'abab') await get(id)
  expect(made).toEqual(['a1', 'b1', 'a1', 'b1'])
})

test('a failure does not reach the requests that wait for the next value', async () => {
  const { source, get } = setUp()
  source.delay = Promise.reject(new Error('too long'))
  const first = get('a')
  Object.assign(source, { version: 2, delay: undefined })
  const second = get('a')
  await expect(first).rejects.toThrow('too long')
  expect(await second).toMatchObject({ version: 2 })
})

test('stays within its bytes, by dropping the value that was read least recently', () => {
  const { cache, made, get } = setUp()
  for (const id of 'abcadab') void get(id, 0.3 * MAX_BYTES)
  expect(made.join(' ')).toBe('a1 b1 c1 d1 b1')
  expect(cache.heldBytes).toBeGreaterThan(0.9 * MAX_BYTES)
  expect(cache.heldBytes).toBeLessThanOrEqual(MAX_BYTES)
})

test('shares a value above its limit while a request holds it, and drops no other for it', () => {
  const { made, get } = setUp()
  void get('a', 0.45 * MAX_BYTES)
  expect(get('huge', 2 * MAX_BYTES)).toBe(get('huge'))
  void get('a')
  expect(made).toEqual(['a1', 'huge1'])
})

test('drops what is not read between two sweeps', async () => {
  const { clock, cache, get } = setUp()
  await using _ = start(cache)
  for (const id of 'ab') void get(id)
  await clock.advance(SWEEP_EVERY_MS)
  void get('a')
  await clock.advance(SWEEP_EVERY_MS)
  expect([cache.last('a') !== undefined, cache.last('b')]).toEqual([true, undefined])
  await clock.advance(2 * SWEEP_EVERY_MS)
  expect(cache.heldBytes).toBe(0)
})

test('counts the forms of a body that its clients have asked for', () => {
  const { cache } = setUp()
  const pieces = piecesOf('a'.repeat(300_000))
  const bytesAfter = (encoding: string): number => {
    void cache.answer(
      {
        id: 'a',
        version: () => 1,
        make: (slot) => atOnce(new SharedBody(slot, { status: 200, headers: {} }, pieces)),
      },
      { headers: { 'accept-encoding': encoding } },
    )
    return cache.heldBytes
  }
  expect(bytesAfter('gzip')).toBeLessThan(20_000)
  expect(bytesAfter('identity')).toBeGreaterThan(300_000)
})
