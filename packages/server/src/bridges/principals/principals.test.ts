import { start } from '@rollcall/runtime'
import { FakeClock } from '@rollcall/runtime/testing'
import { expect, test } from 'vitest'
import { hashToken, TokenUses } from '../../security/index.ts'
import { accessText, ChangingAccess } from '../../testing/access.ts'
import { LinkedShares } from '../../testing/linked-shares.ts'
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

  const release = b.uses.hold(PAY, '10.0.0.3')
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
    expect.stringContaining('b has another access file'),
    expect.stringContaining('other zones'),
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
