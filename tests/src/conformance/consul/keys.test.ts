/**
 * Sends the same calls for keys, transactions and sessions to Consul and to Rollcall. `Client` removes
 * the differences that `docs/reference/consul.md` lists.
 *
 * @module
 */

import { isDeepStrictEqual } from 'node:util'
import { seededRandom } from '@rollcall/runtime'
import { afterAll, expect, test } from 'vitest'
import { FIRST_CALLS, readOf, writeOf, type KeyCall, type Known } from './key-calls.ts'
import { SEED, startPair, type Answer, type Ask } from './pair.ts'

const WRITES = Number(process.env['WRITES'] ?? 600)
const READS_PER_WRITE = 4
const UUID = /[\da-f]{8}(?:-[\da-f]{4}){3}-[\da-f]{12}/g

const pair = await startPair()
afterAll(() => pair[Symbol.asyncDispose]())

type Json = Record<string, unknown>

class Client implements Known {
  readonly sessions: string[] = []
  readonly #ask: Ask
  /** The number of the write that has produced each index. */
  readonly #writes = new Map<unknown, number>()
  /** Consul resets their `LockIndex`. */
  readonly #set = new Set<unknown>()
  #keys: Json[] = []
  #count = 0

  constructor(ask: Ask) {
    this.#ask = ask
  }

