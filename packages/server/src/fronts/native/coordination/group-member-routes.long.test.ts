import type { AssignmentView, GroupView, ReportBody } from '@rollcall/protocol'
import { start } from '@rollcall/runtime'
import { expect, test } from 'vitest'
import { groupPartKey } from '../../../catalog/key-schema.ts'
import { setUpApp, type AppHarness } from '../../../testing/index.ts'

const TTL_MS = 60_000

interface Joined {
  readonly member: string
  readonly inc: number
  readonly lease: number
}

/** The member `a` has all shards. */
async function setUp(settings: object = {}) {
  const t = await setUpApp()
  t.cluster.hidesOthers = true
  await t.api('PUT /groups/g', { body: { source: { count: 4 }, debounceMs: 0, ...settings } })
  const coordinating = start(t.coordinator)
  const calls = callsOf(t)
  const a = await calls.join('a')
  await calls.pass(1_500)
  const token = (await calls.assignment(a)).shards[0]?.token ?? 0
  const close = async () => {
    await coordinating[Symbol.asyncDispose]()
    await t[Symbol.asyncDispose]()
  }
  return { ...calls, harness: t, a, token, [Symbol.asyncDispose]: close }
}

function callsOf(t: AppHarness) {
  const [api, { catalog }] = [t.api.bind(t), t]
  let sequence = 0
  const at = ({ member }: Joined) => `/groups/g/members/${member}`
  const assignment = async (one: Joined) =>
    (await api(`GET ${at(one)}/assignment?inc=${one.inc}`)).body as AssignmentView
  return {
    api,
    assignment,
    shards: async (one: Joined) => (await assignment(one)).shards.map(({ id }) => id).sort(),
    group: async () => (await api('GET /groups/g')).body as GroupView,
    pass: (ms: number) => catalog.clock.advance(ms),
    join: async (member: string): Promise<Joined> => {
      const lease = (await api('POST /leases', { body: { ttlMs: TTL_MS } })).body['id'] as number
      const { body } = await api(`PUT /groups/g/members/${member}`, { body: { lease } })
      return { member, lease, inc: body['inc'] as number }
    },
    leave: (one: Joined, query = '') => api(`DELETE ${at(one)}?inc=${one.inc}${query}`),
    report: async (one: Joined, report: Partial<ReportBody>) => {
      sequence += 1
      const { inc, generation } = await assignment(one)
      const body = { inc, sequence, generation, stopping: [], ...report }
      expect((await api(`PUT ${at(one)}/report`, { body })).status).toBe(204)
      await catalog.clock.advance(300)
    },
    save: async ({ member, inc }: Joined, save: { shard: string; token: number; n?: number }) => {
      const { shard, token, n = 0 } = save
      const body = { member, inc, token, dataBase64: btoa(String(n)) }
      const headers = n > 0 ? { 'x-rollcall-sequence': String(n) } : {}
      return (await api(`PUT /groups/g/shards/${shard}/checkpoint`, { body, headers })).status
    },
  }
}

test('a revoked shard takes checkpoints until it is released, and a slow one delays no other', async () => {
  await using t = await setUp()
  const { a, token } = t
  const b = await t.join('b')
  await t.pass(300)
  const [fast = '', slow = ''] = (await t.assignment(a)).revoking
  expect(await t.save(a, { shard: fast, token })).toBe(204)
  expect(await t.save(a, { shard: fast, token: token + 1 })).toBe(409)
  await t.report(a, { stopping: [slow] })
  await t.report(a, { stopping: [fast, slow], sequence: 0 })
  await t.pass(40_000)
  expect(await t.shards(b)).toEqual([fast])
  expect(await t.save(a, { shard: fast, token })).toBe(409)
  expect(await t.save(a, { shard: slow, token })).toBe(204)

  await t.api('PUT /groups/g', { body: { source: { count: 8 }, debounceMs: 0 } })
  await t.pass(300)
  expect(await t.shards(a)).toHaveLength(3)
  await t.report(a, {})
  expect([...(await t.shards(a)), ...(await t.shards(b))]).toHaveLength(8)
})

test('a revocation that a node of 0.2.0 has stored takes checkpoints too', async () => {
  await using t = await setUp()
  const { a, token } = t
  await t.join('b')
  await t.pass(300)
  const stored = `{"inc":${a.inc},"generation":2,"shards":[["0",${token}],["1",${token}]],"revoking":[["2",2],["3",2]]}`
  const key = groupPartKey('g', 'assignment', 'a')
  await t.harness.catalog.engine.commit({
    compares: [],
    then: [{ kind: 'put', key, value: Buffer.from(stored) }],
  })
  await t.pass(300)
  expect(await t.save(a, { shard: '3', token })).toBe(204)
  expect(await t.save(a, { shard: '3', token: token - 1 })).toBe(409)
  await t.api('POST /groups/g/members/a/ack', { body: { inc: a.inc, generation: 2 } })
  expect(await t.save(a, { shard: '3', token })).toBe(409)
})

