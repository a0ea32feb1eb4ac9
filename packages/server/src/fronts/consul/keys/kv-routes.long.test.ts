import { inLine, Slices, start } from '@rollcall/runtime'
import { expect, test, vi } from 'vitest'
import { setUpApp, type Answer } from '../../../testing/index.ts'
import { SWEEP_EVERY_MS } from '../../shared/answers/answer-cache.ts'
import { ENDS_PER_TURN } from '../../shared/poll-waits.ts'
import { entriesOf, indexOf, put, session } from '../testing/key-calls.ts'

test('a write that ends many waits answers a limited number in each turn', async () => {
  await using t = await setUpApp({ fronts: ['consul'] })
  await put(t, 'a/x')
  const path = `GET /v1/kv/a/?recurse&index=${indexOf(await t.ask('GET /v1/kv/a/?recurse'))}`
  const answers = Array.from({ length: 2 * ENDS_PER_TURN + 1 }, () => t.ask(path))
  await t.untilWaiting(answers.length)
  await put(t, 'a/x', 'new')
  const left = [t.waiters.count]
  for (const _ of [1, 2]) {
    await new Promise<void>((resolve) => {
      inLine(t.clock, () => resolve(void left.push(t.waiters.count)))
      t.clock.advanceNow(0)
    })
  }
  expect(left).toEqual([ENDS_PER_TURN + 1, 1, 0])
  for (const answer of await Promise.all(answers)) expect(answer.text).toContain('"bmV3"')
})

test('a long list is encoded in slices, and shows the state at its start', async () => {
  await using t = await setUpApp({ fronts: ['consul'] })
  const { kv, marked, sessions } = t.catalog.catalog
  const value = Buffer.alloc(500, 'v')
  const keys = Array.from({ length: 1_100 }, (_, at) => `a/${1_000 + at}`)
  await Promise.all(keys.map((key) => marked.put(key, { value, flags: '7' })))
  const ids = await Promise.all(keys.map(() => session(t, { Node: 'n' })))
  const reads = () => [
    ...['kv/a/?recurse', 'kv/a/?keys', 'session/list', 'session/node/n'].map((path) =>
      t.ask(`GET /v1/${path}`),
    ),
    t.ask('PUT /v1/txn', { body: [{ KV: { Verb: 'get-tree', Key: 'a/' } }] }),
  ]
  const before = await Promise.all(reads())
  expect(entriesOf(before[0] as Answer)).toHaveLength(keys.length)
  await using _ = start(t.options.answers)
  await t.clock.advance(2 * SWEEP_EVERY_MS)

  // Each slice is over at once, and the next one waits for the clock.
  let looks = 0
  vi.spyOn(t.clock, 'monotonicMs').mockImplementation(() => (looks += 1) * 10)
  const pause = vi.spyOn(Slices.prototype, 'pause')
  const sliced = reads()
  await expect.poll(() => pause.mock.calls.length).toBe(5)
  pause.mockRestore()
  await marked.put('a/2099', { value: Buffer.from('new'), flags: '8' })
  await kv.delete('a/2098')
  await sessions.destroy(ids.toSorted().at(-1) ?? '')
  const after = await t.withTurns(Promise.all(sliced))
  expect(after.map(({ text }) => text)).toEqual(before.map(({ text }) => text))
  expect(after.map(indexOf)).toEqual(before.map(indexOf))
})