  indexOf(key: string): number {
    return Number(this.#keys.find(({ Key }) => Key === key)?.['ModifyIndex'] ?? 0)
  }

  send({ line, body }: KeyCall): Promise<Answer> {
    return this.#ask(line(this), body?.(this))
  }

  /** Returns the answer, and all keys afterwards. */
  async write(call: KeyCall): Promise<unknown> {
    this.#count += 1
    for (const key of call.sets ?? []) this.#set.add(key)
    const answer = await this.send(call)
    if (call.line(this).endsWith('/create')) this.sessions.push(String((answer.body as Json)['ID']))
    const all = await this.#ask('GET /v1/kv/?recurse')
    const before = this.#keys
    this.#keys = all.status === 200 ? (all.body as Json[]) : []
    if (isDeepStrictEqual(before, this.#keys)) this.#blurTransient(answer)
    const seen = [this.comparable(answer), this.comparable(all)]
    for (const key of this.#set) if (this.indexOf(String(key)) === 0) this.#set.delete(key)
    return seen
  }

  comparable({ status, body }: Answer): unknown {
    const text = JSON.stringify(body)
      .replaceAll(UUID, (id) => `session ${this.sessions.indexOf(id)}`)
      .replaceAll(/modify index (?:\d+|of this transaction) != \d+/g, '')
    const value: unknown = JSON.parse(text, (name, inner: unknown) => {
      if (name === 'CreateIndex' || name === 'ModifyIndex') return this.#writeOf(inner)
      if (name === 'Node') return ''
      const object = inner as Json | null
      if (this.#set.has(object?.['Key'])) return { ...object, LockIndex: 0 }
      const isSessions = Array.isArray(inner) && (inner[0] as Json | undefined)?.['ID']
      if (!isSessions) return inner
      const sessions = (inner as Json[]).map((one) => ({ ...one, CreateIndex: 0, ModifyIndex: 0 }))
      return sessions.map((one) => JSON.stringify(one)).sort()
    })
    return { status, value }
  }

  /** Of a key that a transaction has created and deleted, only the form of the indexes is compared. */
  #blurTransient({ body }: Answer): void {
    for (const { KV } of (body as { Results?: { KV: Json }[] | null } | null)?.Results ?? []) {
      if (this.indexOf(String(KV['Key'])) !== 0) continue
      KV['areValid'] = [KV['CreateIndex'], KV['ModifyIndex']].every((index) => Number(index) > 0)
      delete KV['CreateIndex']
      delete KV['ModifyIndex']
    }
  }

  #writeOf(index: unknown): number | undefined {
    if (!this.#writes.has(index)) this.#writes.set(index, this.#count)
    return this.#writes.get(index)
  }
}

test(`answers seeded calls for keys, transactions and sessions as Consul does (SEED=${SEED})`, async () => {
  const random = seededRandom(SEED)
  const [theirs, ours] = [new Client(pair.consul), new Client(pair.rollcall)]
  const lineOf = (call: KeyCall) => `${call.line(ours)} ${JSON.stringify(call.body?.(ours))}`
  const story: string[] = []
  const earlier = new Map<string, Answer>()
  let held = 0
  for (const call of [...FIRST_CALLS, ...Array.from({ length: WRITES }, () => writeOf(random))]) {
    story.push(lineOf(call))
    const [expected, actual] = await Promise.all([theirs.write(call), ours.write(call)])
    expect(actual, `${story.slice(-8).join('\n')}\n`).toEqual(expected)
    held += Number(JSON.stringify(actual).includes('"Session"'))
    for (let at = 0; at < READS_PER_WRITE && story.length > FIRST_CALLS.length; at += 1) {
      const read = readOf(random)
      const [their, our] = await Promise.all([theirs.send(read), ours.send(read)])
      const line = lineOf(read)
      const told = [...story.slice(-8), line].join('\n')
      expect(ours.comparable(our), `After ${told}`).toEqual(theirs.comparable(their))
      if (!line.startsWith('GET')) continue
      const before = earlier.get(line) ?? { index: 0, body: undefined }
      const hasChanged = !isDeepStrictEqual(before.body, our.body)
      expect(our.index, `After ${told}`).toBeGreaterThanOrEqual(before.index + Number(hasChanged))
      earlier.set(line, our)
    }
  }
  expect(held).toBeGreaterThan(WRITES / 4)
}, 300_000)

test.each<[string, unknown?]>([
  ['GET /v1/kv/'],
  ['PUT /v1/kv/', 'v'],
  ['DELETE /v1/kv/'],
  ['PUT /v1/kv/k?flags=-1', 'v'],
  ['PUT /v1/kv/k?flags=18446744073709551616', 'v'],
  ['PUT /v1/kv/k?cas=', 'v'],
  ['PUT /v1/kv/k?cas=0&release=x', 'v'],
  ['PUT /v1/kv/k?acquire=', 'v'],
  ['PUT /v1/kv/k?acquire=nonsense', 'v'],
  ['DELETE /v1/kv/k?recurse&cas=1'],
  ['PUT /v1/txn', '{'],
  ['PUT /v1/txn', [{ KV: { Verb: 'nothing', Key: 'k' } }]],
  ['PUT /v1/txn', [{ KV: { Verb: 'set', Key: '' } }]],
  ['PUT /v1/txn', Array.from({ length: 65 }, () => ({ KV: { Verb: 'set', Key: 'k' } }))],
  ['PUT /v1/session/create', { TTL: '9s' }],
  ['PUT /v1/session/create', { TTL: '25h' }],
  ['PUT /v1/session/create', { TTL: 'soon' }],
  ['PUT /v1/session/create', { Behavior: 'keep' }],
  ['PUT /v1/session/create', { Checks: ['unknown'] }],
  ['PUT /v1/session/renew/'],
  ['PUT /v1/session/destroy/'],
  ['GET /v1/session/info/'],
])('both refuse %s %j', async (line, body) => {
  for (const { status } of await pair.both(line, body)) expect(status).toBeGreaterThanOrEqual(400)
})

test('both delay a lock after the end of its session, and not after a release', async () => {
  for (const ask of [pair.consul, pair.rollcall]) {
    const create = async () => String(((await ask('PUT /v1/session/create')).body as Json)['ID'])
    const [a, b] = [await create(), await create()]
    const lock = async (query: string) => (await ask(`PUT /v1/kv/delayed?${query}`)).body
    const taken = [
      await lock(`acquire=${b}`),
      await lock(`release=${b}`),
      await lock(`acquire=${a}`),
    ]
    const { index } = await ask('GET /v1/kv/delayed')
    const woken = ask(`GET /v1/kv/delayed?index=${index}`)
    await ask(`PUT /v1/session/destroy/${a}`)
    expect(JSON.stringify((await woken).body)).not.toContain('Session')
    expect([...taken, await lock(`acquire=${b}`)]).toEqual([true, true, true, false])
    const txn = await ask('PUT /v1/txn', [{ KV: { Verb: 'lock', Key: 'delayed', Session: b } }])
    expect(JSON.stringify(txn.body)).toContain('due to lock delay')
  }
})
