import { expect, test } from 'vitest'
import { setUpConsulAgent } from '../testing/protocols/consul-agent-harness.ts'
import { IgnoredDeregistrations, REVIEW_EVERY_MS, REVIEWS_MAX } from './ignored-deregistrations.ts'
import { RegistrationIndex } from './registration-index.ts'
import { A, B, NODES, ORDERS, setUp, TTL } from './testing/set-up.ts'

const [C, NEW] = ['10.1.0.3', '10.1.0.9']
const STORK = { 'user-agent': 'Vert.x-WebClient/4.5.21' }
const KEY = { env: 'default', service: 'orders' }
const BIND_MS = 3_000

/** `a` and `b` run on `A` and `B`. Later, `new` has registered from `NEW`. */
async function setUpMoved({ hasAgent = false, more = {}, headers = {}, isSilent = true } = {}) {
  const t = await setUp({
    isSilent: ({ host, from }) => Promise.resolve(isSilent && host === from),
  })
  await t.by('orders', A).register({ ...ORDERS, ID: 'a', ...more })
  await t.by('orders', B).register({ ...ORDERS, ID: 'b', ...more })
  const stop = hasAgent ? t.machine('web-1', A) : () => {}
  await t.pass(BIND_MS)
  const moved = t.by('orders', NEW, headers)
  await moved.register({ ...ORDERS, ID: 'new', ...more })
  return Object.assign(t, {
    moved,
    stop,
    ids: () => t.stored().map((line) => line.split(':')[0]),
    explained: (query = {}) =>
      t.consul.explainIgnored(t.operationsAs('reader'), { ...KEY, ...query }),
    /** The text of a node that has not received the call. */
    explainedElsewhere() {
      const index = new RegistrationIndex(t.plane)
      const other = new IgnoredDeregistrations({
        index,
        clock: t.clock,
        sightings: { allOf: () => [] },
        isSilent: () => Promise.resolve(false),
      })
      return other.describe(KEY)
    },
  })
}

test('a machine without an agent removes its old instance without a check, in its own name', async () => {
  await using t = await setUpMoved()
  t.audited()
  expect((await t.moved.deregister('a')).status).toBe(200)
  await t.pass(REVIEW_EVERY_MS - 1_000)
  await t.moved.deregister('a')
  expect(t.ids()).toEqual(['a', 'b', 'new'])
  await t.pass(1_000)
  expect(t.ids()).toEqual(['b', 'new'])
  expect(t.audited()).toMatchObject([{ principal: 'orders', id: `a:${A}` }])
  expect(t.explained()).toBe('')
})

test.for([
  ['a replica whose other calls reach other nodes', false],
  ['a clone whose agent has taken the hostname', true],
] as const)('%s removes no instance that accepts connections', async ([, hasAgent]) => {
  await using t = await setUpMoved({ hasAgent, isSilent: false })
  t.machine('web-1', NEW)
  await t.moved.deregister('a')
  await t.pass(2 * REVIEW_EVERY_MS)
  expect(t.ids()).toEqual(['a', 'b', 'new'])
  expect(t.explainedElsewhere()).toContain('was ignored')
})

test('a machine may change its address twice, and may have had several instances', async () => {
  await using t = await setUpMoved()
  await t.by('orders', A).register({ ...ORDERS, ID: 'a2', Port: 81 })
  for (const id of ['a', 'a2']) await t.moved.deregister(id)
  await t.pass(REVIEW_EVERY_MS)
  await t.moved.deregister('b')
  await t.pass(REVIEW_EVERY_MS)
  expect(t.ids()).toEqual(['new'])
})

test.for([
  ['stops', 'a new', ['a', 'b']],
  ['stops, and begins with itself', 'new a', ['a', 'b']],
  ['names several machines', 'a b', ['a', 'b', 'new']],
] as const)('a replica that %s removes no sibling, and stores nothing', async ([, ids, left]) => {
  await using t = await setUpMoved()
  for (const id of ids.split(' ')) {
    await t.moved.deregister(id)
    await t.pass(REVIEW_EVERY_MS - 1_000)
  }
  await t.pass(REVIEW_EVERY_MS)
  expect([t.ids(), t.explainedElsewhere()]).toEqual([left, ''])
  expect(t.explained({ id: `a:${A}` })).toContain('was ignored')
})

test('a replica that restarts at once removes no sibling', async () => {
  await using t = await setUpMoved()
  for (const id of ['a', 'new']) await t.moved.deregister(id)
  await t.pass(1_000)
  await t.moved.register({ ...ORDERS, ID: 'new' })
  await t.pass(REVIEW_EVERY_MS)
  expect(t.ids()).toEqual(['a', 'b', 'new'])
})

test('an instance that has registered anew is not removed for an earlier call', async () => {
  await using t = await setUpMoved({ hasAgent: true })
  await t.moved.deregister('a')
  await t.by('orders', A).deregister('a')
  await t.pass(1_000)
  await t.by('orders', A).register({ ...ORDERS, ID: 'a' })
  t.machine('web-1', NEW)
  await t.pass(REVIEW_EVERY_MS)
  expect([t.ids(), t.explained()]).toEqual([['a', 'b', 'new'], ''])
})

test('a replica does not remove a sibling that is newer, whatever else its machine runs', async () => {
  await using t = await setUpMoved()
  await t.pass(1_000)
  await t.by('all', A).register({ Name: 'pay' })
  await t.by('orders', A).deregister('new')
  await t.pass(REVIEW_EVERY_MS)
  expect(t.ids()).toEqual(['a', 'b', 'new'])
})