test('a checkpoint that arrives late overwrites no later one', async () => {
  await using t = await setUp()
  for (const n of [1, 3, 2]) expect(await t.save(t.a, { shard: '0', token: t.token, n })).toBe(204)
  expect((await t.api('GET /groups/g/shards/0/checkpoint')).body['dataBase64']).toBe(btoa('3'))
})

test('a leaving member hands over each shard that has stopped, and saves until it has left', async () => {
  await using t = await setUp()
  const { a, token } = t
  await t.report(a, { leaving: true, returns: true, stopping: ['1', '2'] })
  const b = await t.join('b')
  await t.pass(300)
  expect(await t.shards(b)).toEqual(['0', '3'])
  expect((await t.group()).members[0]).toMatchObject({ leaving: true, revoking: 2 })
  await t.report(a, { leaving: true, stopping: ['2'] })
  expect(await t.shards(b)).toEqual(['0', '1', '3'])
  expect(await t.save(a, { shard: '2', token })).toBe(204)
  await t.leave(a, '&returns=true')
  expect(await t.save(a, { shard: '2', token })).toBe(409)
  await t.pass(300)
  expect(await t.shards(b)).toHaveLength(4)
})

test('a member that stops to return keeps its shards for the grace, unless it is drained', async () => {
  await using t = await setUp({ graceMs: 10_000 })
  const b = await t.join('b')
  await t.pass(300)
  await t.report(t.a, {})
  await t.report(t.a, { leaving: true, returns: true, stopping: ['0'] })
  await t.leave(t.a, '&returns=true')
  await t.pass(9_000)
  const again = await t.join('a')
  await t.pass(300)
  expect([await t.shards(again), await t.shards(b)]).toEqual([
    ['0', '1'],
    ['2', '3'],
  ])
  await t.api('PATCH /groups/g/members/a', { body: { state: 'draining' } })
  await t.leave(again, '&returns=true')
  await t.pass(300)
  expect(await t.shards(b)).toHaveLength(4)
})

test.each(['confirms', 'is silent'])(
  'the shards under a revoked lease wait for a member that %s',
  async (how) => {
    await using t = await setUp()
    await t.api(`DELETE /leases/${t.a.lease}`)
    const again = await t.join('a')
    await t.report(again, {})
    await t.pass(TTL_MS - 2_000)
    await t.harness.catalog.catalog.leases.keepAlive([again.lease])
    expect(await t.shards(again)).toEqual([])
    if (how === 'confirms') await t.leave(t.a, '&returns=true')
    await t.pass(how === 'confirms' ? 300 : 3_500)
    expect(await t.shards(again)).toHaveLength(4)
  },
)

test('a drained member is drained when it returns, until that is undone or it leaves for good', async () => {
  await using t = await setUp()
  const set = (state: string) => t.api('PATCH /groups/g/members/a', { body: { state } })
  const stateOfNext = async () => {
    const next = await t.join('a')
    const [member] = (await t.group()).members
    await t.leave(next)
    return member?.state
  }
  await set('draining')
  await t.pass(TTL_MS + 1_000)
  expect(await t.group()).toMatchObject({ members: [], drained: ['a'] })
  expect([await stateOfNext(), await stateOfNext()]).toEqual(['draining', 'draining'])
  expect([(await set('active')).status, (await set('draining')).status]).toEqual([204, 404])
  expect(await stateOfNext()).toBe('active')

  const last = await t.join('a')
  await set('disabled')
  await t.leave(last, '&returns=false')
  expect((await t.group()).drained).toEqual([])

  await t.join('a')
  await set('draining')
  await t.api('DELETE /groups/g?force=true')
  await t.api('PUT /groups/g', { body: { source: { count: 1 } } })
  expect(await stateOfNext()).toBe('active')
})

test('failing shards are shown with their last error, until the member says otherwise or is gone', async () => {
  await using t = await setUp()
  await t.report(t.a, { failing: 3, failures: [{ shard: '1', error: 'First.' }] })
  const since = (await t.group()).failures?.[0]?.since
  await t.report(t.a, { failing: 2, failures: [{ shard: '1', error: 'Red\u001b[31m\nline' }] })
  const error = 'Red [31m line'
  expect(await t.group()).toMatchObject({
    failing: 2,
    members: [{ failing: 2 }],
    failures: [{ shard: '1', member: 'a', error, since }],
  })
  expect((await t.api('GET /groups/g/shards')).body['shards']).toMatchObject([
    {},
    { error },
    {},
    {},
  ])
  await t.report(t.a, {})
  expect(await t.group()).toMatchObject({ failing: 0, failures: [] })
  await t.report(t.a, { failures: [{ shard: '1', error }] })
  await t.api(`DELETE /leases/${t.a.lease}`)
  expect(await t.group()).toMatchObject({ failing: 0, failures: [] })
})
