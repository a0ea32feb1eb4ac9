import { freePort, until } from '@rollcall/runtime/testing'
import { expect, test } from 'vitest'
import { EtcdMembers } from '../../../testing/etcd/etcd-members.ts'
import { spanOf } from '../keyspace.ts'
import { METHODS } from '../client/methods.ts'
import { ask, membershipAt } from './testing/member-fixture.ts'

async function setUp(count = 1) {
  const etcd = await EtcdMembers.start({ members: count })
  const [url = ''] = etcd.endpoints
  return {
    url,
    membership: membershipAt(url),
    memberships: etcd.endpoints.map((endpoint) => membershipAt(endpoint)),
    etcd,
    [Symbol.asyncDispose]: () => etcd[Symbol.asyncDispose](),
  }
}

async function freeAddress() {
  return `127.0.0.1:${await freePort()}`
}

const refused = (code: string) => expect.objectContaining({ code }) as unknown

test('adds one member for a node, however often it asks', async () => {
  await using t = await setUp()
  const candidate = { id: 'n2', raft: await freeAddress() }
  const first = await t.membership.add(candidate)
  expect(first.initialCluster.map(({ name }) => name).toSorted()).toEqual(['m0', 'n2'])
  expect(first.initialCluster).toContainEqual({ name: 'n2', url: `http://${candidate.raft}` })
  expect(await t.membership.add(candidate)).toEqual(first)
})

test('lets only one node join at a time, until that has given up', async () => {
  await using t = await setUp()
  await t.membership.add({ id: 'n2', raft: await freeAddress() })
  const another = { id: 'n3', raft: await freeAddress() }
  await expect(t.membership.add(another)).rejects.toEqual(refused('join_in_progress'))
  const forget = { request_delete_range: spanOf('/rollcall/!join/') }
  await ask(t.url, METHODS.txn, { compare: [], success: [forget] })
  const { initialCluster } = await t.membership.add(another)
  expect(initialCluster.map(({ name }) => name).toSorted()).toEqual(['m0', 'n3'])
})

test('rejects changes that would leave no voter, and unknown nodes', async () => {
  await using t = await setUp()
  await expect(t.membership.remove('m0')).rejects.toEqual(refused('last_voter'))
  await expect(t.membership.transfer(undefined)).rejects.toEqual(refused('last_voter'))
  await expect(t.membership.promote('n9')).rejects.toEqual(refused('member_not_found'))
  await t.membership.remove('n9')
  expect(await t.membership.list()).toHaveLength(1)
})

test('a learner does not count as a remaining voter', async () => {
  await using t = await setUp()
  await t.membership.add({ id: 'n2', raft: await freeAddress() })
  await expect(t.membership.remove('m0')).rejects.toEqual(refused('last_voter'))
})

test('replaces the member of a node that has lost its data, but not one that runs', async () => {
  await using t = await setUp(3)
  const lost = (await t.membership.list()).find(({ name }) => name === 'm2')
  const url = lost?.peerURLs[0] ?? ''
  const twin = { id: 'm2', raft: await freeAddress() }
  await expect(t.membership.add(twin)).rejects.toEqual(refused('already_exists'))
  await t.etcd.members[2]?.kill()
  const candidate = { id: 'm2', raft: url.replace('http://', '') }
  await until('the others accept the change', () => t.membership.add(candidate))
  const members = await t.membership.list()
  expect(members.map(({ name }) => name).toSorted()).toEqual(['', 'm0', 'm1'])
  expect(members.find(({ name }) => name === '')).toMatchObject({
    peerURLs: [url],
    isLearner: true,
  })
  expect(members.map(({ ID }) => ID)).not.toContain(lost?.ID)
})

test('while one of three members is down, the only possible change is its removal', async () => {
  await using t = await setUp(3)
  await t.etcd.members[2]?.kill()
  const candidate = { id: 'n4', raft: await freeAddress() }
  await until('there is a leader', () => t.membership.announceJoin(candidate.raft).then(() => true))
  await expect(t.membership.remove('m1')).rejects.toThrow('do not respond: "m2"')
  await expect(t.membership.add(candidate)).rejects.toThrow('do not respond: "m2"')
  await until('the member is removed', () => t.membership.remove('m2').then(() => true))
})

test('hands the leadership over through the member that leads', async () => {
  await using t = await setUp(3)
  const leading = await until('a member hands over', async () => {
    for (const member of t.memberships) {
      if (await member.transfer(undefined).catch(() => undefined)) return member
    }
    return undefined
  })
  await expect(leading.transfer(undefined)).rejects.toMatchObject({
    code: 'unavailable',
    details: { reason: 'not_leader' },
  })
})

test('a member that takes the address of another one leaves it only its stable name', async () => {
  await using t = await setUp(3)
  const [mover, other] = await t.membership.list()
  if (!mover || !other) throw new Error('there are three members')
  const [url = ''] = other.peerURLs
  await t.membership.move({ ID: mover.ID, raft: url.replace('http://', ''), isNamed: true })
  const nameOf = ({ ID }: typeof mover) => `unix://${BigInt(ID).toString(16)}:1`
  const [first, second] = await t.membership.list()
  expect([first?.peerURLs, second?.peerURLs]).toEqual([[url, nameOf(mover)], [nameOf(other)]])
})

test('a learner keeps its address, since etcd would lose its state with a change', async () => {
  await using t = await setUp()
  await t.membership.add({ id: 'n2', raft: await freeAddress() })
  const learner = async () => (await t.membership.list()).find(({ isLearner }) => isLearner)
  const before = await learner()
  await t.membership.move({ ID: before?.ID ?? '', raft: await freeAddress(), isNamed: true })
  expect(before).toBeDefined()
  expect(await learner()).toEqual(before)
})