test.for([
  ['Stork', { headers: STORK }],
  ['a caller whose sibling has a check', { more: { Check: TTL } }],
] as const)('%s needs an agent to show that the address has changed', async ([, options]) => {
  await using alone = await setUpMoved(options)
  await alone.moved.deregister('a')
  await alone.pass(REVIEW_EVERY_MS)
  expect(alone.ids()).toEqual(['a', 'b', 'new'])

  await using t = await setUpMoved({ ...options, hasAgent: true })
  t.machine('web-1', NEW)
  for (const id of ['a', 'b']) await t.moved.deregister(id)
  await t.pass(REVIEW_EVERY_MS)
  expect(t.ids()).toEqual(['b', 'new'])
})

test.for([
  ['still has the address', `${A},${NEW}`],
  ['is another machine than the caller', C],
] as const)('an instance stays if the machine of its node %s', async ([, addresses]) => {
  await using t = await setUpMoved({ hasAgent: true })
  t.machine('web-1', addresses)
  await t.moved.deregister('a')
  await t.pass(2 * REVIEW_EVERY_MS)
  expect(t.stored()).toContain(`a:${A} up`)
})

test.for([
  [REVIEWS_MAX - 1, ['b', 'new']],
  [REVIEWS_MAX, ['a', 'b', 'new']],
] as const)('an agent that reports the new address after %d reviews', async ([count, left]) => {
  await using t = await setUpMoved({ hasAgent: true })
  await t.moved.deregister('a')
  await t.pass(REVIEW_EVERY_MS)
  const { revision } = t.catalog.catalog.readNow() ?? {}
  await t.pass((count - 1) * REVIEW_EVERY_MS)
  expect(t.catalog.catalog.readNow()?.revision).toBe(revision)
  t.machine('web-1', NEW)
  await t.pass(REVIEW_EVERY_MS)
  expect(t.ids()).toEqual(left)
})

test('an agent that restarts is no sign of a new address', async () => {
  await using t = await setUpMoved({ hasAgent: true })
  await t.moved.deregister('a')
  t.stop()
  await t.pass(REVIEW_EVERY_MS + 1_000)
  t.machine('web-1', A)
  await t.pass(REVIEW_EVERY_MS)
  expect(t.stored()).toContain(`a:${A} up`)
})

test('the sessions and the other services of the old node stay', async () => {
  await using t = await setUpMoved({ hasAgent: true })
  await t.a.put('session/create', { Name: 'leader' })
  await t.a.register({ Name: 'pay', Address: 'web-1.example' })
  t.machine('web-1', NEW)
  await t.moved.deregister('a')
  await t.pass(4 * REVIEW_EVERY_MS)
  expect([t.ids(), t.sessions()]).toEqual([['b', 'new'], ['leader']])
  expect(t.stored('pay')).toEqual(['pay:web-1.example up'])
  expect(t.stored(NODES)).toContain(`${A} up`)
})

test('a removal that the catalog has refused is repeated', async () => {
  await using t = await setUpMoved()
  await t.moved.deregister('a')
  t.catalog.engine.cutOff()
  await t.pass(REVIEW_EVERY_MS)
  t.catalog.engine.mend()
  await t.catalog.clock.advance(BIND_MS)
  expect(t.ids()).toContain('a')
  await t.pass(REVIEW_EVERY_MS)
  expect(t.ids()).toEqual(['b', 'new'])
})

test('every node explains an ignored call of a sender that keeps running', async () => {
  await using t = await setUpMoved({ headers: STORK })
  const time = new Date(t.clock.wallMs()).toISOString()
  await t.moved.deregister('a')
  const text = t.explained()
  expect(text).toContain(
    `of "a:${A}", sent by principal "orders" from ${NEW}, was ignored at ${time}`,
  )
  expect(text).toContain(`run "rollcall cancel orders a:${A}"`)
  expect([t.explained({ id: `b:${B}` }), t.explained({ zone: 'other' })]).toEqual(['', ''])
  expect([
    t.explained({ env: 'other' }),
    t.consul.explainIgnored(t.operationsAs('pay'), KEY),
  ]).toEqual(['', ''])
  await t.pass(REVIEW_EVERY_MS)
  expect(t.explainedElsewhere()).toBe(text)
  await t.by('orders', B).deregister('a')
  expect(t.explained()).toContain(`from ${B}`)
})

test('the answer of explain has the sentence', async () => {
  await using t = await setUpConsulAgent()
  await t.from(A).register({ ...ORDERS, ID: 'a' })
  await t.from(B).register({ ...ORDERS, ID: 'b' })
  await t.from(B).deregister('a')
  expect((await t.api(`GET /explain?service=orders&id=a:${A}`)).body).toMatchObject({
    sentence: expect.stringContaining(`of "a:${A}", sent from ${B}, was ignored`) as string,
  })
})

test('a replica that stops at the same moment does not share the review of a moved machine', async () => {
  await using t = await setUpMoved()
  await t.by('orders', C).register({ ...ORDERS, ID: 'c' })
  await t.moved.deregister('a')
  for (const id of ['b', 'c']) await t.by('orders', C).deregister(id)
  await t.pass(REVIEW_EVERY_MS)
  expect(t.ids()).toEqual(['b', 'new'])
})

test('a machine counts as stopping if one of its two replicas has left', async () => {
  await using t = await setUpMoved()
  await t.moved.register({ ...ORDERS, ID: 'other', Port: 81 })
  for (const id of ['a', 'new']) await t.moved.deregister(id)
  await t.pass(REVIEW_EVERY_MS)
  expect(t.ids()).toEqual(['a', 'b', 'other'])
})
