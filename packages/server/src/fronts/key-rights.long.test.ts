import type { AccessRule } from '@rollcall/protocol'
import { rounds } from '@rollcall/runtime/testing'
import fc from 'fast-check'
import { afterAll, expect, test } from 'vitest'
import {
  accessText,
  as,
  openWatch,
  setUpApp,
  TestIssuer,
  type AppHarness,
} from '../testing/index.ts'

type Rule = Omit<AccessRule, 'policy'>

const keys = (prefix: string, may: Rule['may']): Rule => ({ area: 'keys', prefix, may })
const PAY = [
  keys('pay/', 'write'),
  keys('pay/root', 'none'),
  { area: 'coordination', prefix: 'pay-', may: 'write' },
  { area: 'coordination', prefix: 'pay-root', may: 'none' },
] as const
const SHARED = keys('shared/', 'read')
const idp = await TestIssuer.start()
afterAll(() => idp[Symbol.asyncDispose]())
const access = accessText(
  { pay: [...PAY, SHARED], team: PAY, staff: [SHARED, keys('pay/', 'none')] },
  idp,
)
/** The same rights from one principal, and from two that a JWT matches. */
const CALLERS = [
  { token: 'pay', owner: 'pay' },
  { token: await idp.sign({ sub: 'u-1', groups: ['team', 'staff'] }), owner: 'u-1@idp' },
] as const
const SHOWN = { keys: ['pay/a', 'pay/s', 'shared/a'], names: ['pay-a', 'pay-s'] }
const HIDDEN = {
  keys: ['a', 'pay', 'pay/root', 'pay/root/x', 'pay0', 'shop/a', 'z'],
  names: ['a', 'pay-root', 'pay-root2', 'z'],
}
const VALUE = Buffer.from('1')
const GROUP = { source: { count: 1 }, debounceMs: 0, graceMs: 0 }
const WORKER = { member: 'm', weight: 1, capacity: 1, labels: {} }

interface Content {
  readonly keys: readonly string[]
  readonly names: readonly string[]
  readonly owner: string | undefined
}

/** Adds keys, and a lock, an election and a group of each name. Returns their leases. */
async function add(t: AppHarness, { keys, names, owner }: Content): Promise<number[]> {
  const { kv, leases, keyedLeases, locks, leaders, groups } = t.catalog.catalog
  const ids: number[] = []
  const grant = async (name: string) => {
    const { id } = await leases.grant({ ttlMs: 60_000, name, owner })
    ids.push(id)
    return id
  }
  for (const key of keys) {
    await kv.put(key, VALUE, { lease: await grant(key) })
    const { id } = await keyedLeases.grant({ ttlMs: 60_000, name: key, owner })
    await keyedLeases.keepAlive(id, { key: 'k', value: VALUE })
    ids.push(id)
  }
  for (const name of names) {
    const entry = { name, candidate: 'c', lease: await grant(name), value: VALUE }
    await locks.enter(entry)
    await leaders.enter(entry)
    await groups.put(name, GROUP)
    await groups.members.join({ ...WORKER, group: name, lease: await grant(name) })
  }
  return ids
}

const api = (path: string) => `/registry/v1${path}`
const KEYS = [...SHOWN.keys, ...HIDDEN.keys]
const NAMES = [...SHOWN.names, ...HIDDEN.names]
const KINDS = ['locks', 'elections', 'groups']
const LISTS = [
  ...['', 'pay', 'pay/r', 'shop/'].flatMap((prefix) => [
    api(`/kv?prefix=${prefix}`),
    api(`/leases?name=${prefix}`),
  ]),
  ...KINDS.flatMap((kind) => ['', 'pay-r', 'z'].map((prefix) => api(`/${kind}?prefix=${prefix}`))),
]
const READS = [
  ...KEYS.flatMap((key) => [api(`/kv/${key}`), `/key/${key}`]),
  ...KINDS.flatMap((kind) => NAMES.map((name) => api(`/${kind}/${name}`))),
  ...NAMES.map((name) => api(`/groups/${name}/shards`)),
  ...['p', 's', 'z'].flatMap((prefix) => [
    `/lease/list?prefix=${prefix}`,
    `/lease/kv/*?prefix=${prefix}&with_meta=1`,
  ]),
]

