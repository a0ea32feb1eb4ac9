import { status as STATUS } from '@grpc/grpc-js'
import { RegistryError } from '@rollcall/protocol/errors'
import { sleepOn, start, systemClock, systemRandom, type Clock } from '@rollcall/runtime'
import { expect, onTestFinished, test } from 'vitest'
import {
  contentOf,
  doAll,
  nextChange,
  put,
  watched,
} from '../../testing/engine-contract/storage.ts'
import { recordingLog } from '../../testing/observers/recording-log.ts'
import { ScriptedEtcd, type ScriptedCall } from '../../testing/etcd/scripted-etcd.ts'
import { soon } from '../../testing/soon.ts'
import { openEtcdEngine, type EtcdEngine } from './index.ts'

const after = (ms: number, act: () => void) => systemClock.after(ms / 4, act)
/** Shortens pauses but not timeouts, so that checks repeat more often. */
const clock: Clock = {
  ...systemClock,
  after,
  sleep: (ms, signal) => sleepOn({ after }, ms, signal),
}
const user = { name: 'rollcall', password: 'hunter2' }

async function startMember(...shared: Parameters<typeof ScriptedEtcd.start>) {
  const member = await ScriptedEtcd.start(...shared)
  onTestFinished(() => member[Symbol.asyncDispose]())
  return member
}

/** An engine that runs until the end of the test. The test fails if it ends earlier. */
async function run(endpoints: readonly string[], access: { readonly user?: typeof user } = {}) {
  const { log, lines: logged } = recordingLog()
  const engine = await openEtcdEngine({
    access: { endpoints, ...access },
    prefix: '/rollcall',
    node: 'n1',
    clock,
    random: systemRandom,
    log,
  })
  const running = start(engine)
  onTestFinished(() => running[Symbol.asyncDispose]())
  return { engine, logged }
}

const untilBroken = (engine: EtcdEngine) =>
  soon('the engine is unavailable', () => engine.status().broken !== undefined)
const untilSound = (engine: EtcdEngine) =>
  soon('the engine is available', () => engine.status().broken === undefined)
const untilSeen = (engine: EtcdEngine) =>
  soon('the engine has read the status of etcd', () => engine.status().cluster?.term !== 0)

const LEARNERS = [
  ['3.5', { code: STATUS.UNAVAILABLE, details: 'etcdserver: rpc not supported for learner' }],
  [
    '3.6',
    { code: STATUS.FAILED_PRECONDITION, details: 'etcdserver: rpc not supported for learner' },
  ],
] as const

test.each(LEARNERS)('uses the next member if one is a learner of %s', async (_, refusal) => {
  const voter = await startMember()
  const learner = await startMember(voter.content)
  learner.script = ({ method }) => (method === 'Status' ? undefined : refusal)
  const { engine, logged } = await run([learner.url, voter.url], { user })
  const { revision } = await doAll(engine, put('a', '1'))
  expect(await nextChange(engine, revision)).toEqual([revision, '+a=1'])
  const lease = await engine.leases.grant({ ttlMs: 60_000 })
  expect(await engine.leases.keepAlive([lease.id])).toEqual([lease])
  expect(logged.join('\n')).toContain(STATUS[refusal.code])
})

test.each(LEARNERS)(
  'a node that has only a learner of %s waits for its promotion',
  async (_, refusal) => {
    const member = await startMember()
    member.script = ({ method }) => (method === 'Status' ? undefined : refusal)
    const { engine } = await run([member.url])
    await untilBroken(engine)
    expect(engine.status().broken).toContain(STATUS[refusal.code])
    await expect(doAll(engine, put('a'))).rejects.toMatchObject({ code: 'unavailable' })
    member.script = () => undefined
    await untilSound(engine)
    await doAll(engine, put('a', '1'))
    expect(await contentOf(engine)).toEqual({ a: '1' })
  },
)

/** One of each kind, and an unknown one. */
const STATUSES = [
  STATUS.UNKNOWN,
  STATUS.PERMISSION_DENIED,
  STATUS.FAILED_PRECONDITION,
  STATUS.UNAUTHENTICATED,
  99,
]

