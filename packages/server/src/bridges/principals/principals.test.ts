import { start } from '@rollcall/runtime'
import { FakeClock } from '@rollcall/runtime/testing'
import { expect, test, vi } from 'vitest'
import { hashToken, TokenUses } from '../../security/index.ts'
import { accessText, ChangingAccess } from '../../testing/security/access.ts'
import { LinkedShares } from '../../testing/instances/linked-shares.ts'
import { Principals, type PrincipalsOptions } from './principals.ts'

const PAY = hashToken('pay')

function setUp() {
  const clock = new FakeClock()
  const links = new LinkedShares()
  const members: ReturnType<PrincipalsOptions['cluster']['members']>[number][] = []
  const cluster = { members: () => members, zones: (): unknown[] => [] }
  const add = (node: string, isStored: boolean = true) => {
    members.push({ id: node, state: 'alive', replacedBy: undefined })
    const file = new ChangingAccess(accessText({ pay: [], shop: [] }))
    const uses = new TokenUses({ node, file, clock })
    const parts = { node, file, uses, cluster, clock, shares: links.add(node) }
    const principals = new Principals({ ...parts, isStored: () => isStored })
    const list = () => principals.list({ limit: 10 })
    const pay = async () => (await list()).principals[0]?.tokens[0]
    return { file, uses, principals, list, pay }
  }
  return { clock, links, members, cluster, add }
}

test('the last use is the latest on any node, and an open request is a use now', async () => {
  const { clock, add } = setUp()
  const [a, b] = [add('a'), add('b')]
  a.uses.note(PAY, 'use', '10.0.0.1')
  await clock.advance(5)
  b.uses.note(PAY, 'use', '10.0.0.2')
  const lastUse = { at: clock.wallMs(), node: 'b', address: '10.0.0.2' }
  await clock.advance(5)
  expect(await a.pay()).toEqual({ id: PAY.slice(7, 13), state: 'valid', lastUse })

  const release = b.uses.beginUse(PAY, '10.0.0.3')
  await clock.advance(86_400_000)
  expect((await a.pay())?.lastUse?.at).toBe(clock.wallMs())
  release()
  await clock.advance(5)
  expect((await a.pay())?.lastUse?.at).toBe(clock.wallMs() - 5)
})

test('a token is unused only since all nodes take notes, and not while one is silent', async () => {
  const { clock, links, members, add } = setUp()
  const a = add('a')
  await clock.advance(1_000)
  add('b')
  expect(await a.pay()).toMatchObject({ unusedSince: clock.wallMs() })
  expect(await a.list()).toMatchObject({ complete: true, caveats: [] })

  links.silent.add('b')
  members.push(
    { id: 'c', state: 'lost', replacedBy: undefined },
    { id: 'd', state: 'removed', replacedBy: undefined, isStopped: true },
    { id: 'e', state: 'lost', replacedBy: 'b' },
  )
  expect(await a.pay()).not.toHaveProperty('unusedSince')
  const { nodes, complete } = await a.list()
  expect([complete, nodes.map(({ id, failure }) => failure ?? id)]).toEqual([
    false,
    ['a', 'The node b is not available.', 'The node c is not reachable.', 'The node d is stopped.'],
  ])
})

test('a use is still known when its node has left', async () => {
  const { clock, members, add } = setUp()
  const [a, b] = [add('a'), add('b')]
  await using _sending = start(b.principals)
  b.uses.note(PAY, 'use', undefined)
  await clock.advance(1_000)
  members.pop()
  expect(await a.pay()).toMatchObject({ lastUse: { node: 'b' } })
})

test('says what else may be missing', async () => {
  const { cluster, add } = setUp()
  const [a, b] = [add('a'), add('b', false)]
  b.file.write(accessText({ other: [] }))
  cluster.zones = () => ['west']
  expect((await a.list()).caveats).toEqual([
    expect.stringContaining('b cannot store the uses'),
    expect.stringContaining('b has a different access file'),
    expect.stringContaining('other sites'),
  ])
})

test('a change of the file keeps the uses, and a new token is unused from then on', async () => {
  const { clock, add } = setUp()
  const a = add('a')
  a.uses.note(PAY, 'use', undefined)
  await clock.advance(1_000)
  a.file.write(accessText({ pay: [], web: [] }))
  expect((await a.list()).principals).toMatchObject([
    { name: 'pay', tokens: [{ lastUse: { node: 'a' } }] },
    { name: 'web', tokens: [{ unusedSince: clock.wallMs() }] },
  ])
})

