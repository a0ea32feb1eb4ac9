import { systemClock } from '@rollcall/runtime'
import { expect, onTestFinished, test, vi } from 'vitest'
import type { MemberStart } from '../../engines/etcd/index.ts'
import {
  FOUND,
  membershipAt,
  setUpMember,
} from '../../engines/etcd/member/testing/member-fixture.ts'
import { MemberBootstrap, type MemberBootstrapOptions } from './member-bootstrap.ts'

/** A cluster of n1, and the bootstrap of n2. `afterAdmission` runs once, when n2 has its learner. */
async function setUp() {
  const [one, two] = [await setUpMember(), await setUpMember({ name: 'n2' })]
  const [first, second] = [one.open(), two.open()]
  await first.begin(FOUND)
  const membership = membershipAt(first.url)
  const stop = new AbortController()
  onTestFinished(() => stop.abort())
  const find = (afterAdmission: () => unknown) => {
    const add = membership.add.bind(membership)
    vi.spyOn(membership, 'add').mockImplementationOnce(async (candidate) => {
      const admission = await add(candidate)
      await afterAdmission()
      return admission
    })
    const options: Partial<MemberBootstrapOptions> = {
      candidate: { id: 'n2', raft: two.raft },
      membership,
      member: second,
      hasOwnCatalog: () => false,
      clock: systemClock,
      log: two.options.log,
    }
    return new MemberBootstrap(options as MemberBootstrapOptions).find(0, stop.signal)
  }
  return { one, second, membership, stop, find }
}

test('a member starts at its first attempt, although a voter got its stable name meanwhile', async () => {
  const { one, second, membership, find } = await setUp()
  const [{ ID } = { ID: '' }] = await membership.list()

  const start = await find(() => membership.move({ ID, raft: one.raft, isNamed: true }))
  await second.begin(start as MemberStart)

  expect(second.status().state).toBe('running')
  expect(await membership.list()).toHaveLength(2)
})

test('a node that stops after its admission starts no member', async () => {
  const { stop, find } = await setUp()

  expect(await find(() => stop.abort())).toBeUndefined()
})
