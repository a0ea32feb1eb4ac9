/**
 * The writer of keys against a real node, with another client that writes at a chosen moment.
 *
 * @module
 */

import { expect, onTestFinished, test } from 'vitest'
import { RollcallClient, type Txn } from '@rollcall/client'
import { planKeys, writeKeys, type KeyRequest } from '@rollcall/inventory/keys'
import { accessText } from '@rollcall/server/testing'
import { openRegistry } from '../../testing/registry.ts'

type Step = (other: RollcallClient) => Promise<unknown>

const COPY = { kind: 'copy', from: 'a', to: 'b', isPrefix: true } as const
const MOVE = { ...COPY, kind: 'move' } as const
const name = (at: number) => String(at).padStart(3, '0')

/** With `isLimited`, the client may not read all of `a/`, so it cannot compare that prefix. */
async function setUp(count: number, { isLimited = false, value = 'v' } = {}) {
  const hidden = isLimited ? [{ area: 'keys', prefix: 'a/secret', may: 'none' } as const] : []
  const access = accessText({ team: [{ area: 'keys', prefix: '', may: 'write' }, ...hidden] })
  const r = await openRegistry({ access })
  const other = new RollcallClient({ servers: [r.url], token: 'team' })
  onTestFinished(async () => {
    for (const part of [other, r]) await part[Symbol.asyncDispose]()
  })
  const stop = new AbortController()
  const wait = <T>(work: Promise<T>) => r.t.withTurns(work)
  const then = Array.from({ length: count }, (_, at) => ({ put: { key: `a/${name(at)}`, value } }))
  await wait(other.txn({ then }))
  const countOf = async (prefix: string) =>
    (await wait(other.kv.list({ prefix, limit: 1_000, keysOnly: true }))).entries.length
  /** Runs `step` just before the write with the number `at`, or with 0 after the plan. */
  const run = async (request: KeyRequest, at = -1, step?: Step) => {
    let writes = 0
    const txn = async (sent: Txn) => {
      const isCheck = sent.compares?.some((one) => 'exists' in one)
      if (!isCheck && (writes += 1) === at) await step?.(other)
      return await other.txn(sent)
    }
    const client = { kv: other.kv, whoami: () => other.whoami(), txn }
    const plan = await wait(planKeys(client, request))
    if (at === 0 && step) await wait(step(other))
    return await wait(writeKeys(client, plan, { signal: stop.signal }))
  }
  const counts = async () => [await countOf('a/'), await countOf('b/')]
  return { run, counts, stop, act: (step: Step) => wait(step(other)) }
}

const put =
  (key: string): Step =>
  (other) =>
    other.kv.put(key, 'theirs')
const remove =
  (key: string): Step =>
  (other) =>
    other.kv.delete(key)
const conflictAt = (key: string, more = {}) => ({
  code: 'revision_conflict',
  details: { key, ...more },
})

test.each([
  [48, { isLimited: true }, 1],
  [49, { isLimited: true }, 2],
  [500, {}, 1],
  [501, {}, 11],
])('moves %i keys with %j in %i transactions', async (count, options, transactions) => {
  const { run, counts } = await setUp(count, options)
  expect(await run(MOVE)).toMatchObject({ transactions })
  expect(await counts()).toEqual([0, count])
})

test('moves values that do not fit into one transaction together', async () => {
  const { run, counts, act } = await setUp(1, { value: 'v'.repeat(2 ** 20) })
  await act((other) => other.kv.put('a/more', 'v'.repeat(2 ** 17)))
  expect(await run(MOVE)).toMatchObject({ transactions: 2 })
  expect(await counts()).toEqual([0, 2])
})

test.each([
  [2, 1, put, 'a/001', [2, 0]],
  [2, 1, remove, 'a/001', [1, 0]],
  [2, 1, put, 'b/001', [2, 1]],
  [2, 0, put, 'a/new', [3, 0]],
  [60, 1, put, 'a/059', [60, 0]],
  [60, 1, put, 'a/new', [61, 0]],
  [60, 1, put, 'b/059', [60, 1]],
  [60, 0, remove, 'a/059', [59, 0]],
])(
  'a move of %i keys writes nothing after a change (%#)',
  async (...[count, at, does, key, left]) => {
    const { run, counts } = await setUp(count)
    await expect(run(MOVE, at, does(key))).rejects.toMatchObject(conflictAt(key))
    expect(await counts()).toEqual(left)
  },
)

test.each([COPY, MOVE])('a $kind reports a delete that no compare can see', async (request) => {
  const { run } = await setUp(60)
  const failure = conflictAt('a/059', { done: 60 })
  await expect(run(request, 1, remove('a/059'))).rejects.toMatchObject(failure)
})

test('a move keeps a value whose equal copy is deleted at the last moment', async () => {
  const { run, counts } = await setUp(60)
  await run(COPY)
  await run(MOVE, 1, remove('b/059'))
  expect(await counts()).toEqual([0, 60])
})

test('a copy fails if an equal key has changed since the plan', async () => {
  const { run } = await setUp(2)
  await run(COPY)
  await expect(run(COPY, 0, remove('b/001'))).rejects.toMatchObject(conflictAt('b/001'))
})

test('a write of another key in the target does not fail a copy', async () => {
  const { run, counts } = await setUp(60)
  expect(await run(COPY, 1, put('b/other'))).toMatchObject({ transactions: 2 })
  expect(await counts()).toEqual([60, 61])
})

test('says where it has stopped, and a repetition does the rest', async () => {
  const { run, counts } = await setUp(60, { isLimited: true })
  await expect(run(MOVE, 2, put('a/059'))).rejects.toMatchObject({
    ...conflictAt('a/059', { done: 48, total: 60, stoppedAt: 'b/048' }),
    message: expect.stringContaining(
      '48 of 60 keys are done, and it stopped at "b/048".',
    ) as string,
  })
  expect(await counts()).toEqual([12, 48])
  await run(MOVE)
  expect(await counts()).toEqual([0, 60])
})

test('a copy notices a change of a source that it has already copied', async () => {
  const { run } = await setUp(60, { isLimited: true })
  await expect(run(COPY, 2, put('a/000'))).rejects.toMatchObject(conflictAt('a/000', { done: 60 }))
})

test('stops between two transactions when it is interrupted', async () => {
  const { run, counts, stop } = await setUp(60, { isLimited: true })
  const stopped = run(MOVE, 1, async () => stop.abort())
  await expect(stopped).rejects.toMatchObject({ details: { done: 48 } })
  expect(await counts()).toEqual([12, 48])
})

test('a delete of a folder removes only the keys that the plan has counted', async () => {
  const { run, counts } = await setUp(100)
  const request = { kind: 'delete', prefix: 'a/' } as const
  await expect(run(request, 1, put('a/new'))).rejects.toMatchObject(conflictAt('a/new'))
  expect(await counts()).toEqual([101, 0])
  expect(await run(request)).toMatchObject({ transactions: 1 })
  expect(await counts()).toEqual([0, 0])
  await expect(run(request)).rejects.toMatchObject({ code: 'key_not_found' })
  await expect(run({ ...request, prefix: '' })).rejects.toMatchObject({ code: 'invalid_argument' })
})

test('only an unguarded import writes over a concurrent change', async () => {
  const { run } = await setUp(1)
  const request = { kind: 'import', keys: [{ key: 'a/000', value: Uint8Array.of(1) }] } as const
  await expect(run(request, 1, put('a/000'))).rejects.toMatchObject(conflictAt('a/000'))
  expect(await run({ ...request, isUnguarded: true }, 1, put('a/000'))).toMatchObject({
    transactions: 1,
  })
})