test('shows the rules of a principal, and all that identifies it', async () => {
  const a = setUp().add('a')
  a.file.write(`issuers: { k8s: { url: 'https://127.0.0.1', audience: rollcall } }
principals:
  pay:
    claims: { issuer: k8s, kubernetes.io: { namespace: pay } }
    certificate: pay.example.org
    networks: 10.1.0.0/16
    policies: agent`)
  expect((await a.list()).principals).toEqual([
    {
      name: 'pay',
      rules: [{ policy: 'agent', area: 'services', prefix: '', may: 'write' }],
      tokens: [],
      certificates: ['pay.example.org'],
      networks: ['10.1.0.0/16'],
      claims: [{ issuer: 'k8s', 'kubernetes.io.namespace': 'pay' }],
    },
  ])
})

test('shows the name, the date and the last refusal of a token, and never its hash', async () => {
  const { clock, add } = setUp()
  const a = add('a')
  const shop = hashToken('shop')
  const tokens = [{ hash: PAY, name: 'ci', expires: '2020-01-01' }, shop]
  a.file.write(JSON.stringify({ principals: { pay: { tokens } } }))
  a.uses.note(PAY, 'refusal', undefined)
  const nowMs = clock.wallMs()
  const list = await a.list()
  expect(list).toMatchObject({ nowMs, nodes: [{ id: 'a' }] })
  expect(list.principals[0]?.tokens).toStrictEqual([
    {
      id: PAY.slice(7, 13),
      name: 'ci',
      expiresAt: Date.UTC(2020, 0),
      state: 'expired',
      unusedSince: nowMs,
      lastRefusal: { at: nowMs, node: 'a' },
    },
    { id: shop.slice(7, 13), state: 'valid', unusedSince: nowMs },
  ])
})

test.each([
  [{ limit: 2 }, ['a', 'b'], { last: 'b' }],
  [{ limit: 2, after: 'b' }, ['c', 'd'], {}],
  [{ limit: 9, after: 'bb' }, ['c', 'd'], {}],
  [{ limit: 9, after: 'd' }, [], {}],
])('the page %j has the principals %j', async (query, names, cursor) => {
  const a = setUp().add('a')
  a.file.write('principals: { c: {}, a: {}, d: {}, b: {} }')
  const { principals, nowMs: _, ...rest } = await a.principals.list(query)
  expect(principals.map(({ name }) => name)).toEqual(names)
  expect(rest).toStrictEqual({ nodes: [{ id: 'a' }], complete: true, caveats: [], ...cursor })
})

test('a page ends when it has 2,000 rules and tokens', async () => {
  const a = setUp().add('a')
  const names = Array.from({ length: 30 }, (_, at) => `p${10 + at}`)
  const principals = names.map(
    (name) => [name, { tokens: hashToken(name), policies: 'wide' }] as const,
  )
  const wide = Array.from({ length: 99 }, (_, at) => ({ area: 'keys', prefix: at, may: 'read' }))
  a.file.write(JSON.stringify({ principals: Object.fromEntries(principals), policies: { wide } }))
  expect((await a.principals.list({ limit: 100 })).last).toBe(names[19])
})

test('a node without an access file has no principals, and differs from the others', async () => {
  const { add, clock, cluster, links, members } = setUp()
  add('a')
  members.push({ id: 'b', state: 'alive', replacedBy: undefined })
  const parts = { node: 'b', file: undefined, clock, cluster, shares: links.add('b') }
  const b = new Principals({ ...parts, uses: new TokenUses(parts), isStored: () => true })
  expect(await b.list({ limit: 1 })).toMatchObject({
    principals: [],
    nodes: [{ id: 'a' }, { id: 'b' }],
    caveats: ['The node a has a different access file from b; this list shows the tokens of b.'],
  })
})

test('a lost node makes the list incomplete, and a removed one does not', async () => {
  const { add, members } = setUp()
  const b = add('b')
  members.push({ id: 'c', state: 'removed', replacedBy: undefined })
  expect(await b.list()).toMatchObject({ complete: true, nodes: [{ id: 'b' }] })
  members.push({ id: 'a', state: 'lost', replacedBy: undefined })
  expect(await b.list()).toMatchObject({
    complete: false,
    nodes: [{ id: 'a' }, { id: 'b' }],
    caveats: ['The node a is not reachable. Its uses may be missing.'],
  })
  expect(await b.pay()).not.toHaveProperty('unusedSince')
})

test('sends news to the other nodes in messages of 2,000, under names that all releases share', async () => {
  const { clock, add, links, members } = setUp()
  const a = add('a')
  members.push({ id: 'b', state: 'alive', replacedBy: undefined })
  const [b, sizes] = [links.add('b'), [] as number[]]
  b.topic('token-news', 1, (notes: unknown[]) => sizes.push(notes.length))
  b.topic('token-uses', 1, () => ({ digest: a.file.current.digest, isStored: true, notes: [] }))
  expect((await a.list()).complete).toBe(true)

  const note = { hash: PAY, sinceMs: 0 }
  vi.spyOn(a.uses, 'takeNews').mockReturnValueOnce(Array.from({ length: 2_001 }, () => note))
  await using _sending = start(a.principals)
  await clock.advance(3_000)
  expect(sizes).toEqual([2_000, 1])
})
