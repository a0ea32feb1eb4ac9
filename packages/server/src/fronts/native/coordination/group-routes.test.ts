import { start } from '@rollcall/runtime'
import { expect, test } from 'vitest'
import { setUpApp, type AppHarness } from '../../../testing/index.ts'

async function setUp() {
  const t = await setUpApp()
  t.cluster.hidesOthers = true
  const body = { source: { count: 3 }, debounceMs: 0 }
  expect((await t.api('PUT /groups/g', { body })).status).toBe(201)
  return Object.assign(t, helpersOf(t))
}

function helpersOf(t: AppHarness) {
  const lease = async () =>
    (await t.api('POST /leases', { body: { ttlMs: 60_000 } })).body['id'] as number
  const join = async (member: string, more = {}) => {
    const body = { lease: await lease(), ...more }
    return (await t.api(`PUT /groups/g/members/${member}`, { body })).body['inc'] as number
  }
  const poll = (member: string, inc: number, query = '') =>
    t.api(`GET /groups/g/members/${member}/assignment?inc=${inc}${query}`)
  const ack = (member: string, inc: number, generation: unknown) =>
    t.api(`POST /groups/g/members/${member}/ack`, { body: { inc, generation } })
  const pass = async (ms: number) => {
    for (let at = 0; at < ms; at += 100) await t.catalog.clock.advance(100)
  }
  return { lease, join, poll, ack, pass }
}

test('a member receives its shards, and the next one receives a shard when it was released', async () => {
  await using t = await setUp()
  await using _coordinating = start(t.coordinator)
  const a = await t.join('a')
  const waiting = t.poll('a', a, '&after=0&wait=30s')
  await t.untilWaiting(1)
  await t.pass(2_000)
  const { body } = await waiting
  expect(body).toMatchObject({
    inc: a,
    revoking: [],
    shards: [{ id: '0' }, { id: '1' }, { id: '2' }],
  })

  const b = await t.join('b')
  await t.pass(1_000)
  const next = (await t.poll('a', a, `&after=${String(body['generation'])}`)).body
  const [moved] = next['revoking'] as string[]
  expect(next['shards']).toHaveLength(2)
  expect(await t.api('GET /groups/g/shards?unassigned=true')).toMatchObject({
    body: { shards: [{ id: moved, owner: null, reason: 'awaiting_release' }], next: null },
  })
  expect((await t.poll('b', b, '&after=0')).status).toBe(304)
  expect((await t.ack('a', a, next['generation'])).status).toBe(204)
  await t.pass(1_000)
  const [shard] = (await t.poll('b', b)).body['shards'] as { id: string; token: number }[]
  expect(shard?.id).toBe(moved)
  const [first] = body['shards'] as { token: number }[]
  expect(shard?.token).toBeGreaterThan(first?.token ?? Infinity)
})

test('the answers describe a group, its members, and the shards without an owner', async () => {
  await using t = await setUp()
  expect((await t.api('GET /groups/g')).body).toMatchObject({
    name: 'g',
    settings: { source: { count: 3 }, debounceMs: 0, graceMs: 0 },
    coordinator: null,
    shards: 3,
    unassigned: 3,
    idle: { no_member: 3 },
    desiredMembers: null,
  })
  const early = await t.join('early')
  expect((await t.api('GET /groups/g')).body).toMatchObject({ unassigned: 3, idle: { pending: 3 } })
  expect((await t.api('GET /groups/g/shards')).body['shards']).toHaveLength(3)
  await t.api(`DELETE /groups/g/members/early?inc=${early}`)
  await using _coordinating = start(t.coordinator)
  const inc = await t.join('a', { capacity: 2, labels: { zone: 'z1' } })
  await t.pass(2_000)
  expect((await t.api('GET /groups/g')).body).toMatchObject({
    coordinator: 'n1',
    members: [{ id: 'a', inc, capacity: 2, labels: { zone: 'z1' }, shards: 2, revoking: 0 }],
    idle: { capacity: 1 },
    recent: [{ granted: 2, revoked: 0 }],
  })
  const pages = []
  for (let next = ''; next !== 'null';) {
    const { body } = await t.api(`GET /groups/g/shards?limit=2${next && `&cursor=${next}`}`)
    pages.push((body['shards'] as { owner: string | null }[]).map(({ owner }) => owner))
    next = String(body['next'])
  }
  expect(pages).toEqual([['a', 'a'], [null]])
  expect((await t.api('GET /groups')).body).toMatchObject({ groups: [{ name: 'g', members: 1 }] })
})

