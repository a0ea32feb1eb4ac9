import { expect, test } from 'vitest'
import {
  contentOf,
  doAll,
  nextChange,
  put,
  watched,
} from '../../testing/engine-contract/storage.ts'
import {
  etcdOfFile,
  runEtcdEngine,
  type RunningEngineOptions,
} from '../../testing/etcd/etcd-engines.ts'
import { askEtcd } from '../../testing/etcd/etcd-members.ts'
import type { EtcdEngine } from './index.ts'

const never = new AbortController().signal
const base64 = (text: string) => Buffer.from(text).toString('base64')
const etcd = etcdOfFile('shared')
const { newPrefix } = etcd

const open = (options: Omit<RunningEngineOptions, 'url'>) =>
  runEtcdEngine({ url: etcd.url, ...options })

/** Writes a key as another user of the same etcd. */
async function putAsOther(key: string): Promise<number> {
  const { header } = await askEtcd(etcd.url, 'kv/put', { key: base64(key), value: '' })
  return Number((header as { readonly revision: string }).revision)
}

test('a linearizable read does not wait for writes of other users of the etcd', async () => {
  const engine = await open({ prefix: newPrefix() })
  const { revision } = await doAll(engine, put('a', '1'))
  const others = await putAsOther('/shared/elsewhere')
  const read = await engine.revision()
  expect(read).toBeGreaterThan(others)
  // A watch delivers this revision.
  expect(await watched(engine, revision, read)).toMatchObject([{ revision }])
  expect(await contentOf(engine)).toEqual({ a: '1' })
  const quiet = await engine.revision()
  expect(await engine.revision()).toBe(quiet)
})

test('a linearizable read writes nothing while only the catalog uses the etcd', async () => {
  const prefix = newPrefix()
  const one = await open({ prefix })
  const other = await open({ prefix, node: 'n2' })
  const follow = (engine: EtcdEngine, from: number) => {
    watched(engine, from, Number.MAX_SAFE_INTEGER).catch(() => {})
  }
  const { revision: first } = await doAll(one, put('a', '1'))
  const lease = await one.leases.grant({ ttlMs: 60_000 })
  await doAll(one, put('b', '1', lease.id))
  follow(one, first)
  // No lane shows this revision.
  const { revision: last } = await one.leases.revoke(lease.id)
  expect(await one.revision()).toBe(last)
  follow(other, last + 1)
  expect(await other.revision()).toBe(last)
})

test('two catalogs in one etcd are independent, including their leases', async () => {
  const [one, other] = [await open({ prefix: newPrefix() }), await open({ prefix: newPrefix() })]
  const lease = await one.leases.grant({ ttlMs: 60_000 })
  await doAll(one, put('k', 'one', lease.id))
  await doAll(other, put('k', 'other'))
  await using snapshot = await other.snapshot()
  expect(snapshot.leases).toEqual([])
  await other.restore(snapshot, never)
  expect(await contentOf(one)).toEqual({ k: 'one' })
  expect(await contentOf(other)).toEqual({ k: 'other' })
})

test('after a restore on one node, other nodes reject their earlier commits', async () => {
  const prefix = newPrefix()
  const one = await open({ prefix })
  const other = await open({ prefix, node: 'n2' })
  const { revision } = await doAll(one, put('a', '1'))
  await using snapshot = await one.snapshot()
  await doAll(other, put('b', '2'))
  let restored = await one.restore(snapshot, never)
  // A probe may have told the other node already. Its next commit would not be an earlier one then.
  while (other.status().generation === restored.generation)
    restored = await one.restore(snapshot, never)
  await expect(doAll(other, put('c'))).rejects.toMatchObject({ code: 'generation_changed' })
  const { revision: next } = await doAll(other, put('d'))
  expect(next).toBeGreaterThan(restored.revision)
  expect(await contentOf(one)).toEqual({ a: '1', d: '' })
  await expect(nextChange(other, revision)).rejects.toMatchObject({ code: 'compacted' })
})

test('a watch on another node ends when the content is replaced', async () => {
  const prefix = newPrefix()
  const one = await open({ prefix })
  const other = await open({ prefix, node: 'n2' })
  const { revision } = await doAll(one, put('a', '1'))
  const waiting = watched(other, revision + 1, Number.MAX_SAFE_INTEGER)
  waiting.catch(() => {})
  await using snapshot = await one.snapshot()
  await one.restore(snapshot, never)
  await expect(waiting).rejects.toMatchObject({ code: 'generation_changed' })
})

test('removes the remains of a failed restore', async () => {
  const prefix = newPrefix()
  const engine = await open({ prefix })
  await doAll(engine, put('a', '1'))
  await putAsOther(`${prefix}/0000000007/left`)
  await using snapshot = await engine.snapshot()
  await engine.restore(snapshot, never)
  const end = base64(`${prefix}0`)
  const { kvs } = await askEtcd(etcd.url, 'kv/range', {
    key: base64(`${prefix}/0`),
    range_end: end,
  })
  const keys = (kvs as readonly { readonly key: string }[]).map(({ key }) =>
    Buffer.from(key, 'base64').toString(),
  )
  expect(keys).toHaveLength(1)
  expect(keys[0]).toMatch(/\/000000000[28]\/a$/)
  expect(engine.status().isCleaning).toBe(false)
})

test('a watch from a compacted revision fails, and one from a newer revision works', async () => {
  const engine = await open({ prefix: newPrefix() })
  const { revision } = await doAll(engine, put('a', '1'))
  const { revision: last } = await doAll(engine, put('a', '2'))
  await askEtcd(etcd.url, 'kv/compaction', { revision: String(last) })
  await expect(nextChange(engine, revision)).rejects.toMatchObject({ code: 'compacted' })
  expect(await nextChange(engine, last)).toEqual([last, '+a=2'])
})

test('needs a role that reads and writes the prefix, and no more', async () => {
  const prefix = newPrefix()
  const user = { name: 'rollcall', password: 'secret' }
  // Before authentication is enabled, the user is ignored, as in etcd's own client.
  const engine = await open({ prefix, user })
  await doAll(engine, put('before'))
  for (const name of ['root', user.name]) {
    await askEtcd(etcd.url, 'auth/user/add', { ...user, name })
    await askEtcd(etcd.url, 'auth/role/add', { name })
    await askEtcd(etcd.url, 'auth/user/grant', { user: name, role: name })
  }
  const range = { key: base64(prefix), range_end: base64(`${prefix}\u007f`) }
  const perm = { permType: 'READWRITE', ...range }
  await askEtcd(etcd.url, 'auth/role/grant', { name: user.name, perm })
  await askEtcd(etcd.url, 'auth/enable', {})
  const lease = await engine.leases.grant({ ttlMs: 60_000 })
  const { revision } = await doAll(engine, put('a', '1', lease.id))
  expect(await nextChange(engine, revision)).toEqual([revision, '+a=1'])
  expect(await engine.leases.keepAlive([lease.id])).toEqual([lease])
  for (const wrong of [undefined, { ...user, password: 'wrong' }]) {
    await expect(open({ prefix, node: 'n2', ...(wrong && { user: wrong }) })).rejects.toMatchObject(
      {
        code: 'unavailable',
        details: { reason: 'denied' },
      },
    )
  }
})
