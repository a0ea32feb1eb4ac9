import { execFileSync } from 'node:child_process'
import { statSync } from 'node:fs'
import { dirname, join } from 'node:path'
import { RegistryError } from '@rollcall/protocol/errors'
import { systemClock } from '@rollcall/runtime'
import { until } from '@rollcall/runtime/testing'
import { expect, test } from 'vitest'
import { spanOf } from '../keyspace.ts'
import { METHODS } from '../client/methods.ts'
import { MemberLook, type MemberFacts } from './member-look.ts'
import type { OwnMember, OwnMemberOptions } from './own-member.ts'
import {
  ask,
  FOUND,
  membershipAt,
  joinCluster,
  setUpMember,
  put,
  run,
  valueAt,
} from './testing/member-fixture.ts'

test('stops when the cluster has removed the member', async () => {
  const first = await setUpMember()
  const founder = first.open()
  await founder.begin(FOUND)
  const second = await setUpMember({ name: 'n2' })
  const member = second.open()
  const ID = await joinCluster(member, second.raft, {
    url: founder.url,
    name: 'n1',
    raft: first.raft,
  })
  await put(founder.url, 'shared')
  expect(await valueAt(member.url)).toBe('shared')

  const running = run(member)
  await until('the cluster removes it', () => ask(founder.url, METHODS.memberRemove, { ID }))
  const { message, details } = await member.ended()
  // A request for its status in the second before it stops crashes etcd. The next start tells why.
  const hasCrashed = message.includes('failed to find local ID in cluster members')
  expect([member.status().state, details?.['reason']]).toEqual(
    hasCrashed ? ['failed', 'member_failed'] : ['removed', 'member_removed'],
  )
  await running[Symbol.asyncDispose]()

  const again = second.open()
  await expect(again.begin({ kind: 'restart' })).rejects.toMatchObject({
    details: { reason: 'member_removed' },
  })
  expect(again.status().state).toBe('removed')
})

test('without a majority, a member starts and says how current it is', async () => {
  const first = await setUpMember()
  const founder = first.open()
  await founder.begin(FOUND)
  const second = await setUpMember({ name: 'n2' })
  const member = second.open()
  await joinCluster(member, second.raft, { url: founder.url, name: 'n1', raft: first.raft })
  await put(founder.url, 'last')
  const before = await factsOf(founder)
  expect(before).toMatchObject({ hasLeader: true, revision: 2 })
  await Promise.all([founder.close(), member.close()])

  const alone = first.open()
  await alone.begin({ kind: 'restart' })
  expect(alone.status().state).toBe('starting')
  const ids = ({ members }: MemberFacts) => members.map(({ ID }) => ID)
  const after = await until('it has read its log', async () => {
    const facts = await factsOf(alone)
    return facts.revision === before.revision ? facts : undefined
  })
  expect(after.hasLeader).toBe(false)
  expect(ids(after)).toEqual(ids(before))
  expect(ids(after)).toContain(before.id)
  run(alone)
  await second.open().begin({ kind: 'restart' })
  await until('the first one answers', () => alone.status().state === 'running' || undefined)
  await put(alone.url, 'together')
})

test('a learner whose node has ended makes room for another one', async () => {
  const first = await setUpMember()
  const founder = first.open()
  await founder.begin(FOUND)
  const membership = membershipAt(founder.url)
  const second = await setUpMember({ name: 'n2' })
  const learner = second.open()
  const { initialCluster } = await membership.add({ id: 'n2', raft: second.raft })
  await learner.begin({ kind: 'join', token: FOUND.token, initialCluster })
  const forget = { request_delete_range: spanOf('/rollcall/!join/') }
  await ask(founder.url, METHODS.txn, { compare: [], success: [forget] })
  const next = { id: 'n3', raft: (await setUpMember()).raft }
  await expect(membership.add(next)).rejects.toBeInstanceOf(RegistryError)
  expect((await membership.list()).map(({ name }) => name).toSorted()).toEqual(['n1', 'n2'])

  await learner.close()
  const admission = await until('the other one is added', () => membership.add(next))
  expect(new Set(admission.initialCluster.map(({ name }) => name))).toEqual(new Set(['n1', 'n3']))
})

test('members accept only certificates of their authority', async () => {
  // The members connect from another address than that of the certificate, as behind a NAT.
  const host = '127.0.0.2'
  const [tls, foreign] = [certificate(host), certificate(host)]
  const first = await setUpMember({ host, tls })
  const founder = first.open()
  await founder.begin(FOUND)
  const key = join(first.options.folder, 'peer-key.pem')
  expect(statSync(key).mode & 0o777).toBe(0o600)

  const { url } = founder
  const peer = { url, name: 'n1', raft: first.raft, scheme: 'https' }
  const second = await setUpMember({ host, name: 'n2', tls })
  await joinCluster(second.open(), second.raft, peer)
  await put(url, 'shared')

  const third = await setUpMember({ host, name: 'n3', tls: foreign })
  const initialCluster = [
    { name: 'n1', url: `https://${first.raft}` },
    { name: 'n2', url: `https://${second.raft}` },
    { name: 'n3', url: `https://${third.raft}` },
  ]
  const peerURLs = [`https://${third.raft}`]
  await until('the cluster accepts a learner', () =>
    ask(url, METHODS.memberAdd, { peerURLs, isLearner: true }),
  )
  const stranger = third.open()
  await expect(
    stranger.begin({ kind: 'join', token: FOUND.token, initialCluster }),
  ).rejects.toMatchObject({ details: { reason: 'member_failed' } })
})

async function factsOf({ url }: OwnMember): Promise<MemberFacts> {
  using look = new MemberLook({
    url,
    sockets: dirname(url.slice('unix:'.length)),
    clock: systemClock,
  })
  return await look.facts()
}

/** Creates a certificate that is its own authority. */
function certificate(host: string): NonNullable<OwnMemberOptions['tls']> {
  const options = `req -x509 -newkey ec -pkeyopt ec_paramgen_curve:P-256 -nodes -days 2 -subj /CN=rollcall -keyout - -addext subjectAltName=IP:${host}`
  const pem = execFileSync('openssl', options.split(' '), { encoding: 'utf8', stdio: 'pipe' })
  const at = pem.indexOf('-----BEGIN CERTIFICATE')
  const [key, cert] = [pem.slice(0, at), pem.slice(at)]
  return { ca: cert, cert, key }
}