async function expectRecoveryFrom(code: number): Promise<void> {
  const member = await startMember()
  const { engine } = await run([member.url])
  await doAll(engine, put('a', '1'))
  const lease = await engine.leases.grant({ ttlMs: 60_000 })
  const from = (await engine.revision()) + 1

  const asked = new Set<string>()
  member.script = ({ method }) => {
    asked.add(method)
    return { code, details: 'a text of later releases' }
  }
  const calls = Promise.allSettled([
    doAll(engine, put('b')),
    engine.range({ prefix: '', limit: 1 }),
    engine.leases.keepAlive([lease.id]),
    engine.leases.timeToLive(lease.id),
    watched(engine, from, from),
  ])
  const methods = ['Range', 'Txn', 'LeaseKeepAlive', 'LeaseTimeToLive', 'Watch']
  await soon('each method is called', () => methods.every((method) => asked.has(method)))
  await untilBroken(engine)

  member.script = () => undefined
  await untilSound(engine)
  await doAll(engine, put('c'))
  expect(await engine.leases.keepAlive([lease.id])).toEqual([lease])
  // A call that was repeated until it succeeded is as good as a rejected one.
  for (const answer of await calls) {
    if (answer.status === 'rejected') expect(answer.reason).toBeInstanceOf(RegistryError)
  }
}

test('an unknown error text does not stop the engine, whatever its status, and the engine recovers', async () => {
  await Promise.all(STATUSES.map(expectRecoveryFrom))
})

const DENIED = { code: STATUS.PERMISSION_DENIED, details: 'etcdserver: permission denied' }

test('the catalog works if the user may not read the status or the members', async () => {
  const member = await startMember()
  member.script = ({ method }) =>
    method === 'Status' || method === 'MemberList' ? DENIED : undefined
  const { engine } = await run([member.url], { user })
  await doAll(engine, put('a', '1'))
  await untilSeen(engine)
  expect(engine.status()).toMatchObject({
    broken: undefined,
    quotaBytes: undefined,
    cluster: { version: '', members: [], leader: null, term: 2 },
  })
})

test('keeps the known members if etcd stops listing them', async () => {
  const member = await startMember()
  const { engine } = await run([member.url], { user })
  await soon('it knows the members', () => engine.status().cluster?.members.length === 1)
  let refusals = 0
  member.script = ({ method }) => {
    if (method !== 'MemberList') return undefined
    refusals += 1
    return DENIED
  }
  await soon('a whole check lacked the list', () => refusals > 2)
  expect(engine.status().cluster?.members).toHaveLength(1)
})

test('ignores the configured user while authentication is disabled, and uses it once it is enabled', async () => {
  const member = await startMember()
  let isEnabled = false
  const tokens = new Set<string | undefined>()
  member.script = ({ method, token }: ScriptedCall) => {
    if (method === 'Authenticate') {
      const details = 'etcdserver: authentication is not enabled'
      return isEnabled ? undefined : { code: STATUS.FAILED_PRECONDITION, details }
    }
    tokens.add(token)
    const isNameless = isEnabled && token === undefined
    const details = 'etcdserver: user name is empty'
    return isNameless ? { code: STATUS.INVALID_ARGUMENT, details } : undefined
  }
  const { engine, logged } = await run([member.url], { user })
  await doAll(engine, put('a', '1'))
  expect(tokens).toEqual(new Set([undefined]))
  expect(logged.join('\n')).toContain('authentication disabled')

  isEnabled = true
  await doAll(engine, put('b', '2'))
  expect(await contentOf(engine)).toEqual({ a: '1', b: '2' })
  expect(tokens).toContain('a.token')
  expect(logged.join('\n')).not.toContain(user.password)
})

test('shows the quota that 3.6 reports, and rejects content that does not fit', async () => {
  const member = await startMember()
  member.status = { ...member.status, dbSizeQuota: 10_000, dbSizeInUse: 4_000 }
  const { engine } = await run([member.url])
  await untilSeen(engine)
  expect(engine.status().quotaBytes).toBe(10_000)
  const size = { entries: 1, large: 0 }
  await engine.checkSpace({ ...size, bytes: 6_000 })
  await expect(engine.checkSpace({ ...size, bytes: 6_001 })).rejects.toMatchObject({
    code: 'engine_full',
    details: { neededBytes: 6_001, freeBytes: 6_000 },
  })
})

test('a watch delivers each change once, even if a member repeats older ones', async () => {
  const member = await startMember()
  const { engine } = await run([member.url])
  await doAll(engine, put('a', '1'))
  const { revision } = await doAll(engine, put('a', '2'))
  member.repeatsEvents = true
  expect(await nextChange(engine, revision)).toEqual([revision, '+a=2'])
})