test('a checkpoint is stored by the owner of a shard only, and read by the next one', async () => {
  await using t = await setUp()
  await using _coordinating = start(t.coordinator)
  const inc = await t.join('a')
  await t.pass(2_000)
  const [shard] = (await t.poll('a', inc)).body['shards'] as { id: string; token: number }[]
  const at = '/groups/g/shards/0/checkpoint'
  expect((await t.api(`GET ${at}`)).status).toBe(204)
  const body = { member: 'a', inc, token: shard?.token, dataBase64: 'MQ==' }
  expect((await t.api(`PUT ${at}`, { body })).status).toBe(204)
  expect((await t.api(`GET ${at}`)).body).toEqual({ token: shard?.token, dataBase64: 'MQ==' })
  const old = await t.api(`PUT ${at}`, { body: { ...body, token: 1 } })
  expect([old.status, old.body['code']]).toEqual([409, 'not_holder'])
})

test('an operator deletes the checkpoint of one shard, and its owner can save again', async () => {
  await using t = await setUp()
  await using _coordinating = start(t.coordinator)
  const inc = await t.join('a')
  await t.pass(2_000)
  const [shard] = (await t.poll('a', inc)).body['shards'] as { token: number }[]
  const body = { member: 'a', inc, token: shard?.token, dataBase64: 'MQ==' }
  const [first, second] = ['/groups/g/shards/0/checkpoint', '/groups/g/shards/1/checkpoint']
  for (const at of [first, second]) await t.api(`PUT ${at}`, { body })
  const once = { headers: { 'idempotency-key': 'delete-checkpoint-0' } }
  expect((await t.api(`DELETE ${first}`, once)).status).toBe(204)
  expect((await t.api(`GET ${first}`)).status).toBe(204)
  expect((await t.api(`GET ${second}`)).status).toBe(200)
  expect((await t.api(`DELETE ${first}`)).status).toBe(204)
  await t.api(`PUT ${first}`, { body })
  expect((await t.api(`DELETE ${first}`, once)).status).toBe(204)
  expect((await t.api(`GET ${first}`)).status).toBe(200)
  const unknown = await t.api('DELETE /groups/other/shards/0/checkpoint')
  expect([unknown.status, unknown.body['code']]).toEqual([404, 'group_not_found'])
})

test('a member that has left or lost its lease is told so, also while it waits', async () => {
  await using t = await setUp()
  const inc = await t.join('a')
  const waiting = t.poll('a', inc, '&after=0&wait=30s')
  await t.untilWaiting(1)
  expect((await t.api(`DELETE /groups/g/members/a?inc=${inc}`)).status).toBe(204)
  const answers = [await waiting, await t.poll('a', inc), await t.ack('a', inc, 1)]
  for (const { status, body } of answers)
    expect([status, body['code']]).toEqual([410, 'lease_lost'])
  const again = await t.join('a')
  expect(again).toBeGreaterThan(inc)
  expect((await t.api('PATCH /groups/g/members/a', { body: { state: 'draining' } })).status).toBe(
    204,
  )
  expect((await t.api('GET /groups/g')).body['members']).toMatchObject([{ state: 'draining' }])
  const full = await t.api('DELETE /groups/g')
  expect([full.status, full.body['code']]).toEqual([409, 'not_empty'])
  expect((await t.api('DELETE /groups/g?force=true')).status).toBe(204)
  expect((await t.poll('a', again)).body['code']).toBe('group_not_found')
})

test('groups are refused if the nodes of the cluster have separate catalogs', async () => {
  await using t = await setUp()
  t.cluster.hidesOthers = false
  const { status, body } = await t.api('GET /groups')
  expect([status, body['code']]).toEqual([409, 'catalog_not_shared'])
})