/** The revision of a list is that of the whole catalog. */
async function seenBy(
  t: AppHarness,
  port: number,
  { since, token }: { since: number; token: string },
): Promise<string[]> {
  const seen: string[] = []
  const get = async (url: string) => {
    const answer = await t.ask(`GET ${url}`, as(token))
    const text = answer.text.replace(/"revision":\d+/, '')
    seen.push(`${url} ${answer.status} ${answer.headers['etag']} ${text}`)
    return answer
  }
  for (const url of [...LISTS, ...READS]) await get(url)
  for (const url of LISTS) {
    let { next } = (await get(`${url}&limit=1`)).body
    while (typeof next === 'string') ({ next } = (await get(`${url}&limit=1&cursor=${next}`)).body)
  }
  await get(api(`/kv?after=${since}&wait=0s`))
  await using watch = await openWatch(port, 'kv=', as(token).headers)
  return [...seen, JSON.stringify((await watch.next()).data['entries'])]
}

/** Returns the answers to all that a caller can do with a lease, without its id. */
async function usesOf(t: AppHarness, lease: number, token: string): Promise<string[]> {
  const put = { put: { key: 'pay/new', valueBase64: '', lease } }
  const answers: string[] = []
  for (const [line, body] of [
    [`GET ${api(`/leases/${lease}`)}`],
    [`POST ${api(`/leases/${lease}/keepalive`)}`],
    [`POST ${api(`/leases/${lease}/keepalive?unknown=1`)}`],
    [`POST ${api('/leases/keepalive')}`, { ids: [lease] }],
    [`PUT ${api(`/kv/pay/new?lease=${lease}`)}`],
    [`POST ${api('/txn')}`, { then: [put] }],
    [`POST ${api('/txn')}`, { otherwise: [put] }],
    [`POST ${api('/locks/pay-new/acquire')}`, { owner: 'o', lease }],
    [`POST ${api('/locks/pay-new/acquire?queue=keep')}`, { owner: 'o', lease }],
    [`POST ${api('/elections/pay-new/campaign')}`, { candidate: 'c', lease }],
    [`PUT ${api('/groups/pay-a/members/new')}`, { lease }],
    [`GET /lease/timetolive/${lease}`],
    [`POST /lease/keepalive/${lease}`],
    [`POST /lease/keepalive/${lease}?key=k&data=2`],
    [`POST /lease/revoke/${lease}`],
    [`DELETE ${api(`/leases/${lease}`)}`],
  ] as const) {
    const { status, text } = await t.ask(line, { body, ...as(token) })
    answers.push(`${line} ${status} ${text}`.replaceAll(String(lease), 'ID'))
  }
  return answers
}

async function setUp(owner = 'pay') {
  const t = await setUpApp({ fronts: ['raftd'], access })
  t.cluster.hidesOthers = true
  await add(t, { ...SHOWN, owner })
  return t
}

