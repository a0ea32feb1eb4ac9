import { RegistryError } from '@rollcall/protocol/errors'
import { silentLog } from '@rollcall/runtime'
import { FakeClock } from '@rollcall/runtime/testing'
import { describe, expect, test } from 'vitest'
import { ScriptedContent } from '../../../testing/etcd/scripted-content.ts'
import type { EtcdClient } from '../client/etcd-client.ts'
import {
  EVENT,
  type RangeRequest,
  type RangeResponse,
  type TxnRequest,
  type TxnResponse,
} from '../client/messages.ts'
import { encodeGeneration } from '../generation.ts'
import { Keyspace } from '../keyspace.ts'
import { RollbackGuard } from './rollback-guard.ts'

const keyspace = new Keyspace('/test')
const KEY = keyspace.entry(1, 'k/a')
const BASE = 1_000
const LEAP = 100_000_000

const put = (content: ScriptedContent, key: Buffer, value: Buffer = Buffer.from('v')) =>
  content.txn({ compare: [], success: [{ request_put: { key, value } }] }) as TxnResponse

/** Returns the content of an etcd at a revision. Its generation has the revision 2. */
function contentAt(revision: number, base = BASE): ScriptedContent {
  const content = new ScriptedContent()
  put(content, keyspace.generation, encodeGeneration({ number: 1, base }))
  for (let at = 3; at <= revision; at += 1) put(content, KEY)
  return content
}

function setUpUnstarted() {
  const etcd = { content: contentAt(5), isCompacted: false, requests: [] as object[] }
  const answer = (request: TxnRequest | RangeRequest) => {
    etcd.requests.push(request)
    if ('compare' in request) return Promise.resolve(etcd.content.txn(request))
    if (etcd.isCompacted) return Promise.reject(new RegistryError('compacted', 'Compacted.'))
    return Promise.resolve(etcd.content.range(request))
  }
  const send = (_: unknown, request: TxnRequest | RangeRequest) => answer(request)
  const bases: number[] = []
  const errors: object[] = []
  const guard: RollbackGuard = new RollbackGuard({
    client: { call: send, read: send } as unknown as EtcdClient,
    keyspace,
    node: 'n1',
    clock: new FakeClock(),
    log: { ...silentLog, error: (fields: object) => void errors.push(fields) },
    isLasting: () => true,
    async *keysIn(span) {
      yield ((await answer(span)) as RangeResponse).kvs
    },
    adopt(generation) {
      bases.push(generation.base)
      guard.begin(generation)
    },
  })
  const read = () =>
    guard.read(() => Promise.resolve(etcd.content.range({ key: KEY }) as RangeResponse))
  return { etcd, guard, bases, errors, read }
}

/** The guard has seen etcd at the revision 5. `bases` has the generations that it adopts. */
function setUp() {
  const s = setUpUnstarted()
  s.guard.begin({ number: 1, base: BASE, modRevision: 2 })
  const seen = s.guard.seen ?? expect.unreachable()
  seen.noteRevision(5)
  return { ...s, seen }
}

test('asks nothing before a generation is known', async () => {
  const { etcd, guard } = setUpUnstarted()
  await guard.verify()
  await guard.check(1_000)
  expect([guard.seen, etcd.requests]).toEqual([undefined, []])
})

