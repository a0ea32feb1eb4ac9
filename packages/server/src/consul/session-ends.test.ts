import { expect, test, vi } from 'vitest'
import { A, ORDERS, setUp, TTL } from './testing/set-up.ts'

const LOOK_MS = 250
const CHECK_TIE = `check default orders z1 orders:${A} service:orders`

/** Creates a session as another node would, without a look at the checks on this one. */
async function arrive(t: Awaited<ReturnType<typeof setUp>>, Name: string, ...ties: string[]) {
  const note = JSON.stringify({ Name })
  const session = { atEnd: 'release', ttlMs: undefined, lockDelayMs: 0, note, ties } as const
  return (await t.catalog.catalog.sessions.create(session)).id
}

test('a new session keeps its lock if the report that its check passes arrives after it', async () => {
  await using t = await setUp()
  await t.a.register({ ...ORDERS, Check: { TTL: '1h' } })
  await t.a.put('agent/check/fail/service:orders')
  const id = await arrive(t, 'new', CHECK_TIE)
  await t.a.put(`kv/lock?acquire=${id}`)

  await t.pass(LOOK_MS)
  await t.a.put('agent/check/pass/service:orders')
  await t.pass(4 * LOOK_MS)

  expect(await t.a.read('kv/lock')).toMatchObject([{ Session: id }])
})

test('a session ends at the second look in a row that finds its tie broken', async () => {
  await using t = await setUp()
  await t.a.register({ ...ORDERS, Check: TTL })
  const id = await arrive(t, 'tied', CHECK_TIE)
  for (const report of ['fail', 'pass', 'fail']) {
    await t.a.put(`agent/check/${report}/service:orders`)
    await t.pass(LOOK_MS)
  }
  expect(t.sessions()).toEqual(['tied'])

  await t.pass(LOOK_MS)

  expect(t.sessions()).toEqual([])
  expect(t.logged('ended a session with its check')).toEqual([
    expect.stringContaining(JSON.stringify({ id, tie: CHECK_TIE })),
  ])
})

test('only the check of the tie counts, whether the nodes call it or the client reports it', async () => {
  await using t = await setUp()
  const called = { CheckID: 'port of x', TCP: `${A}:81`, Interval: '1s' }
  await t.a.register({ ...ORDERS, Checks: [{ CheckID: 'ttl', ...TTL }, called] })
  await t.pass(2_000)
  for (const ID of ['ttl', 'port of x'])
    await t.a.put('session/create', { Name: ID, ServiceChecks: [{ ID }] })
  await t.pass(1_000)
  expect(t.sessions()).toEqual(['port of x', 'ttl'])

  await t.a.put('agent/check/deregister/ttl')
  await t.pass(1_000)
  expect(t.sessions()).toEqual(['port of x'])

  t.targets.failing.add(81)
  await t.pass(3_000)
  expect(t.sessions()).toEqual([])
})

test('a session outlives a check without a result, and a tie of a later release', async () => {
  await using t = await setUp()
  await t.a.register({ ...ORDERS, Check: { TTL: '1h' } })
  await arrive(t, 'starting', CHECK_TIE)
  await arrive(t, 'later', 'quorum default orders')
  await t.pass(1_000)
  expect(t.sessions()).toEqual(['later', 'starting'])
})

test('a session ends with a check that is gone, also in a registry without definitions', async () => {
  await using t = await setUp()
  await arrive(t, 'orphan', CHECK_TIE)
  await t.pass(1_000)
  expect(t.sessions()).toEqual([])
})

test('the endless sessions are those without a ttl that no check and no machine can end', async () => {
  await using t = await setUp()
  await t.a.register({ ...ORDERS, Check: TTL })
  await t.a.put('agent/check/register', { Name: 'disk', ...TTL })
  await t.a.put('session/create', { Name: 'checked', Checks: ['service:orders'] })
  await t.a.put('session/create', { Name: 'timed', TTL: '1h' })
  await t.a.put('session/create', { Name: 'unbound' })
  await t.a.put('session/create', { Name: 'elsewhere', Node: 'ext' })
  await arrive(t, 'later', 'quorum default orders')
  await arrive(t, 'untied')
  const endless = (await t.consul.endlessSessions()).map(({ name }) => name)
  expect(endless.sort()).toEqual(['elsewhere', 'later', 'unbound', 'untied'])
})

test.each([
  ['the defaults', {}, {}, [`node ${A}`, `alive ${A}`]],
  ['a named node', { Node: 'Big One' }, {}, ['node big one', 'alive big one']],
  [
    'a check twice',
    { Checks: ['service:orders', 'service:orders'], NodeChecks: [] },
    {},
    [`node ${A}`, CHECK_TIE],
  ],
  ['an unknown caller', {}, { via: 'proxy' }, []],
  ['an unknown caller and a check', { Checks: ['service:orders'] }, { via: 'proxy' }, [CHECK_TIE]],
])('a session with %s stores its ties', async (...[, body, headers, ties]) => {
  await using t = await setUp()
  await t.a.register({ ...ORDERS, Check: TTL })
  expect((await t.by('all', A, headers).put('session/create', body)).status).toBe(200)
  expect([...t.catalog.catalog.sessions.byTie().keys()]).toEqual(ties)
})

test('a session is refused with the output of its critical check', async () => {
  await using t = await setUp()
  await t.a.register({ ...ORDERS, Check: TTL })
  const create = async () => (await t.a.put('session/create', { Checks: ['service:orders'] })).text
  await t.a.put('agent/check/fail/service:orders?note=slow')
  expect(await create()).toContain("'service:orders' is in critical state (slow); wait")
  await t.a.put('agent/check/fail/service:orders')
  expect(await create()).toContain("'service:orders' is in critical state; wait")
})

test('a failed check ends no session on a node that may have an old state of it', async () => {
  await using t = await setUp()
  await t.a.register({ ...ORDERS, Check: TTL })
  await arrive(t, 'tied', CHECK_TIE)
  await t.a.put('agent/check/fail/service:orders')
  {
    using _ = vi.spyOn(t.plane, 'gapToPeers', 'get').mockReturnValue('starting')
    await t.pass(1_000)
  }
  expect(t.sessions()).toEqual(['tied'])
  await t.pass(1_000)
  expect(t.sessions()).toEqual([])
})

test('a failed check ends a session only on the home of its instance', async () => {
  await using t = await setUp()
  await t.a.register({ ...ORDERS, Check: TTL })
  await arrive(t, 'tied', CHECK_TIE)
  await t.a.put('agent/check/fail/service:orders')
  using _ = vi.spyOn(t.plane.core, 'isHome').mockReturnValue(false)
  await t.pass(1_000)
  expect(t.sessions()).toEqual(['tied'])
})
