import { silentLog, start, systemClock, systemRandom } from '@rollcall/runtime'
import { until as untilSeen } from '@rollcall/runtime/testing'
import { expect, onTestFinished, test } from 'vitest'
import { hasCode } from '@rollcall/protocol/errors'
import type { Batch, Commit } from '../../catalog/engine.ts'
import { contentOf, doAll, put, remove } from '../../testing/engine-contract/storage.ts'
import { askEtcd, EtcdMembers, type EtcdMembersOptions } from '../../testing/etcd/etcd-members.ts'
import { openEtcdEngine, type EtcdEngine } from './index.ts'

const never = new AbortController().signal
const pause = (ms: number) => systemClock.sleep(ms, never)

async function setUp(options: Partial<EtcdMembersOptions> = {}) {
  const etcd = await EtcdMembers.start({ members: 3, ...options })
  onTestFinished(() => etcd[Symbol.asyncDispose]())
  const parts = { clock: systemClock, random: systemRandom, log: silentLog }
  const open = async (node: string, endpoints = etcd.endpoints) => {
    const access = { endpoints }
    const engine = await openEtcdEngine({
      ...parts,
      prefix: '/members',
      node,
      access,
      isLasting: () => true,
    })
    const running = start(engine)
    const stop = async () => {
      await running[Symbol.asyncDispose]()
    }
    onTestFinished(stop)
    return { engine, stop }
  }
  return { etcd, open, ...(await open('n1')) }
}

/**
 * Increments a key until it is aborted. A failed compare would show that a commit was executed
 * twice.
 */
async function countUp(engine: EtcdEngine, key: string, until: AbortSignal) {
  const chain = { revision: 0, done: 0 }
  while (!until.aborted) {
    const compare = { kind: 'revision', key, of: 'mod', is: '=' } as const
    const commit: Commit = {
      compares: [{ ...compare, revision: chain.revision }],
      then: [put(key, String(chain.done + 1))],
    }
    try {
      const { succeeded, revision } = await engine.commit(commit)
      expect(succeeded).toBe(true)
      chain.revision = revision
      chain.done += 1
    } catch (error) {
      if (!hasCode(error, 'unavailable')) throw error
      await pause(20)
    }
  }
  return chain
}

/** Collects all changes, and continues after failures. */
async function follow(engine: EtcdEngine, from: number, until: AbortSignal): Promise<Batch[]> {
  const seen: Batch[] = []
  while (!until.aborted) {
    const next = (seen.at(-1)?.revision ?? from - 1) + 1
    try {
      for await (const batches of engine.watch(next, until)) seen.push(...batches)
    } catch (error) {
      if (!hasCode(error, 'unavailable')) throw error
      await pause(50)
    }
  }
  return seen
}

test('stalled and crashed members cost no commit, event or lease', async () => {
  const { etcd, engine } = await setUp()
  const stop = new AbortController()
  const stopWatch = new AbortController()
  const lease = await engine.leases.grant({ ttlMs: 5_000 })
  await doAll(engine, put('leased', '', lease.id))
  const from = (await engine.revision()) + 1
  const keeping = (async () => {
    while (!stop.signal.aborted) {
      expect(await engine.leases.keepAlive([lease.id])).toEqual([lease])
      await pause(500)
    }
  })()
  const keys = Array.from({ length: 32 }, (_, at) => `count/${at}`)
  const counting = keys.map((key) => countUp(engine, key, stop.signal))
  const following = follow(engine, from, stopWatch.signal)
  for (const member of etcd.members) {
    await pause(1_000)
    member.signal('SIGSTOP')
    await pause(3_000)
    member.signal('SIGCONT')
  }
  const [first] = etcd.members
  await pause(1_000)
  await first?.kill()
  await pause(3_000)
  first?.start()
  stop.abort()
  await keeping
  const chains = await Promise.all(counting)
  const content = await contentOf(engine)
  expect(content).toHaveProperty('leased')
  for (const [at, { done }] of chains.entries()) expect(content[`count/${at}`]).toBe(String(done))
  // The last events may arrive a moment later.
  await pause(1_000)
  stopWatch.abort()
  const seen = await following
  const events = seen.flatMap(({ changes }) => changes)
  const total = chains.reduce((sum, { done }) => sum + done, 0)
  expect(events).toHaveLength(total)
  // A small part of the usual number: enough that the faults hit some of them.
  expect(total).toBeGreaterThan(100)
})