describe('a verification', () => {
  test('reads through the log of etcd, and changes nothing if etcd is current', async () => {
    const { etcd, guard, bases, errors } = setUp()
    await guard.verify()
    const failure = [{ request_delete_range: { key: keyspace.lane('n1') } }]
    expect(etcd.requests).toMatchObject([{ compare: [], failure }])
    expect([bases, errors]).toEqual([[], []])
  })

  test('continues far above the seen revisions if etcd lacks one of them', async () => {
    const { etcd, guard, bases, errors } = setUp()
    etcd.content = contentAt(4)
    await guard.verify()
    expect(bases).toEqual([BASE + 5 + LEAP])
    expect(errors).toEqual([{ seenRevision: BASE + 5, foundRevision: BASE + 4 }])
    expect(guard.seen?.isLost).toBe(false)
  })

  test('notices a lost lane after other writers have used its revision again', async () => {
    const { etcd, guard, seen, bases } = setUp()
    seen.noteLane(5)
    etcd.content = contentAt(9)
    await guard.verify()
    expect(bases).toHaveLength(1)
  })

  test.each([
    ['still has', 'v', false, 0],
    ['has replaced', 'other', false, 1],
    ['has compacted', 'other', true, 0],
  ])('judges an etcd that %s the last seen change', async (...[, value, isCompacted, adopted]) => {
    const { etcd, guard, seen, bases } = setUp()
    const { kv } = etcd.content.events.at(-1) ?? expect.unreachable()
    seen.noteEvent({ type: EVENT.put, kv })
    Object.assign(etcd, { content: contentAt(4), isCompacted })
    put(etcd.content, KEY, Buffer.from(value))
    await guard.verify()
    expect(bases).toHaveLength(adopted)
  })

  test('adopts a later generation as it is', async () => {
    const { etcd, guard, bases, errors } = setUp()
    etcd.content = contentAt(2, BASE + 1)
    await guard.verify()
    expect([bases, errors]).toEqual([[BASE + 1], []])
  })

  test('reactivates an earlier generation that this process has used', async () => {
    const { guard, bases } = setUp()
    guard.begin({ number: 2, base: 2 * BASE, modRevision: 6 })
    await guard.verify()
    expect(bases).toEqual([2 * BASE + 6 + LEAP])
  })

  test.each([
    ['older content that this process has never used', contentAt(9, BASE - 1), 'older content'],
    ['an empty etcd', new ScriptedContent(), 'missing in etcd'],
  ])('refuses %s, and writes nothing', async (...[, content, text]) => {
    const { etcd, guard, bases } = setUp()
    const before = content.header
    etcd.content = content
    await expect(guard.verify()).rejects.toThrow(text)
    expect([bases, content.header]).toEqual([[], before])
  })
})

test('a check takes one request, and verifies only if etcd is behind', async () => {
  const { etcd, guard, bases } = setUp()
  await guard.check(1_000)
  expect([etcd.requests.length, bases.length]).toEqual([1, 0])
  etcd.content = contentAt(4)
  await guard.check(1_000)
  expect(bases).toHaveLength(1)
})

describe('a read', () => {
  test.each([5, 6])('at the revision %i is returned without a verification', async (revision) => {
    const { etcd, seen, read } = setUp()
    etcd.content = contentAt(revision)
    expect(await read()).toMatchObject({ header: { revision } })
    expect([seen.point.revision, etcd.requests]).toEqual([revision, []])
  })

  test('of rolled-back content must be repeated', async () => {
    const { etcd, read } = setUp()
    etcd.content = contentAt(4)
    expect(await read()).toBeUndefined()
    expect(await read()).toBeDefined()
  })

  test('is not suspected because a later answer has overtaken it', async () => {
    const { etcd, seen, read } = setUp()
    const reading = read()
    seen.noteRevision(9)
    expect([await reading, etcd.requests]).toEqual([expect.anything(), []])
  })
})

describe('a write', () => {
  const answerAt = (revision: number, succeeded: boolean) => () =>
    Promise.resolve({ header: { revision: String(revision) }, succeeded } as TxnResponse)

  test.each([
    [6, true],
    [5, false],
  ])('is returned at the revision %i if it has succeeded: %s', async (revision, succeeded) => {
    const { guard, seen } = setUp()
    expect(await guard.write(answerAt(revision, succeeded))).toMatchObject({ succeeded })
    expect(seen.isLost).toBe(false)
  })

  test.each(['read', 'check'])(
    'at a used revision has an unknown outcome, and the next %s starts a generation',
    async (next) => {
      const { guard, bases, read } = setUp()
      const writing = guard.write(answerAt(5, true))
      await expect(writing).rejects.toMatchObject({ code: 'outcome_unknown' })
      await (next === 'read' ? read() : guard.check(1_000))
      expect(bases).toHaveLength(1)
    },
  )
})
