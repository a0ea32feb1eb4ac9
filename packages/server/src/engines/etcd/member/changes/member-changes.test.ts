/** The order of the requests. The tests with a real etcd show that it answers in this way. */

import { expect, test } from 'vitest'
import { EtcdFailure } from '../../client/etcd-failure.ts'
import type { EtcdMember } from '../../client/messages.ts'
import type { Ask } from '../any-member.ts'
import { MemberChanges } from './member-changes.ts'

const IN_PROGRESS = { code: 'unavailable', details: { reason: 'change_in_progress' } }
const voter = (n: number): EtcdMember => ({
  ID: `${n}`,
  name: `n${n}`,
  peerURLs: [`http://n${n}`],
  clientURLs: [],
  isLearner: false,
})
const learner = (n: number, name = `n${n}`) => ({ ...voter(n), name, isLearner: true })

interface Request extends EtcdMember {
  readonly key: Buffer
  readonly success: { request_put: { key: Buffer } }[]
}

function setUp(members: EtcdMember[], down: string[] = []) {
  const etcd = {
    members,
    locks: new Set<string>(),
    keys: new Set<string>(),
    /** By method; runs before the answer, and may throw. */
    before: {} as Record<string, () => void>,
  }
  const answers: Record<string, (request: Request) => unknown> = {
    MemberList: () => ({ members: etcd.members }),
    MemberRemove: ({ ID }) => (etcd.members = etcd.members.filter((one) => one.ID !== ID)),
    MemberPromote: ({ ID }) =>
      (etcd.members = etcd.members.map((one) => (one.ID === ID ? voter(Number(ID)) : one))),
    MemberAdd: (request) => {
      const member = { ...request, ID: '255', name: '' }
      etcd.members = [...etcd.members, member]
      return { member, members: etcd.members }
    },
    LeaseGrant: ({ ID }) => {
      if (etcd.locks.has(ID)) throw new EtcdFailure('lease_exists', 'lease already exists')
      if (Number(ID) > 0) etcd.locks.add(ID)
      return { ID }
    },
    LeaseRevoke: ({ ID }) => etcd.locks.delete(ID),
    Txn: ({ success }) => etcd.keys.add(String(success[0]?.request_put.key)),
    Range: ({ key }) => ({ kvs: etcd.keys.has(String(key)) ? [{ key }] : [] }),
  }
  const ask = (async ({ path }, request) => {
    const method = path.split('/').at(-1) ?? ''
    await Promise.resolve()
    etcd.before[method]?.()
    return answers[method]?.(request as Request)
  }) as Ask
  const isUp = ({ name }: EtcdMember) => Promise.resolve(!down.includes(name))
  const changes = new MemberChanges({ ask, prefix: '/p', isRunning: isUp, isAvailable: isUp })
  const fail = (method: string, ...failure: ConstructorParameters<typeof EtcdFailure>) => {
    etcd.before[method] = () => {
      throw new EtcdFailure(...failure)
    }
  }
  return { etcd, changes, fail, ids: () => etcd.members.map(({ ID }) => Number(ID)) }
}

test('of two removals at the same moment, the second waits and then finds the last voter', async () => {
  const { changes, ids } = setUp([voter(1), voter(2), learner(3)])
  const outcomes = await Promise.allSettled([changes.remove('n1'), changes.remove('n2')])
  expect(outcomes).toMatchObject([{ status: 'fulfilled' }, { reason: IN_PROGRESS }])
  await expect(changes.remove('n2')).rejects.toMatchObject({ code: 'last_voter' })
  await changes.remove('n1')
  expect(ids()).toEqual([2, 3])
})

test('only a learner can be removed while too few voters are available', async () => {
  const { changes, ids } = setUp([voter(1), voter(2), voter(3), learner(4)], ['n2', 'n3'])
  await expect(changes.remove('n1')).rejects.toMatchObject({ code: 'unavailable' })
  await changes.remove('n4')
  await expect(changes.add('n5', 'http://n5')).rejects.toMatchObject({ code: 'unavailable' })
  expect(ids()).toEqual([1, 2, 3])
})

/** Each letter names a member, and the capitals respond. The members after `+` are learners. */
function setUpLetters(cluster: string) {
  const [voters = '', learners = ''] = cluster.split('+')
  const names = (voters + learners).split('')
  const members = names.map((name, at) => ({ ...voter(at), name, isLearner: at >= voters.length }))
  const down = names.filter((name) => name !== name.toUpperCase())
  const { etcd, changes } = setUp(members, down)
  return { etcd, changes, members }
}

test.for([
  ['AB', 'B'],
  ['Ab', 'b'],
  ['ABC', 'C'],
  ['ABc', 'c'],
  ['ABCd', 'A'],
  ['ABcd', 'd'],
  ['ABCDe', 'A'],
  ['ABCde', 'e'],
  ['AB+cd', 'B'],
  ['ABC+de', 'A'],
  ['A+B', 'B'],
  ['Abc+d', 'd'],
] as const)('%s may lose %s, which is a learner or leaves a majority', async ([cluster, id]) => {
  const { etcd, changes, members } = setUpLetters(cluster)
  await changes.remove(id)
  expect(etcd.members).toEqual(members.filter(({ name }) => name !== id))
})

