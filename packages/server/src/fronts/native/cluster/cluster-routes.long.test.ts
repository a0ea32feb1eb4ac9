import { HEADERS } from '@rollcall/protocol'
import { expect, test } from 'vitest'
import { recordingLog, setUpApp } from '../../../testing/index.ts'

const INCARNATION = 3_481_600_000_000_000

test('returns the cluster from the view of the node', async () => {
  await using t = await setUpApp()
  const answer = await t.api('GET /cluster')
  expect([answer.status, answer.body]).toEqual([
    200,
    {
      node: 'n1',
      version: '0.0.0-test',
      env: 'default',
      zone: 'z1',
      incarnation: INCARNATION,
      startedAt: 1_700_000_000_000,
      instances: {
        ready: true,
        members: 3,
        alive: 2,
        replaced: 0,
        stopped: 0,
        minority: false,
        protected: false,
        records: 7,
        root: '00ff00ff12345678',
      },
      catalog: {
        engine: 'memory',
        state: 'ok',
        revision: 0,
        viewRevision: 0,
        leader: 'n1',
        voters: 1,
        faultTolerance: 0,
        dbBytes: 0,
        quotaBytes: null,
      },
    },
  ])
})

test('the node leads a catalog on one machine', async () => {
  await using t = await setUpApp()
  const answer = await t.api('GET /cluster/leader')
  expect([answer.status, answer.body]).toEqual([
    200,
    { leader: 'n1', http: 'http://127.0.0.1:7070', memberId: null, self: true, term: 0 },
  ])
})

test('omits the members of an etcd if its user lacks the permission to read them', async () => {
  await using t = await setUpApp({
    catalogOf: async ({ engine, catalog }) => {
      const status = engine.status()
      const members = [
        { id: 'a1', name: 'm0', address: '', hasVote: true, state: 'running' as const },
      ]
      const cluster = { version: '', members, leader: null, term: 2 }
      engine.status = () => ({ ...status, name: 'etcd', cluster })
      return await Promise.resolve(catalog)
    },
  })
  const { catalog } = (await t.api('GET /cluster')).body
  expect(catalog).toMatchObject({ engine: 'etcd', state: 'ok', voters: 1 })
  expect(catalog).not.toHaveProperty('etcdVersion')
  expect(catalog).not.toHaveProperty('etcdMembers')
  const leader = await t.api('GET /cluster/leader')
  expect([leader.status, leader.body]).toEqual([
    200,
    { leader: null, http: null, memberId: null, self: false, term: 2 },
  ])
})

test.each([
  ['a', 'running running running', 1],
  ['a', 'running unknown unknown', 1],
  ['a', 'running running failed', 0],
  ['a', 'running running running failed failed', 0],
  ['a', 'running running running running failed', 1],
  [undefined, 'running unknown unknown', 0],
])('with the leader %s and the members %s, %d may fail', async (leader, states, expected) => {
  await using t = await setUpApp({
    catalogOf: async ({ engine, catalog }) => {
      const status = engine.status()
      const members = states.split(' ').map((state, at) => {
        return { id: String(at), name: '', address: '', hasVote: true, state: state as 'running' }
      })
      const cluster = { version: '3.5.16', members, leader, term: 2 }
      engine.status = () => ({ ...status, name: 'etcd', cluster })
      return await Promise.resolve(catalog)
    },
  })
  const { catalog } = (await t.api('GET /cluster')).body
  expect(catalog).toMatchObject({ faultTolerance: expected })
  expect(JSON.stringify(catalog)).toContain('"state":"running"}')
})

test('rejects changes of the members of a catalog on one machine', async () => {
  await using t = await setUpApp()
  const json = { 'content-type': 'application/json' }
  const member = { id: 'n2', raft: '10.0.0.6:7071', http: '10.0.0.6:7070' }
  for (const answer of [
    await t.api('POST /cluster/leader/transfer', { body: {} }),
    await t.api('POST /cluster/members', { body: member }),
    await t.api('POST /cluster/members/n2/promote', { headers: json }),
    await t.api('POST /cluster/members/recover', { body: { force: true } }),
  ]) {
    expect([answer.status, answer.body]).toMatchObject([
      409,
      { code: 'not_a_cluster', details: { engine: 'memory' } },
    ])
  }
})

test('the start time of the process is constant', async () => {
  await using t = await setUpApp()
  t.run(60_000)
  expect((await t.api('GET /cluster')).body).toMatchObject({ startedAt: 1_700_000_000_000 })
})

