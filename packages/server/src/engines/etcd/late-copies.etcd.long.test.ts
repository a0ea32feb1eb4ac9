/**
 * A request without an answer may still be in flight, and be executed whenever it arrives. The
 * result that its client got meanwhile must remain true.
 *
 * @module
 */

import { status as STATUS } from '@grpc/grpc-js'
import { systemClock } from '@rollcall/runtime'
import { expect, onTestFinished, test } from 'vitest'
import type { Commit, Restorable } from '../../catalog/engine.ts'
import {
  bytes,
  contentOf,
  doAll,
  put,
  read,
  remove,
} from '../../testing/engine-contract/storage.ts'
import { etcdOfFile, runEtcdEngine } from '../../testing/etcd/etcd-engines.ts'
import { EtcdProxy, type ProxiedCall, type Passage } from '../../testing/etcd/etcd-proxy.ts'
import { askEtcd } from '../../testing/etcd/etcd-members.ts'
import type { EtcdEngine } from './index.ts'
import { METHODS } from './client/methods.ts'

const never = new AbortController().signal
/** Longer than any timeout. */
const LONG_MS = 60_000
const FULL = {
  code: STATUS.RESOURCE_EXHAUSTED,
  details: 'etcdserver: mvcc: database space exceeded',
}
/**
 * etcd checks its quota after a request, too. A request that exceeds it is executed and still gets
 * this error.
 */
const DONE_AND_FULL: Passage = {
  alter: () => {
    throw Object.assign(new Error('full by now'), FULL)
  },
}
const TOO_LARGE = { code: STATUS.INVALID_ARGUMENT, details: 'etcdserver: request is too large' }
const DENIED = { code: STATUS.PERMISSION_DENIED, details: 'etcdserver: permission denied' }
const NO_ANSWER = { code: STATUS.UNAVAILABLE, details: 'etcdserver: request timed out' }
const etcd = etcdOfFile('copies')

/** An engine behind a proxy, and another one that is connected directly. */
async function setUp() {
  const { url } = etcd
  const prefix = etcd.newPrefix()
  const proxy = await EtcdProxy.before(url)
  onTestFinished(() => proxy[Symbol.asyncDispose]())
  let skippedMs = 0
  const clock = { ...systemClock, monotonicMs: () => systemClock.monotonicMs() + skippedMs }
  const engine = await runEtcdEngine({ url: proxy.url, prefix, clock })
  const witness = await runEtcdEngine({ url, prefix, node: 'n2', clock })
  onTestFinished(() => {
    proxy.decide = () => 'pass'
  })
  const skip = () => {
    skippedMs += LONG_MS
  }
  return { engine, witness, proxy, skip }
}

/** Decides on the transactions that put a key, in order. The last decision is repeated. */
function onPut(key: string, ...passages: (Passage | (() => Promise<Passage>))[]) {
  let at = 0
  return (call: ProxiedCall): Passage | Promise<Passage> => {
    const isBatch = call.path === METHODS.txn.path && call.bytes.includes('!lane/')
    if (!isBatch || !call.bytes.includes(`/${key}`)) return 'pass'
    const passage = passages[Math.min(at, passages.length - 1)] ?? 'pass'
    at += 1
    return typeof passage === 'function' ? passage() : passage
  }
}

test.each([
  ['limit_exceeded', TOO_LARGE],
  ['engine_full', FULL],
  ['unavailable', DENIED],
] as const)(
  'a commit that was rejected with %s is never executed, even if a copy was in flight',
  async (code, refusal) => {
    const { engine, witness, proxy } = await setUp()
    proxy.decide = onPut('late', 'keep', refusal)
    await expect(doAll(engine, put('late'))).rejects.toMatchObject({ code })
    expect(proxy.kept).toBe(1)
    await proxy.letThrough()
    expect(await contentOf(witness)).toEqual({})
    proxy.decide = () => 'pass'
    await doAll(engine, put('next'))
    expect(await contentOf(witness)).toEqual({ next: '' })
  },
)

test.each<[string, readonly Passage[]]>([
  ['a copy of it is rejected', ['lose', FULL]],
  ['it exceeded the quota', [DONE_AND_FULL]],
  ['a copy of it exceeded the quota', ['lose', NO_ANSWER, DONE_AND_FULL]],
])('reports an executed commit as executed when %s', async (_, passages) => {
  const { engine, witness, proxy } = await setUp()
  proxy.decide = onPut('done', ...passages)
  const { revision, succeeded } = await doAll(engine, put('done', 'x'))
  expect(succeeded).toBe(true)
  const { entries } = await witness.range({ prefix: '', limit: 10 })
  expect(entries).toMatchObject([{ key: 'done', modRevision: revision }])
})

