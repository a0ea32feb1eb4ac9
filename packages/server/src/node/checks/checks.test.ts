import { expect, test } from 'vitest'
import type { Session } from '../../catalog/index.ts'
import type { DatabaseStatus } from '../../engines/etcd/member/maintenance.ts'
import { accessRisks, addressRisks, differentAccessRisks, plainTextRisks } from './access.ts'
import {
  catalogRisks,
  etcdRisks,
  expiryRisks,
  externalMemberRisks,
  quotaRisks,
  sessionRisks,
} from './catalog.ts'
import { certificateRisks } from './certificates.ts'
import { diskRisks, readDisk } from './disk.ts'
import { memberRisks, releaseRisks } from './members.ts'
import { sitePolicyRisks, unansweredRisks, versionRisks } from './peers.ts'

const GIB = 1_024 ** 3
const DISK = { folder: '/data', freeBytes: 50 * GIB, sizeBytes: 100 * GIB, type: 0xef53 }
const LOCAL = { http: { host: '127.0.0.1', port: 7070 } }
const OPEN = { http: { host: '0.0.0.0', port: 7070 } }
const CERTIFICATE = { option: '--etcd-ca', path: '/ca.pem' }
const AT_MS = Date.UTC(2030, 0, 1)
const DAY_MS = 86_400_000
const OK = { engine: 'lmdb', state: 'ok', reason: undefined } as const
const etcdOf = (version: string, sizeBytes: number, quotaBytes?: number) => ({
  cluster: { version, members: [], leader: 'a', term: 1 },
  sizeBytes,
  quotaBytes,
})
const SOUND = etcdOf('3.5.16', GIB)
const MEMBERS = [
  { id: 'a1', name: 'm1', address: '', hasVote: true, state: 'running' },
  { id: 'b2', name: '', address: '', hasVote: true, state: 'failed' },
  { id: 'c3', name: 'm3', address: '', hasVote: true, state: 'unknown' },
] as const
const ownMember = (database: Partial<DatabaseStatus>) => ({
  state: 'running' as const,
  database: { sizeBytes: GIB, usedBytes: GIB, quotaBytes: 8 * GIB, alarms: [], ...database },
})

const accessOf = (...files: string[][]) =>
  differentAccessRisks(
    new Map(
      files.map(([digest, sha256], at) => [`n${at + 1}`, digest ? { digest, sha256 } : undefined]),
    ),
  )

test.each([
  [diskRisks(DISK)],
  // A small disk that is nearly empty, and a large one.
  [diskRisks({ ...DISK, freeBytes: 0.2 * GIB, sizeBytes: 0.25 * GIB })],
  [diskRisks({ ...DISK, freeBytes: 2 * GIB })],
  [accessRisks(LOCAL)],
  [accessRisks({ ...OPEN, token: 't' })],
  [plainTextRisks({ ...LOCAL, tlsAllowPlain: false })],
  [plainTextRisks({ ...OPEN, tlsCert: 'a.crt', tlsAllowPlain: false })],
  // Another comment in the file, and a node of 0.3.0.
  [accessOf(['x', 'aa'], ['x', 'bb'], ['x'])],
  [addressRisks(LOCAL)],
  [addressRisks({ ...OPEN, advertise: 'n1:7070' })],
  [certificateRisks([{ ...CERTIFICATE, expiresMs: AT_MS + 31 * DAY_MS }], AT_MS)],
  [versionRisks(new Map(Object.entries({ n1: '1.0.0', n2: '1.0.0' })))],
  [catalogRisks({ status: OK, hasOthers: false })],
  [catalogRisks({ status: { ...OK, engine: 'etcd' }, hasOthers: true })],
  [etcdRisks(SOUND)],
  [externalMemberRisks(SOUND)],
  [unansweredRisks([])],
  [quotaRisks(SOUND)],
  [expiryRisks({ cluster: { ...SOUND.cluster, expiryLagMs: 5_000 } })],
  [memberRisks({ members: MEMBERS, own: ownMember({}) })],
  [
    memberRisks({
      members: MEMBERS,
      own: { ...ownMember({}), memory: { bytes: 5, limitBytes: 4 } },
    }),
  ],
  [memberRisks({ members: MEMBERS.slice(0, 1), own: undefined })],
  [releaseRisks({ version: '3.7.12', needsRepair: false })],
  // The user of etcd may not read its status.
  [etcdRisks(etcdOf('', 0))],
])('finds no risk (%#)', (risks) => {
  expect(risks).toEqual([])
})