test.for([
  ['Ab', 'A', '"b"'],
  ['ABc', 'A', '"c"'],
  ['Abc', 'c', '"b"'],
  ['ABcd', 'A', '"c", "d"'],
  ['Abcd', 'd', '"b", "c"'],
  ['ABCde', 'A', '"d", "e"'],
  ['ABcde', 'e', '"c", "d"'],
  ['ABc+DE', 'A', '"c"'],
  ['ABc+d', 'A', '"c"'],
] as const)(
  '%s may not lose %s, since the remaining voters have no majority without %s',
  async ([cluster, id, silent]) => {
    const { etcd, changes, members } = setUpLetters(cluster)
    await expect(changes.remove(id)).rejects.toMatchObject({
      code: 'unavailable',
      details: { reason: 'unhealthy' },
      message: expect.stringContaining(`do not respond: ${silent}.`),
    })
    expect([etcd.members, etcd.locks.size]).toEqual([members, 0])
  },
)

test('each removal is checked against the voters that the previous one has left', async () => {
  const { changes } = setUpLetters('ABCDe')
  for (const id of ['A', 'B']) await changes.remove(id)
  await expect(changes.remove('C')).rejects.toMatchObject({ details: { reason: 'unhealthy' } })
  for (const id of ['e', 'C']) await changes.remove(id)
  await expect(changes.remove('D')).rejects.toMatchObject({ code: 'last_voter' })
})

test('a join replaces a lost voter only if the remaining voters have a majority', async () => {
  const { etcd, changes, members } = setUpLetters('Abc')
  await expect(changes.add('c', 'http://new')).rejects.toThrow('do not respond: "b".')
  expect(etcd.members).toEqual(members)
})

test('a promotion since the check stops a change, and another order of the list does not', async () => {
  const { etcd, changes, ids } = setUp([voter(1), voter(2), learner(3)])
  etcd.before['LeaseGrant'] = () => (etcd.members = [voter(1), voter(2), voter(3)])
  await expect(changes.remove('n3')).rejects.toMatchObject(IN_PROGRESS)
  etcd.before['LeaseGrant'] = () => (etcd.members = etcd.members.toReversed())
  await changes.remove('n3')
  expect(ids()).toEqual([2, 1])
})

test.for([
  ['no_answer', 'deadline exceeded', { kind: 'no_answer' }, 1],
  ['no_answer', 'unhealthy cluster', { details: { reason: 'unhealthy' } }, 0],
  ['rejected', 'member not found', { kind: 'rejected' }, 0],
  ['rejected', 'not leader', { details: { reason: 'not_leader' } }, 0],
  ['rejected', 'too many learner members', { code: 'join_in_progress' }, 0],
  ['rejected', 'must be in sync with leader', { code: 'not_in_sync' }, 0],
] as const)(
  'the lock stays only if the change may still be made: %s, %s',
  async ([kind, message, error, locks]) => {
    const { etcd, changes, fail } = setUp([voter(1), voter(2)])
    fail('MemberRemove', kind, message)
    await expect(changes.remove('n2')).rejects.toMatchObject(error)
    expect(etcd.locks.size).toBe(locks)
  },
)

test.for([
  ['full', 'database space exceeded', [1]],
  ['rejected', 'corrupt cluster', [1]],
  ['no_answer', 'deadline exceeded', [1, 2]],
] as const)(
  'only an alarm allows a change without the lock: %s, %s',
  async ([kind, text, left]) => {
    const { changes, fail, ids } = setUp([voter(1), voter(2)])
    fail('LeaseGrant', kind, text)
    await Promise.allSettled([changes.remove('n2')])
    expect(ids()).toEqual(left)
  },
)

test('a repeated join gets the same learner, and leaves no lock', async () => {
  const { etcd, changes } = setUp([voter(1)])
  const admission = await changes.add('n2', 'http://n2')
  expect(admission).toEqual({
    memberId: 'ff',
    initialCluster: ['n1', 'n2'].map((name) => ({ name, url: `http://${name}` })),
  })
  expect(await changes.add('n2', 'http://n2')).toEqual(admission)
  expect(etcd.members.map(({ isLearner }) => isLearner)).toEqual([false, true])
  expect(etcd.locks.size).toBe(0)
})

test.for([
  ['n3', 'http://other'],
  ['other', 'http://n3'],
] as const)('%s at %s replaces a member only if it does not run', async ([id, url]) => {
  const down: string[] = []
  const { changes, ids } = setUp([voter(1), voter(2), voter(3)], down)
  await expect(changes.add(id, url)).rejects.toMatchObject({ code: 'already_exists' })
  down.push('n3')
  await changes.add(id, url)
  expect(ids()).toEqual([1, 2, 255])
})

test('a join removes the learners that neither run nor have announced their join', async () => {
  const members = [voter(1), learner(2), learner(3, ''), learner(4), learner(5, '')]
  const { changes, ids } = setUp(members, ['n4'])
  await changes.announceJoin('http://n3')
  await changes.add('n6', 'http://n6')
  expect(ids()).toEqual([1, 2, 3, 255])
})

test('a sixth member is refused, even if another one is down', async () => {
  const { changes } = setUp([1, 2, 3, 4, 5].map(voter), ['n5'])
  await expect(changes.add('n6', 'http://n6')).rejects.toMatchObject({
    code: 'limit_exceeded',
    details: { what: 'members', limit: 5, actual: 6 },
  })
})

test('a learner is promoted once, and an unknown node is refused', async () => {
  const { etcd, changes, fail } = setUp([voter(1), learner(2)])
  await changes.promote('n2')
  fail('MemberPromote', 'rejected', 'can only promote a learner member')
  await changes.promote('n2')
  expect(etcd.members).toEqual([voter(1), voter(2)])
  await expect(changes.promote('n3')).rejects.toMatchObject({ code: 'member_not_found' })
})

test('a running learner does not make up for a voter that is down', async () => {
  const { changes } = setUp([voter(1), voter(2), voter(3), learner(4)], ['n3'])
  await expect(changes.add('n5', 'http://n5')).rejects.toMatchObject({ code: 'unavailable' })
})
