import { deferred, systemClock } from '@rollcall/runtime'
import { until } from '@rollcall/runtime/testing'
import { expect, test } from 'vitest'
import { askEtcd, EtcdMembers } from '../../../../testing/etcd/etcd-members.ts'
import { EtcdFailure } from '../../client/etcd-failure.ts'
import { METHODS } from '../../client/methods.ts'
import { AnyMember, type Ask } from '../any-member.ts'
import { ask, membershipAt } from '../testing/member-fixture.ts'
import { ChangeLock } from './change-lock.ts'

const IN_PROGRESS = { code: 'unavailable', details: { reason: 'change_in_progress' } }
/** Nothing is sent to a socket that does not exist. */
const learner = (name: string) => ({ peerURLs: [`unix://${name}:1`], isLearner: true })

/** etcd's own check is off, as in the members of release 0.7.0, so that it hides no fault of the lock. */
async function setUp(members = 1) {
  const etcd = await EtcdMembers.start({ members, options: { 'strict-reconfig-check': 'false' } })
  const [url = ''] = etcd.endpoints
  const direct: Ask = (method, request) => ask(url, method, request)
  const list = async () => (await direct(METHODS.memberList, {})).members
  return { etcd, url, direct, list, [Symbol.asyncDispose]: () => etcd[Symbol.asyncDispose]() }
}

test('of two removals that are each safe, only one is made', async () => {
  await using t = await setUp(2)
  const bothChecked = deferred()
  let checks = 0
  const isAvailable = async () => {
    checks += 1
    if (checks === 2) bothChecked.resolve()
    await bothChecked.promise
    return true
  }
  using any = new AnyMember(t.etcd.endpoints, systemClock)
  const membership = membershipAt(t.url, { any, isAvailable })

  const outcomes = await Promise.all(
    ['m0', 'm1'].map((id) =>
      until(`the removal of ${id} is decided`, () =>
        membership.remove(id).then(
          () => 'removed',
          ({ code }: { code: string }) => (code === 'unavailable' ? undefined : code),
        ),
      ),
    ),
  )

  expect(outcomes.toSorted()).toEqual(['last_voter', 'removed'])
})

test('refuses a change if a node without the lock has changed the members since the check', async () => {
  await using t = await setUp()
  const lock = new ChangeLock(t.direct, await t.list())
  const { member } = await t.direct(METHODS.memberAdd, learner('other'))

  await expect(lock.send(METHODS.memberRemove, member)).rejects.toMatchObject(IN_PROGRESS)
  expect(await t.list()).toHaveLength(2)
})

test('an unanswered change blocks the others until its lock expires', async () => {
  await using t = await setUp()
  const members = await t.list()
  const losing: Ask = (method, request) =>
    method.path === METHODS.memberAdd.path
      ? Promise.reject(new EtcdFailure('no_answer', 'lost'))
      : t.direct(method, request)
  const addWith = (via: Ask) => new ChangeLock(via, members).send(METHODS.memberAdd, learner('n2'))

  await expect(addWith(losing)).rejects.toThrow('lost')
  await expect(addWith(t.direct)).rejects.toMatchObject(IN_PROGRESS)
  await until('the lock has expired', () => addWith(t.direct))
})

test('a change that etcd has refused does not delay the next one', async () => {
  await using t = await setUp()
  const { member, members } = await t.direct(METHODS.memberAdd, learner('n2'))
  const lock = () => new ChangeLock(t.direct, members.toReversed())

  await expect(lock().send(METHODS.memberPromote, member)).rejects.toMatchObject({
    code: 'not_in_sync',
  })
  await expect(lock().send(METHODS.memberRemove, { ID: '1' })).rejects.toThrow('not found')
  await lock().send(METHODS.memberRemove, member)
  expect(await t.list()).toHaveLength(1)
})

test.each(['NOSPACE', 'CORRUPT'])('a member can be removed during the alarm %s', async (alarm) => {
  await using t = await setUp()
  const { member, members } = await t.direct(METHODS.memberAdd, learner('n2'))
  await askEtcd(t.url, 'maintenance/alarm', { action: 'ACTIVATE', memberID: member.ID, alarm })

  await new ChangeLock(t.direct, members).send(METHODS.memberRemove, member)
  expect(await t.list()).toHaveLength(1)
})
