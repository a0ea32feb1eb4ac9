import { existsSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { TcpProxy, until } from '@rollcall/runtime/testing'
import { expect, test } from 'vitest'
import { METHODS } from '../client/methods.ts'
import { spanOf } from '../keyspace.ts'
import { partialCopyBytes } from './partial-copies.ts'
import { ask, FOUND, membershipAt, put, setUpMember, valueAt } from './testing/member-fixture.ts'

const MIB = 1_024 ** 2
const STORED_MIB = 12
const JOINS = spanOf('/rollcall/!join/')

/** Starts a leader that has dropped the start of its log, and so has to send its database. */
async function startLeader(): Promise<string> {
  const { open } = await setUpMember()
  const first = open()
  await first.begin(FOUND)
  for (let count = 0; count < STORED_MIB; count += 1) await put(first.url, 'x'.repeat(MIB))
  for (let count = 0; count < 22; count += 1) {
    await Promise.all(Array.from({ length: 50 }, () => put(first.url, 'last')))
  }
  // A restart loads only the entries after the last snapshot.
  await first.close()
  const leader = open()
  await leader.begin({ kind: 'restart' })
  await until('the leader answers', () => valueAt(leader.url))
  return leader.url
}

test('a member that copies over a slow link shows its progress, and keeps its place', async () => {
  const url = await startLeader()
  const membership = membershipAt(url)
  await using link = await TcpProxy.open()
  const { open, raft, options } = await setUpMember({
    name: 'n2',
    advertise: link.address,
    membership: () => membership,
  })
  link.target = raft
  link.bytesPerSecond = 100_000
  const { initialCluster } = await until('the learner is added', () =>
    membership.add({ id: 'n2', raft: link.address }),
  )
  // The announcement expires, as after a minute.
  await ask(url, METHODS.txn, { compare: [], success: [{ request_delete_range: JOINS }] })

  const learner = open()
  const begun = learner.begin({ kind: 'join', token: FOUND.token, initialCluster })
  await until('it shows its progress', async () => {
    // The size includes free pages, whose number depends on how etcd has batched the writes.
    const totalMib = (await membership.databaseBytes()) / MIB
    expect(totalMib).toBeGreaterThan(STORED_MIB)
    expect(learner.progress).toContain(`MiB of about ${totalMib.toFixed(1)} MiB`)
    return true
  })
  await until('it has a partial copy', () => partialCopyBytes(options.folder))
  const next = { id: 'n3', raft: (await setUpMember()).raft }
  await expect(membership.add(next)).rejects.toMatchObject({
    code: expect.stringMatching(/^(join_in_progress|unavailable)$/),
  })

  link.bytesPerSecond = Number.POSITIVE_INFINITY
  await begun
  expect(learner.progress).toBeUndefined()
  await until('it has a vote', () => membership.promote('n2').then(() => true))
  expect(await until('it serves reads', () => valueAt(learner.url))).toBe('last')
})

test('a start removes the partial copy that a killed member has left', async () => {
  const { open, options } = await setUpMember()
  const member = open()
  await member.begin(FOUND)
  await member.close()
  const file = join(options.folder, 'etcd/member/snap/tmp123')
  writeFileSync(file, 'partial')
  await open().begin({ kind: 'restart' })
  expect(existsSync(file)).toBe(false)
})