test('each new leader gives a dead lease its ttl and a second, and a lasting one ends it', async () => {
  const { etcd, engine } = await setUp()
  const { id, ttlMs } = await engine.leases.grant({ ttlMs: 6_000 })
  await doAll(engine, put('leased', '', id))
  const untilRemaining = (what: string, isWanted: (remainingMs: number) => boolean) =>
    untilSeen(what, async () => {
      const state = await engine.leases.timeToLive(id).catch(() => undefined)
      return state && isWanted(state.remainingMs) ? state : undefined
    })
  const transferLead = async () => {
    const members = await Promise.all(
      etcd.endpoints.map(async (url) => {
        const { header, leader } = await askEtcd(url, 'maintenance/status', {})
        const { member_id: own } = header as { readonly member_id: string }
        return { url, own, leads: own === leader }
      }),
    )
    const [from, to] = [true, false].map((leads) => members.find((one) => one.leads === leads))
    await askEtcd(from?.url ?? '', 'maintenance/transfer-leadership', { targetID: to?.own })
  }

  // Each round uses at least two seconds of the ttl.
  for (let round = 0; round < 4; round += 1) {
    await untilRemaining('the lease has aged', (ms) => ms < ttlMs - 2_000)
    await transferLead()
    const { remainingMs } = await untilRemaining(
      'the ttl has started again',
      (ms) => ms >= ttlMs - 1_000,
    )
    expect(remainingMs).toBeLessThanOrEqual(ttlMs + 1_000)
  }

  expect(await contentOf(engine)).toHaveProperty('leased')
  await untilSeen('the lease has ended', async () =>
    'leased' in (await contentOf(engine)) ? undefined : true,
  )
})

test('changes from a learner to a voting member, and uses the learner after its promotion', async () => {
  const peers: string[] = []
  const { etcd, engine, open } = await setUp({
    members: 1,
    peersVia: (url) => {
      peers.push(`m0=${url}`)
      return Promise.resolve(url)
    },
  })
  await doAll(engine, put('a', '1'))
  const [voter = ''] = etcd.endpoints
  let ID: unknown
  const options: Record<string, string> = { name: 'm1', 'initial-cluster-state': 'existing' }
  const learner = await EtcdMembers.start({
    members: 1,
    options,
    peersVia: async (url) => {
      const added = await askEtcd(voter, 'cluster/member/add', { peerURLs: [url], isLearner: true })
      ID = (added['member'] as { readonly ID: string }).ID
      options['initial-cluster'] = [...peers, `m1=${url}`].join(',')
      return url
    },
  })
  onTestFinished(() => learner[Symbol.asyncDispose]())
  const { engine: waiting } = await open('n2', learner.endpoints)
  const { engine: moving } = await open('n3', [...learner.endpoints, voter])
  await doAll(moving, put('b', '2'))
  while (waiting.status().broken === undefined) await pause(50)
  expect(waiting.status().broken).toContain('not supported for learner')

  await askEtcd(voter, 'cluster/member/promote', { ID })
  while (waiting.status().broken !== undefined) await pause(50)
  await doAll(waiting, put('c', '3'))
  expect(await contentOf(engine)).toEqual({ a: '1', b: '2', c: '3' })
})

test('rejects writes at once while there is no majority', async () => {
  const { etcd, engine } = await setUp()
  const { id } = await engine.leases.grant({ ttlMs: 60_000 })
  const isBroken = new Promise<void>((resolve) => {
    engine.onStatus(resolve)
  })
  for (const member of etcd.members.slice(1)) await member.kill()
  await isBroken
  const later = pause(0).then(() => 'later')
  const refusals = [
    () => engine.leases.grant({ ttlMs: 5_000 }),
    () => engine.leases.revoke(id),
    () => engine.commit({ compares: [], then: [put('k', 'v')] }),
  ].map(async (write) => {
    const refused = await write().catch((error: unknown) => error)
    return hasCode(refused, 'unavailable') ? 'refused' : refused
  })
  for (const refusal of refusals) expect(await Promise.race([refusal, later])).toBe('refused')
})

test('a full etcd rejects puts and accepts deletes, also from a node that starts then', async () => {
  const options = { 'quota-backend-bytes': String(4 * 1_024 * 1_024) }
  const { engine, open, stop } = await setUp({ members: 1, options })
  const value = Buffer.alloc(500_000)
  const filling = (async () => {
    for (let at = 0; ; at += 1) {
      await engine.commit({ compares: [], then: [{ kind: 'put', key: `k/${at}`, value }] })
    }
  })()
  await expect(filling).rejects.toMatchObject({ code: 'engine_full' })
  const [removed, refused] = await Promise.allSettled([
    doAll(engine, remove('k/0')),
    doAll(engine, put('more')),
  ])
  expect(removed).toMatchObject({ value: { succeeded: true, results: [{ count: 1 }] } })
  expect(refused).toMatchObject({ reason: { code: 'engine_full' } })
  expect(await contentOf(engine, 'k/0')).toEqual({})
  while (engine.status().broken === undefined) await pause(50)
  expect(engine.status().broken).toContain('quota')

  await stop()
  for (const [node, key] of [
    ['n1', 'k/1'],
    ['n2', 'k/2'],
  ] as const) {
    const { engine: started } = await open(node)
    const [again, still] = await Promise.allSettled([
      doAll(started, remove(key)),
      doAll(started, put('more')),
    ])
    expect(again).toMatchObject({ value: { succeeded: true, results: [{ count: 1 }] } })
    expect(still).toMatchObject({ reason: { code: 'engine_full' } })
  }
})
