import { hasCode } from '@rollcall/protocol/errors'
import { systemClock } from '@rollcall/runtime'
import { TcpProxy, until } from '@rollcall/runtime/testing'
import { expect, onTestFinished, test } from 'vitest'
import { contentOf, doAll, put } from '../../../testing/engine-contract/storage.ts'
import { runEtcdEngine } from '../../../testing/etcd/etcd-engines.ts'
import { askEtcd, EtcdMembers } from '../../../testing/etcd/etcd-members.ts'
import { EtcdProxy } from '../../../testing/etcd/etcd-proxy.ts'
import { METHODS } from '../client/methods.ts'
import type { EtcdEngine } from '../index.ts'

const never = new AbortController().signal
const PLACE = { prefix: '/p', isLasting: (key: string) => key !== 'lock' }

/** Two nodes, and a copy of their etcd that has the keys `kept` and `lock`. */
async function setUp() {
  const etcd = await EtcdMembers.start({ members: 1 })
  onTestFinished(() => etcd[Symbol.asyncDispose]())
  const [url = ''] = etcd.endpoints
  const cable = await TcpProxy.open(new URL(url).host)
  onTestFinished(() => cable[Symbol.asyncDispose]())
  const one = await runEtcdEngine({ ...PLACE, url: cable.url })
  const other = await runEtcdEngine({ ...PLACE, url: cable.url, node: 'n2' })
  const lease = await one.leases.grant({ ttlMs: 600_000 })
  await doAll(one, put('kept', '', lease.id), put('lock'))
  etcd.copyFolders()
  /** Another user of the etcd writes before the nodes reach it again. */
  const rollBack = async (foreignWrites = 0) => {
    const { target } = cable
    cable.target = undefined
    await etcd.restartFromCopy()
    for (let at = 0; at < foreignWrites; at += 1) await askEtcd(url, 'kv/put', { key: 'eA==' })
    cable.target = target
  }
  return { etcd, url, one, other, lease, rollBack }
}

const write = (engine: EtcdEngine, key: string) =>
  until('the node writes', async () => {
    const { revision } = await engine.commit({ compares: [], then: [put(key)] })
    return revision
  })

const keysOf = (engine: EtcdEngine) =>
  until('the node reads', async () => Object.keys(await contentOf(engine)))

/** Follows the changes as a view does, until it would have to load the content again. */
async function follow(engine: EtcdEngine) {
  const view = { revision: await engine.revision(), mustReload: false }
  const ending = new AbortController()
  onTestFinished(() => ending.abort())
  void (async () => {
    do {
      try {
        for await (const batches of engine.watch(view.revision + 1, ending.signal))
          view.revision = batches.at(-1)?.revision ?? view.revision
      } catch (error) {
        view.mustReload = hasCode(error, 'generation_changed') || hasCode(error, 'compacted')
      }
    } while (!view.mustReload && (await systemClock.sleep(50, ending.signal)))
  })()
  return view
}

test.each([0, 30])(
  'two nodes continue above the lost revisions, after %i writes of another user',
  async (foreignWrites) => {
    const t = await setUp()
    const views = [await follow(t.one), await follow(t.other)]
    const lost = await write(t.one, 'lost')

    await t.rollBack(foreignWrites)

    await until('both reload', () => views.every(({ mustReload }) => mustReload) || undefined)
    await write(t.other, 'new/2')
    await write(t.one, 'new/1')
    const { entries } = await t.other.range({ prefix: '', limit: 9 })
    expect(entries.map(({ key }) => key)).toEqual(['kept', 'new/1', 'new/2'])
    expect(entries.filter(({ modRevision }) => modRevision <= lost)).toEqual([])
    expect(await t.other.leases.keepAlive([t.lease.id])).toEqual([t.lease])
  },
)

test.each(['put', 'revocation'])(
  'a node that has only watched a lost %s notices, although etcd has passed its revision',
  async (change) => {
    const t = await setUp()
    const view = await follow(t.other)
    if (change === 'put') await write(t.one, 'lost')
    else await t.one.leases.revoke(t.lease.id)
    const lost = await t.one.revision()
    await until('the change has arrived', () => view.revision >= lost || undefined)
    await t.one.close()

    await t.rollBack(30)

    await until('it reloads', () => view.mustReload || undefined)
    expect(await keysOf(t.other)).toEqual(['kept'])
  },
)

