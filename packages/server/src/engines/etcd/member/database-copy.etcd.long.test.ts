import { until } from '@rollcall/runtime/testing'
import { expect, test } from 'vitest'
import {
  FOUND,
  joinCluster,
  membershipAt,
  put,
  setUpMember,
  valueAt,
} from './testing/member-fixture.ts'

test('a rebuilt member forgets the old members, and passes its content to a new one', async () => {
  const one = await setUpMember()
  const [old, fresh] = [await setUpMember({ name: 'n2' }), await setUpMember({ name: 'n2' })]
  const [first, lost, joining] = [one.open(), old.open(), fresh.open()]
  await first.begin(FOUND)
  await put(first.url, 'kept')
  await joinCluster(lost, old.raft, { url: first.url, name: 'n1', raft: one.raft })
  await Promise.all([first.close(), lost.close()])

  const rebuilt = one.open()
  await rebuilt.rebuild()
  await rebuilt.begin({ kind: 'recover' })
  expect(await membershipAt(rebuilt.url).list()).toHaveLength(1)
  await joinCluster(joining, fresh.raft, { url: rebuilt.url, name: 'n1', raft: one.raft })

  expect(await until('the new member has the key', () => valueAt(joining.url))).toBe('kept')
})