test('continues after a put of the lane that has exceeded the quota', async () => {
  const { url } = etcd
  const prefix = etcd.newPrefix()
  const witness = await runEtcdEngine({ url, prefix, node: 'n2' })
  const proxy = await EtcdProxy.before(url)
  onTestFinished(() => proxy[Symbol.asyncDispose]())
  let puts = 0
  // A batch and a check also contain the key of the generation.
  proxy.decide = ({ path, bytes: sent }) => {
    const isOfLane = path === METHODS.txn.path && sent.includes('!lane/n1')
    if (!isOfLane || sent.includes('!gen')) return 'pass'
    puts += 1
    return puts === 1 ? DONE_AND_FULL : FULL
  }
  const engine = await runEtcdEngine({ url: proxy.url, prefix })
  await doAll(engine, put('a'))
  expect([puts, await contentOf(witness)]).toEqual([1, { a: '' }])
})

test('deletes in a full etcd are executed once, even if a copy was in flight', async () => {
  const { engine, witness, proxy } = await setUp()
  await doAll(engine, put('old'), put('more'))
  proxy.decide = onPut('new', 'keep', FULL)
  const [deleted, refused] = await Promise.allSettled([
    doAll(engine, remove('old')),
    doAll(engine, put('new')),
  ])
  expect(deleted).toMatchObject({ value: { results: [{ count: 1 }] } })
  expect(refused).toMatchObject({ reason: { code: 'engine_full' } })
  await doAll(witness, put('old', 'again'))
  await proxy.letThrough()
  expect(await contentOf(witness)).toEqual({ more: '', old: 'again' })
})

test('reports an unknown outcome if a copy of a rejected commit may still be executed', async () => {
  const { engine, witness, proxy } = await setUp()
  const isTxn = ({ path }: ProxiedCall) => path === METHODS.txn.path
  const first = onPut('late', 'keep', FULL)
  proxy.decide = (call) =>
    isTxn(call) && call.bytes.includes('/late') ? first(call) : lanePuts(call)
  const lanePuts = (call: ProxiedCall): Passage =>
    proxy.kept > 0 && isTxn(call) && call.bytes.includes('!lane/n1') ? FULL : 'pass'
  await expect(doAll(engine, put('late'))).rejects.toMatchObject({ code: 'outcome_unknown' })
  await proxy.letThrough()
  expect(await contentOf(witness)).toEqual({ late: '' })
  proxy.decide = () => 'pass'
  await doAll(engine, put('next'))
})

test('after a batch was split, one half can be unknown while the other one succeeds', async () => {
  const { engine, witness, proxy, skip } = await setUp()
  let tries = 0
  proxy.decide = ({ path, bytes }) => {
    const has = (key: string) => path === METHODS.txn.path && bytes.includes(`/${key}`)
    if (has('first') && has('second')) return TOO_LARGE
    if (!has('first')) return 'pass'
    tries += 1
    if (tries === 2) skip()
    return tries === 1 ? 'keep' : NO_ANSWER
  }
  const answers = await Promise.allSettled([
    doAll(engine, put('first')),
    doAll(engine, put('second')),
  ])
  expect(answers).toMatchObject([
    { reason: { code: 'outcome_unknown' } },
    { value: { succeeded: true } },
  ])
  await proxy.letThrough()
  expect(await contentOf(witness)).toEqual({ second: '' })
})

test('evaluates a batch from before a restore on the content from before it', async () => {
  const { engine, witness, proxy } = await setUp()
  await doAll(engine, put('old', '1'))
  const { revision: before } = await doAll(engine, put('x'))
  const restoring = async (): Promise<Passage> => {
    await witness.restore(sourceOf('new'), never)
    while (engine.status().generation === 1) await systemClock.sleep(10, never)
    return 'pass'
  }
  const following = follow(engine, before)
  proxy.decide = onPut('late', 'lose', restoring)
  const commit: Commit = {
    compares: [{ kind: 'exists', key: 'old', exists: true }],
    then: [put('late'), read('old')],
  }
  const { revision, succeeded, results } = await engine.commit(commit)
  expect([succeeded, results[1]]).toMatchObject([true, { entry: { key: 'old' } }])
  expect(revision).toBe(before + 1)
  expect(await contentOf(witness)).toEqual({ new: '' })
  await following
})