test('no write gets a revision that the node has read before', async () => {
  const t = await setUp()
  await write(t.one, 'lost')
  await t.one.close()
  const lost = await t.other.revision()

  await t.rollBack()

  expect(await write(t.other, 'new')).toBeGreaterThan(lost)
  expect(await keysOf(t.other)).toEqual(['kept', 'new'])
})

test('a node that has restarted since the copy does not take its old lane for another process', async () => {
  const t = await setUp()
  await Promise.all([t.one.close(), t.other.close()])
  const restarted = await runEtcdEngine({ ...PLACE, url: t.url })
  const lost = await write(restarted, 'lost')

  await t.rollBack()

  expect(await write(restarted, 'new')).toBeGreaterThan(lost)
})

test('a node continues after a lost restore, and after a second return to the same copy', async () => {
  const t = await setUp()
  await t.one.restore(await t.one.snapshot(), never)
  let lost = await write(t.one, 'lost')

  for (const key of ['new/1', 'new/2']) {
    await t.rollBack()
    const revision = await write(t.one, key)
    expect(revision).toBeGreaterThan(lost)
    expect(await keysOf(t.other)).toEqual(['kept', key])
    lost = revision
  }
})

test('a node neither adopts nor sweeps away older content that it has never known', async () => {
  const t = await setUp()
  await t.one.restore(await t.one.snapshot(), never)
  await Promise.all([t.one.close(), t.other.close()])
  // The sweep of each minute runs ten times a second.
  const sleep: typeof systemClock.sleep = (ms, signal) =>
    systemClock.sleep(ms === 60_000 ? 100 : ms, signal)
  const late = await runEtcdEngine({ ...PLACE, url: t.url, clock: { ...systemClock, sleep } })

  await t.rollBack()

  await until('it refuses', () => late.status().broken?.includes('older content') || undefined)
  await systemClock.sleep(1_000, never)
  await late.close()
  expect(await keysOf(await runEtcdEngine({ ...PLACE, url: t.url }))).toEqual(['kept', 'lock'])
})

test('a restart of etcd with compacted history is no rollback', async () => {
  const t = await setUp()
  const view = await follow(t.other)
  await t.one.leases.revoke(t.lease.id)
  await write(t.one, 'a')
  const revision = await write(t.one, 'b')
  await until('the change has arrived', () => view.revision >= revision || undefined)
  await askEtcd(t.url, 'kv/compaction', { revision, physical: true })
  t.etcd.copyFolders()

  await t.rollBack()

  const next = await write(t.one, 'c')
  await until('the watch continues', () => view.revision >= next || undefined)
  expect(await keysOf(t.other)).toEqual(['a', 'b', 'c', 'lock'])
})

test('a member that lags after its restart is no rollback', async () => {
  await using etcd = await EtcdMembers.start({ members: 3 })
  const [first, , lagging] = etcd.members
  await lagging?.kill()
  await using cable = await TcpProxy.open(new URL(first?.url ?? '').host)
  const engine = await runEtcdEngine({ ...PLACE, url: cable.url })
  await write(engine, 'lock')
  const view = await follow(engine)
  for (let at = 0; at < 200; at += 1) await write(engine, 'a')

  cable.target = new URL(lagging?.url ?? '').host
  cable.breakAll()
  lagging?.start()

  const revision = await write(engine, 'b')
  await until('the watch continues', () => view.revision >= revision || undefined)
  expect(await keysOf(engine)).toEqual(['a', 'b', 'lock'])
})

test('a stale answer to a read is no rollback', async () => {
  const t = await setUp()
  await using proxy = await EtcdProxy.before(t.url)
  const engine = await runEtcdEngine({ ...PLACE, url: proxy.url, node: 'n3' })
  const firstAnswers = new Map<string, Buffer>()
  proxy.decide = ({ path, bytes }) => ({
    alter: (answer) => {
      const request = bytes.toString('hex')
      if (path === METHODS.range.path && !firstAnswers.has(request))
        firstAnswers.set(request, answer)
      return firstAnswers.get(request) ?? answer
    },
  })
  await engine.revision()
  await write(engine, 'new')

  await engine.revision()

  expect(await keysOf(engine)).toEqual(['kept', 'lock', 'new'])
})
