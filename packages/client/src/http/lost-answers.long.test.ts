import { expect, test } from 'vitest'
import { seededRandom } from '@rollcall/runtime'
import { FakeClock, StandIn, until, type Script } from '@rollcall/runtime/testing'
import { RollcallClient } from '../index.ts'
import { deadPort, json, problem } from '../testing/stand-in.ts'

const put = { key: 'a', modRevision: 3, createRevision: 3, created: true }
const done: Script = (_, response) => {
  json(response, 200, put)
}
/** Receives the request and closes the connection without a response. */
const cut: Script = (_, response) => {
  response.destroy()
}
const hung: Script = () => {}

/** Uses the next script for each request, and the last one for all further requests. */
function inTurn(...scripts: readonly Script[]): Script {
  let count = 0
  return (seen, response) => {
    const script = scripts[Math.min(count, scripts.length - 1)]
    count += 1
    script?.(seen, response)
  }
}

function setUp(...servers: readonly string[]) {
  const clock = new FakeClock()
  const random = seededRandom(1)
  const client = new RollcallClient({ servers, clock, random, timeoutMs: 5_000 })
  return { clock, client }
}

/** Advances the time until a promise has settled. */
async function settled<T>(clock: FakeClock, work: Promise<T>): Promise<T> {
  let ended = false
  const end = () => {
    ended = true
  }
  work.then(end, end)
  await until(
    'it is settled',
    async () => {
      await clock.advance(25)
      return ended || undefined
    },
    { everyMs: 5 },
  )
  return work
}

const keysOf = (far: StandIn) => far.seen.map(({ headers }) => headers['idempotency-key'])

test('repeats a write with its key on the same server if the response is lost', async () => {
  await using first = await StandIn.open(inTurn(cut, cut, done))
  await using second = await StandIn.open(done)
  const { clock, client } = setUp(first.url, second.url)
  await using _ = client

  expect(await settled(clock, client.kv.put('a', 'x'))).toEqual(put)

  const [key, ...others] = keysOf(first)
  expect(key).toMatch(/^[0-9a-f]{32}$/)
  expect(others).toEqual([key, key])
  expect(second.seen).toHaveLength(0)
})

test('sends a new key with each write unless the caller sets one', async () => {
  await using far = await StandIn.open(done)
  const { client } = setUp(far.url)
  await using _ = client

  await client.kv.put('a', 'x')
  await client.kv.put('a', 'x')
  await client.kv.put('a', 'x', { idempotencyKey: 'mine' })

  const [one, other, mine] = keysOf(far)
  expect(one).not.toBe(other)
  expect(mine).toBe('mine')
})

test('sends a write to the next server if the first cannot have applied it', async () => {
  await using unready = await StandIn.open((_, response) => {
    problem(response, 503, { code: 'not_ready' })
  })
  await using fine = await StandIn.open(done)
  const { client } = setUp(`http://127.0.0.1:${await deadPort()}`, unready.url, fine.url)
  await using _ = client

  expect(await client.kv.put('a', 'x')).toEqual(put)
  expect(keysOf(unready)).toEqual(keysOf(fine))
})

test.each<[string, Script, string]>([
  ['breaks off each time', cut, 'failed'],
  ['does not answer', hung, 'did not answer within 5000 ms'],
  [
    'answers outcome_unknown',
    (_, response) => problem(response, 504, { code: 'outcome_unknown' }),
    'outcome_unknown',
  ],
])('throws outcome_unknown with the key if the server %s', async (_what, script, why) => {
  await using first = await StandIn.open(script)
  await using second = await StandIn.open(done)
  const { clock, client } = setUp(first.url, second.url)
  await using _ = client

  const write = settled(clock, client.kv.put('a', 'x', { idempotencyKey: 'k' }))

  await expect(write).rejects.toMatchObject({
    code: 'outcome_unknown',
    message: expect.stringContaining(why),
    details: { idempotencyKey: 'k' },
  })
  expect(second.seen).toHaveLength(0)
})

test('throws outcome_unknown if the server disappears after it received the write', async () => {
  const far = await StandIn.open((_, response) => {
    response.destroy()
    void far[Symbol.asyncDispose]()
  })
  await using second = await StandIn.open(done)
  const { clock, client } = setUp(far.url, second.url)
  await using _ = client

  const write = settled(clock, client.txn({ then: [{ delete: { key: 'a' } }] }))
  await expect(write).rejects.toMatchObject({ code: 'outcome_unknown' })
  expect(second.seen).toHaveLength(0)
})

test('throws the error response to a repeated write', async () => {
  await using far = await StandIn.open(
    inTurn(cut, (_, response) => problem(response, 409, { code: 'revision_conflict' })),
  )
  const { clock, client } = setUp(far.url)
  await using _ = client

  const write = settled(clock, client.kv.put('a', 'x', { ifRevision: 1 }))
  await expect(write).rejects.toMatchObject({ code: 'revision_conflict' })
})

test('reports at once that a write was applied if its results are lost', async () => {
  const applied = { code: 'outcome_unknown', details: { revision: 7 } }
  await using far = await StandIn.open(
    inTurn(cut, (_, response) => problem(response, 504, applied)),
  )
  const { clock, client } = setUp(far.url)
  await using _ = client

  const write = settled(clock, client.txn({ then: [{ get: { key: 'a' } }] }))
  await expect(write).rejects.toMatchObject({ code: 'outcome_unknown', details: { revision: 7 } })
  expect(far.seen).toHaveLength(2)
})

test('the caller can abort the repetition', async () => {
  await using far = await StandIn.open(cut)
  const { client } = setUp(far.url)
  await using _ = client
  const stopping = new AbortController()
  const reason = new Error('enough')

  const write = client.kv.put('a', 'x', { signal: stopping.signal })
  write.catch(() => {})
  await until('it was asked', () => far.seen[0])
  stopping.abort(reason)
  await expect(write).rejects.toBe(reason)
})

test('sends a failed read to the next server', async () => {
  await using first = await StandIn.open(cut)
  await using second = await StandIn.open((_, response) => {
    json(response, 200, { entries: [], next: null, revision: 1 })
  })
  const { client } = setUp(first.url, second.url)
  await using _ = client

  expect(await client.kv.list()).toMatchObject({ revision: 1 })
  expect(keysOf(second)).toEqual([undefined])
})

const limited: Script = (_, response) => {
  problem(response, 429, { code: 'rate_limited', details: { retryAfterMs: 2_000 } })
}

test('waits as long as a rate limit says, at the same server and within the timeout', async () => {
  await using first = await StandIn.open(inTurn(limited, done, limited))
  await using second = await StandIn.open(done)
  const { clock, client } = setUp(first.url, second.url)
  await using _ = client
  const startMs = clock.monotonicMs()
  expect(await settled(clock, client.kv.put('a', 'x'))).toEqual(put)
  expect(clock.monotonicMs() - startMs).toBeGreaterThanOrEqual(2_000)

  await expect(settled(clock, client.kv.put('a', 'x'))).rejects.toMatchObject({
    code: 'rate_limited',
  })
  expect(second.seen).toHaveLength(0)
})

test('a rate limit does not tell whether a lost write was applied', async () => {
  await using far = await StandIn.open(inTurn(cut, limited))
  const { clock, client } = setUp(far.url)
  await using _ = client
  await expect(settled(clock, client.kv.put('a', 'x'))).rejects.toMatchObject({
    code: 'outcome_unknown',
  })
})