test('what a principal may not read changes none of its answers', async () => {
  const hidden = fc.record({
    keys: fc.subarray(HIDDEN.keys, { minLength: 1, maxLength: 3 }),
    names: fc.subarray(HIDDEN.names, { minLength: 1, maxLength: 2 }),
    owner: fc.constantFrom('shop', 'team', 'u-2@idp', undefined),
  })
  await fc.assert(
    fc.asyncProperty(hidden, fc.constantFrom(...CALLERS), async (content, { token, owner }) => {
      await using t = await setUp(owner)
      const { port } = await t.listen()
      const since = t.catalog.catalog.status().viewRevision
      const before = await seenBy(t, port, { since, token })
      for (const shown of [
        '"key":"shared/a"',
        '"name":"shared/a"',
        '"name":"pay-s"',
        ' 304 ',
        ' 403 ',
      ])
        expect(before.join()).toContain(shown)
      expect(before.filter((answer) => / (400|409|500) /.test(answer))).toEqual([])
      const ofNoLease = await usesOf(t, 987_654_321, token)
      const leases = await add(t, content)
      expect(await seenBy(t, port, { since, token })).toEqual(before)
      for (const lease of leases) expect(await usesOf(t, lease, token)).toEqual(ofNoLease)
    }),
    {
      numRuns: rounds(2, 8),
      examples: [
        [{ ...HIDDEN, owner: undefined }, CALLERS[0]],
        [{ keys: ['z'], names: ['a'], owner: 'team' }, CALLERS[1]],
        [{ keys: ['z'], names: ['a'], owner: 'shop' }, CALLERS[0]],
      ],
    },
  )
})

test('a write is allowed whole or refused whole, and a compare needs read', async () => {
  await using t = await setUp()
  const put = (key: string) => ({ put: { key, valueBase64: '' } })
  const then = [put('pay/new')]
  const revision = t.catalog.catalog.status().viewRevision
  for (const [line, body, refused] of [
    ['DELETE /kv?prefix=pay/', undefined, 'write pay/'],
    ['POST /txn', { then: [...then, put('shared/a')] }, 'write shared/a'],
    ['POST /txn', { then, otherwise: [{ delete: { key: 'z' } }] }, 'write z'],
    ['POST /txn', { then: [...then, { deletePrefix: { prefix: 'pay/r' } }] }, 'write pay/r'],
    ['POST /txn', { then: [...then, { get: { key: 'pay/root' } }] }, 'read pay/root'],
    ['POST /txn', { compares: [{ key: 'z', exists: false }], then }, 'read z'],
    ['POST /txn', { compares: [{ prefix: 'pay/r', empty: true }], then }, 'read pay/r'],
  ] as const) {
    const answer = await t.api(line, { body, ...as('pay') })
    const [may, name] = refused.split(' ')
    expect([answer.status, answer.body['details']]).toMatchObject([403, { may, name }])
  }
  expect(t.catalog.catalog.status().viewRevision).toBe(revision)

  const body = { compares: [{ key: 'shared/a', exists: true }], then }
  expect((await t.api('POST /txn', { body, ...as('pay') })).body['succeeded']).toBe(true)
  expect((await t.api('DELETE /kv?prefix=pay/n', as('pay'))).body).toEqual({ deleted: 1 })
})

test('a hidden change wakes no watch and no long poll', async () => {
  await using t = await setUp()
  const { port } = await t.listen()
  const { catalog } = t.catalog
  const from = catalog.status().viewRevision
  await using watch = await openWatch(port, `kv=pay&from=${from}`, as('pay').headers)
  const poll = t.api(`GET /kv?after=${from}&wait=30s`, as('pay'))
  await t.untilWaiting(2)
  await catalog.kv.put('pay/root', VALUE)
  await t.clock.advance(100)
  expect(t.waiters.count).toBe(2)
  const then = [
    { delete: { key: 'pay/root' } },
    ...['pay0', 'pay/b'].map((key) => ({ put: { key, value: VALUE } })),
  ]
  const { revision } = await catalog.txn({ compares: [], then, otherwise: [] })
  expect((await poll).body['revision']).toBe(revision)
  await using resumed = await openWatch(port, `kv=pay&from=${from}`, as('pay').headers)
  for (const one of [watch, resumed])
    expect((await one.next()).data).toMatchObject({
      revision,
      puts: [{ key: 'pay/b' }],
      deletes: [],
    })
})

test('a watch of a prefix without a readable key is refused before its stream opens', async () => {
  await using t = await setUp()
  const { status, body } = await t.api('GET /watch?kv=pay/&kv=shop/', as('pay'))
  expect([status, body['details']]).toMatchObject([403, { name: 'shop/' }])
  expect(t.waiters.count).toBe(0)
})