test('reports until the last other member is removed that the catalog is not shared', async () => {
  await using t = await setUpApp()
  const separate = async () => [
    (await t.api('GET /cluster/members')).body['sharedCatalog'],
    (await t.api('PUT /kv/a', { body: 'x' })).headers[HEADERS.catalog],
  ]
  expect(await separate()).toEqual([false, 'local'])
  t.cluster.removeMember('n2')
  expect(await separate()).toEqual([false, 'local'])
  t.cluster.removeMember('n3')
  expect(await separate()).toEqual([true, undefined])
})

test('lists the members, with null for unknown values', async () => {
  await using t = await setUpApp()
  const answer = await t.api('GET /cluster/members')
  expect(answer.status).toBe(200)
  const known = { zone: 'z1', incarnation: INCARNATION }
  const inStep = { outbox: 0, lag: 0 }
  expect(answer.body).toEqual({
    sharedCatalog: false,
    members: [
      {
        ...known,
        id: 'n1',
        http: 'http://127.0.0.1:7070',
        self: true,
        planes: {
          instances: {
            ...inStep,
            state: 'alive',
            lastHeardMs: 0,
            digestEqual: true,
            clockOffsetMs: 0,
          },
          catalog: null,
        },
      },
      {
        ...known,
        id: 'n2',
        http: 'http://10.0.0.2:7070',
        self: false,
        planes: {
          instances: {
            state: 'alive',
            lastHeardMs: 740,
            outbox: 12,
            lag: 310,
            digestEqual: false,
            clockOffsetMs: -25,
          },
          catalog: null,
        },
      },
      {
        ...known,
        id: 'n3',
        http: 'http://[fd00::3]:7070',
        incarnation: 0,
        self: false,
        planes: {
          instances: {
            ...inStep,
            state: 'lost',
            lastHeardMs: null,
            digestEqual: null,
            clockOffsetMs: null,
          },
          catalog: null,
        },
      },
    ],
  })
})

test('removing a live member returns 202, removing a dead one 204', async () => {
  await using t = await setUpApp()
  const live = await t.api('DELETE /cluster/members/n2')
  expect([live.status, live.body]).toEqual([202, { planes: ['instances'] }])
  const dead = await t.api('DELETE /cluster/members/n3')
  expect([dead.status, dead.text]).toEqual([204, ''])
  expect(t.cluster.ids()).toEqual(['n1'])
  const again = await t.api('DELETE /cluster/members/n3')
  expect([again.status, again.body['code']]).toEqual([404, 'member_not_found'])
})

test('logs a removal with the client, and does not log a rejected one', async () => {
  const { log, lines } = recordingLog()
  await using t = await setUpApp({ log })
  const headers = { 'user-agent': 'curl/8.5.0' }
  await t.api('DELETE /cluster/members/n2', { headers })
  await t.api('DELETE /cluster/members/nobody', { headers })
  const facts = '"member":"n2","address":"10.0.0.2:7070","from":"127.0.0.1","client":"curl/8.5.0"'
  expect(lines.filter((line) => line.includes('removed'))).toEqual([
    `info: removed a node {${facts}}`,
  ])
})

test('a node can remove itself', async () => {
  await using t = await setUpApp()
  expect((await t.api('DELETE /cluster/members/n1')).status).toBe(202)
  expect(t.cluster.ids()).toEqual(['n2', 'n3'])
})

test('a node that is not ready shows the cluster, but rejects a removal', async () => {
  await using t = await setUpApp()
  t.readiness.block('instances', 'it has heard no other node yet')
  expect((await t.api('GET /cluster')).status).toBe(200)
  expect((await t.api('GET /cluster/members')).status).toBe(200)
  expect((await t.api('GET /doctor')).status).toBe(200)
  expect((await t.api('GET /cluster/doctor')).status).toBe(200)
  const refused = await t.api('DELETE /cluster/members/n3')
  expect([refused.status, refused.body['code']]).toEqual([503, 'not_ready'])
  expect(t.cluster.ids()).toHaveLength(3)
  expect((await t.api('GET /services')).status).toBe(503)
})

test('requires the token to list the members', async () => {
  await using t = await setUpApp({ token: 'secret' })
  for (const line of [
    'GET /cluster',
    'GET /doctor',
    'GET /cluster/doctor',
    'GET /cluster/members',
    'DELETE /cluster/members/n3',
  ]) {
    expect((await t.api(line)).status).toBe(401)
  }
  expect(t.cluster.ids()).toHaveLength(3)
})