test('reports an unknown outcome for a revocation without an answer', async () => {
  const { engine, witness, proxy } = await setUp()
  const { id } = await engine.leases.grant({ ttlMs: 60_000 })
  await doAll(engine, put('leased', '', id))
  proxy.decide = ({ path }) => (path === METHODS.revoke.path ? 'keep' : 'pass')
  await expect(engine.leases.revoke(id)).rejects.toMatchObject({ code: 'outcome_unknown' })
  await proxy.letThrough()
  expect(await contentOf(witness)).toEqual({})
})

test.each([
  ['done', 'lose', 'new'],
  ['still in flight', 'keep', 'old'],
] as const)(
  'a restore whose last step got no answer and is %s leaves one complete content',
  async (_, passage, left) => {
    const { engine, witness, proxy, skip } = await setUp()
    await doAll(engine, put('old'))
    proxy.decide = ({ path, bytes }) => {
      if (path !== METHODS.txn.path || !bytes.includes('"gen":2')) return 'pass'
      if (proxy.kept > 0) skip()
      return passage
    }
    const restoring = engine.restore(sourceOf('new'), never)
    const skipping = systemClock.after(1_000, skip)
    await expect(restoring).rejects.toMatchObject({ code: 'outcome_unknown' })
    skipping()
    await proxy.letThrough()
    expect(await contentOf(witness)).toEqual({ [left]: '' })
    proxy.decide = () => 'pass'
    await engine.restore(sourceOf('newer'), never)
    expect(await contentOf(witness)).toEqual({ newer: '' })
  },
)

test('a restore whose last step exceeded the quota succeeds', async () => {
  const { engine, witness, proxy } = await setUp()
  await doAll(engine, put('old'))
  proxy.decide = ({ path, bytes: sent }) =>
    path === METHODS.txn.path && sent.includes('"gen":2') ? DONE_AND_FULL : 'pass'
  await engine.restore(sourceOf('new'), never)
  expect(await contentOf(witness)).toEqual({ new: '' })
})

test('a read is unavailable, not unknown, if its empty batch gets no answer', async () => {
  const { engine, proxy } = await setUp()
  const { url } = etcd
  // The newest revision now belongs to another user of the etcd.
  await askEtcd(url, 'kv/put', { key: Buffer.from('/elsewhere').toString('base64'), value: '' })
  let fences = 0
  proxy.decide = ({ path, bytes }) => {
    if (path !== METHODS.txn.path || !bytes.includes('!lane/n1')) return 'pass'
    fences += 1
    return NO_ANSWER
  }
  await expect(engine.revision()).rejects.toMatchObject({ code: 'unavailable' })
  expect(fences).toBeGreaterThan(0)
})

test('fails fast while etcd is known to be unreachable', async () => {
  const { engine, proxy } = await setUp()
  let asked = 0
  proxy.decide = ({ path }) => {
    if (path === METHODS.txn.path) asked += 1
    return NO_ANSWER
  }
  while (engine.status().broken === undefined) await systemClock.sleep(10, never)
  const before = asked
  for (const ask of [
    () => engine.revision(),
    () => engine.range({ prefix: '', limit: 1 }),
    () => doAll(engine, put('a')),
  ]) {
    await expect(ask()).rejects.toMatchObject({ code: 'unavailable' })
  }
  expect(asked).toBe(before)
  proxy.decide = () => 'pass'
  while (engine.status().broken !== undefined) await systemClock.sleep(10, never)
  await doAll(engine, put('a'))
  expect(await engine.revision()).toBeGreaterThan(0)
})

function sourceOf(...keys: readonly string[]): Restorable {
  return {
    revision: 1,
    leases: [],
    async *pages() {
      await Promise.resolve()
      yield keys.map((key) => ({ key, value: bytes(''), lease: 0 }))
    },
  }
}

/** Watches like a view, through which a node learns of a restore. Ends with the restore. */
async function follow(engine: EtcdEngine, from: number): Promise<void> {
  try {
    for await (const _ of engine.watch(from, never));
  } catch {
    // The content was replaced.
  }
}