test.each([
  [diskRisks({ ...DISK, freeBytes: GIB / 2 }), ['has only 512 MiB left; free some space']],
  [diskRisks({ ...DISK, type: 0x6969 }), ['on a network disk (NFS)']],
  [diskRisks({ folder: '/data', problem: 'ENOENT' }), ['cannot be read (ENOENT)']],
  [accessRisks(OPEN), ['without a token', 'without a cluster secret']],
  [accessRisks({ ...OPEN, clusterSecret: 's' }), ['without a token']],
  [plainTextRisks({ ...OPEN, tlsAllowPlain: false }), ['set --tls-cert']],
  [
    plainTextRisks({ ...OPEN, tlsCert: 'a.crt', tlsAllowPlain: true }),
    ['without --tls-allow-plain'],
  ],
  [accessOf(['x', 'aa'], ['y', 'bb'], ['x', 'aa'], []), ['(aa on n1, n3; bb on n2; none on n4)']],
  [
    accessOf(['x', 'aa'], ['x'], ['y']),
    ['other rights (y, not a sha256sum) on n3; the rights of aa on n2'],
  ],
  [addressRisks(OPEN), ['set its address with --advertise']],
  [
    certificateRisks([{ ...CERTIFICATE, expiresMs: AT_MS + 3 * DAY_MS }], AT_MS),
    ['"/ca.pem", expires on 2030-01-04; replace it'],
  ],
  [
    certificateRisks([{ ...CERTIFICATE, expiresMs: AT_MS }], AT_MS),
    ['expired on 2030-01-01; replace it'],
  ],
  [certificateRisks([{ ...CERTIFICATE, expiresMs: undefined }], AT_MS), ['cannot be read']],
  [unansweredRisks(['n2:7070']), ['No other node has answered at n2:7070; check']],
  [
    versionRisks(new Map(Object.entries({ n1: '1.0.0', n2: '1.1.0' }))),
    ['(n1 runs 1.0.0, n2 runs 1.1.0)'],
  ],
  [catalogRisks({ status: OK, hasOthers: true }), ['Each node has its own keys and leases']],
  [releaseRisks({ version: '3.10.0', needsRepair: false }), ['tested with etcd up to 3.7']],
  [releaseRisks({ version: '3.5.16', needsRepair: true }), ['cannot be updated to 3.6']],
  [expiryRisks({ cluster: { ...SOUND.cluster, expiryLagMs: 7_200 } }), ['is 7 s behind']],
  [expiryRisks({ cluster: { ...SOUND.cluster, isBehindGrpcProxy: true } }), ['a paused leader']],
  [etcdRisks(etcdOf('3.4.23', 0)), ['etcd 3.4.23 has known faults']],
  [
    externalMemberRisks({ cluster: { ...SOUND.cluster, members: MEMBERS } }),
    ['no answer from 1 of 3 members of etcd (b2); check that they are running'],
  ],
  [quotaRisks(etcdOf('3.5.8', 1.7 * GIB)), ['1741 MiB of its default quota of 2048 MiB']],
  [quotaRisks(etcdOf('3.6.1', 1.7 * GIB, 2 * GIB)), ['1741 MiB of its quota of 2048 MiB']],
  [
    memberRisks({ members: MEMBERS.slice(1), own: { ...ownMember({}), state: 'removed' } }),
    ['start a third node', 'was removed from the catalog'],
  ],
  [
    memberRisks({ members: MEMBERS, own: { database: undefined, state: 'failed' } }),
    ['The etcd of this node is not running'],
  ],
  [
    memberRisks({ members: MEMBERS, own: ownMember({ sizeBytes: 7 * GIB }) }),
    ['uses 7168 MiB of at most 8192 MiB'],
  ],
  [
    memberRisks({
      members: MEMBERS,
      own: { ...ownMember({}), memory: { bytes: GIB, limitBytes: GIB / 2 } },
    }),
    ['uses 1024 MiB of memory, and its container or machine has only 512 MiB'],
  ],
  [
    memberRisks({ members: MEMBERS, own: ownMember({ alarms: ['no_space', 'corrupt'] }) }),
    ['damaged data on a member', 'is full'],
  ],
])('finds each risk, and says what to do (%#)', (risks, parts) => {
  expect(risks).toEqual(parts.map((part) => expect.stringContaining(part) as string))
  for (const risk of risks) expect(risk).toMatch(/^[A-Ze].*(;|:) .+\.$/)
})

test('reads the disk of a folder', async () => {
  expect(await readDisk('/')).toMatchObject({ folder: '/', sizeBytes: expect.any(Number) })
  expect(await readDisk('/none/such')).toEqual({ folder: '/none/such', problem: 'ENOENT' })
})

test('reminds of an old cluster secret, also on loopback and with a token', () => {
  const secrets = { token: 't', clusterSecret: 'new', oldClusterSecret: 'old' }
  expect(accessRisks({ ...LOCAL, ...secrets })).toEqual([
    expect.stringContaining('without --old-cluster-secret'),
  ])
})

test('names the five oldest sessions that nothing ends', () => {
  const sessions = [7, 3, 8, 1, 5, 9, 2, 4].map(
    (createRevision) =>
      ({ id: `s${createRevision}`, name: '', node: 'a', createRevision }) as Session,
  )
  expect(
    sessionRisks(sessions)
      .join()
      .match(/s\d|\d more/g)
      ?.join(),
  ).toBe('s1,s2,s3,s4,s5,3 more')
})

test('nodes must agree on the policy for other sites', () => {
  const risksWith = (n2: string) => sitePolicyRisks(new Map(Object.entries({ n1: 'all', n2 })))
  expect(risksWith('all')).toEqual([])
  expect(risksWith('own')).toEqual([expect.stringContaining('--sites (n1 has all, n2 has own)')])
})
