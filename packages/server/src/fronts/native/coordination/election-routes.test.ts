import { expect, test } from 'vitest'
import { openEvents, setUpApp } from '../../../testing/index.ts'

const base64 = (text: string) => Buffer.from(text).toString('base64')

async function setUp() {
  const t = await setUpApp()
  t.cluster.hidesOthers = true
  const lease = async (ttlMs = 60_000) =>
    (await t.api('POST /leases', { body: { ttlMs } })).body['id'] as number
  const campaign = async (candidate: string, query = '', of?: number) =>
    t.api(`POST /elections/job/campaign${query}`, {
      body: { candidate, lease: of ?? (await lease()), valueBase64: base64(`at ${candidate}`) },
    })
  const proclaim = (candidate: string, token: unknown, value: string) =>
    t.api('POST /elections/job/proclaim', {
      body: { candidate, token, valueBase64: base64(value) },
    })
  const resign = (candidate: string, token: unknown) =>
    t.api('POST /elections/job/resign', { body: { candidate, token } })
  const state = async () => (await t.api('GET /elections/job')).body
  return Object.assign(t, { lease, campaign, proclaim, resign, state })
}

test('the first candidate leads, and the others keep their place in the queue', async () => {
  await using t = await setUp()
  expect(await t.state()).toEqual({ name: 'job', leader: null, queue: [], revision: 0 })
  const lease = await t.lease()
  const first = await t.campaign('a', '', lease)
  const { token } = first.body
  const leader = {
    candidate: 'a',
    token,
    lease,
    since: 1_700_000_000_000,
    valueBase64: base64('at a'),
  }
  const place = { name: 'job', candidate: 'a', leading: true, position: 0 }
  expect([first.status, first.body]).toEqual([200, { ...place, token, leader }])

  const next = await t.campaign('b')
  const queued = { name: 'job', candidate: 'b', leading: false, position: 1 }
  expect([next.status, next.body]).toEqual([200, { ...queued, token: expect.any(Number), leader }])
  const queue = [
    { candidate: 'a', token },
    { candidate: 'b', token: next.body['token'] },
  ]
  expect(await t.state()).toEqual({ name: 'job', leader, queue, revision: token })
})

test('a waiting candidate leads as soon as the leader resigns or its lease ends', async () => {
  await using t = await setUp()
  const a = await t.campaign('a')
  const b = t.campaign('b', '?wait=60s', await t.lease(5_000))
  await t.untilWaiting(1)
  const c = t.campaign('c', '?wait=60s')
  await t.untilWaiting(2)
  expect((await t.resign('a', a.body['token'])).status).toBe(204)
  expect((await b).body).toMatchObject({ candidate: 'b', leading: true })
  await t.catalog.clock.advance(7_000)
  expect((await c).body).toMatchObject({ candidate: 'c', leading: true })
})

test('only the leader changes the value, which readers get', async () => {
  await using t = await setUp()
  const { token } = (await t.campaign('a')).body
  const next = (await t.campaign('b')).body['token']
  const answer = await t.proclaim('a', token, 'elsewhere')
  expect([answer.status, answer.body]).toEqual([200, { token, modRevision: expect.any(Number) }])
  const leader = { candidate: 'a', token, valueBase64: base64('elsewhere') }
  expect(await t.state()).toMatchObject({ leader, revision: answer.body['modRevision'] })

  const details = { name: 'job', candidate: 'b', token: next }
  const refused = await t.proclaim('b', next, 'mine')
  expect([refused.status, refused.body]).toMatchObject([409, { code: 'not_holder', details }])
  expect((await t.resign('b', token)).body['code']).toBe('not_holder')
})

test('a long poll ends with another leader or value, not with another candidate', async () => {
  await using t = await setUp()
  const poll = (after: unknown) => t.api(`GET /elections/job?after=${String(after)}&wait=30s`)
  const first = t.api('GET /elections/job?wait=30s')
  await t.untilWaiting(1)
  const { token } = (await t.campaign('a')).body
  expect((await first).body).toMatchObject({ leader: { candidate: 'a' }, revision: token })

  const value = poll(token)
  await t.untilWaiting(1)
  const next = (await t.campaign('b')).body['token']
  expect(t.waiters.count).toBe(1)
  await t.proclaim('a', token, 'new')
  const { body } = await value
  expect(body).toMatchObject({ leader: { valueBase64: base64('new') } })

  const leader = poll(body['revision'])
  await t.untilWaiting(1)
  await t.resign('a', token)
  expect((await leader).body).toMatchObject({ leader: { candidate: 'b' }, revision: next })

  const none = poll(next)
  await t.untilWaiting(1)
  t.run(30_000)
  expect((await none).status).toBe(304)
  expect((await t.api(`GET /elections/job?after=${String(next)}`)).status).toBe(304)
})

test('a stream has the current and each later leader, and resumes after the last one', async () => {
  await using t = await setUp()
  const { port } = await t.listen()
  const accept = 'text/event-stream'
  await using stream = await openEvents(port, '/elections/job', { accept })
  expect(stream.headers['content-type']).toBe('text/event-stream; charset=utf-8')
  const none = { name: 'job', leader: null, queue: [], revision: 0 }
  expect(await stream.next()).toEqual({ event: 'leader', id: '0', data: none })
  const { token } = (await t.campaign('a')).body
  const next = (await t.campaign('b')).body['token']
  const a = { event: 'leader', id: String(token), data: { leader: { candidate: 'a' } } }
  expect(await stream.next()).toMatchObject(a)
  await t.resign('a', token)
  const b = { event: 'leader', id: String(next), data: { leader: { candidate: 'b' } } }
  expect(await stream.next()).toMatchObject(b)

  const headers = { accept, 'last-event-id': String(next) }
  await using resumed = await openEvents(port, '/elections/job', headers)
  await t.resign('b', next)
  expect(await resumed.next()).toMatchObject({ id: '0', data: none })
  t.run(15_000)
  expect((await resumed.next()).event).toBe('ping')
  t.waiters.drain()
  expect((await resumed.next()).event).toBe('bye')
  await resumed.ended
  expect(t.waiters.count).toBe(0)
})

test('lists the elections that have a leader, apart from locks, page by page', async () => {
  await using t = await setUp()
  const lease = await t.lease()
  await t.api('POST /locks/b%2Flock/acquire', { body: { owner: 'o', lease } })
  for (const name of ['b%2F2', 'a', 'b%2F1']) {
    await t.api(`POST /elections/${name}/campaign`, { body: { candidate: 'c', lease } })
  }
  const leader = { candidate: 'c', token: expect.any(Number), lease, since: 1_700_000_000_000 }
  const first = await t.api('GET /elections?prefix=b/&limit=1')
  const next = expect.any(String)
  expect(first.body).toEqual({ elections: [{ name: 'b/1', leader, candidates: 1 }], next })
  const second = await t.api(`GET /elections?prefix=b/&cursor=${String(first.body['next'])}`)
  expect(second.body).toEqual({ elections: [{ name: 'b/2', leader, candidates: 1 }], next: null })
})

test('is refused while the nodes do not share a catalog', async () => {
  await using t = await setUp()
  t.cluster.hidesOthers = false
  expect((await t.campaign('a')).body['code']).toBe('catalog_not_shared')
  expect((await t.api('GET /elections/job')).status).toBe(409)
})
