import { writeFile } from 'node:fs/promises'
import { join } from 'node:path'
import { createAuthority, FakeClock, temporaryFolder } from '@rollcall/runtime/testing'
import { expect, test } from 'vitest'
import { recordingLog } from '../testing/observers/recording-log.ts'
import type { NodeAddresses } from './advertised-host.ts'
import { tlsNotes, tlsRisks } from './checks/certificates.ts'
import { openTlsFiles } from './tls-files.ts'

const NOW_MS = Date.UTC(2030, 0)
const ca = await createAuthority()
const GUIDE = ['node1', 'node2', 'node3', 'localhost', '127.0.0.1']
const JOIN = ['node1:7070', 'node2:7070', 'node3:7070', 'node4:7070']
const NODE4 = { id: 'node4', advertise: 'node4:7070', join: JOIN }
const CHART = ['rollcall.ns.svc', '*.nodes.ns.svc']
const POD = { id: 'r-0', join: ['r-0.nodes.ns.svc:7070', 'r-1.nodes.ns.svc:7070'] }

type Case = readonly [string, string[], NodeAddresses]

async function findingsOf([, names, node]: Case) {
  await using folder = await temporaryFolder()
  const config = { ...node, tlsCert: join(folder.path, 'tls.pem') }
  const { cert, key } = await ca.server({ names })
  await writeFile(config.tlsCert, cert + key)
  const { log, lines } = recordingLog()
  const files =
    (await openTlsFiles(config, { clock: new FakeClock(NOW_MS), log })) ?? expect.unreachable()
  return { risks: tlsRisks(config, files, NOW_MS), notes: tlsNotes(config, files), lines }
}

test.for<Case>([
  ['a fourth node', GUIDE, NODE4],
  ['a node with only --peers', GUIDE, { ...NODE4, join: [], peers: JOIN }],
  [
    'a node among IP addresses',
    ['192.0.2.1'],
    { id: 'n4', http: { host: '192.0.2.4', port: 1 }, join: ['192.0.2.1:1'] },
  ],
])('a certificate for the other nodes is a risk for %s', async (row) => {
  expect(await findingsOf(row)).toMatchObject({
    risks: [expect.stringMatching(/"rollcall cert renew --add (node4|192\.0\.2\.4)"/)],
    notes: [],
  })
})

test.for<Case>([
  ['clients use a load balancer', ['registry.example.org'], NODE4],
  ['a pod advertises its IP address', CHART, { ...POD, id: 'other', advertise: '192.0.2.7:7070' }],
  ['the node has another name behind a NAT', GUIDE, { ...NODE4, id: 'node2', advertise: 'nat:1' }],
  ['only loopback is covered', ['localhost'], { ...NODE4, join: ['localhost:7070'] }],
  ['only another site is covered', ['far'], { ...NODE4, peers: ['far:7070'] }],
])('a missing host is only a note and a log line if %s', async (row) => {
  const { risks, notes, lines } = await findingsOf(row)
  expect(risks).toEqual([])
  expect(notes).toEqual([expect.stringContaining('matters only to clients that use this address')])
  expect(JSON.stringify(lines)).toContain('lacks the advertised address')
})

test.for<Case>([
  ['the guide and Compose', GUIDE, { ...NODE4, id: 'node2', advertise: 'NODE2:7070' }],
  ['the chart', CHART, { ...POD, advertise: 'r-0.nodes.ns.svc:7070' }],
  ['an IPv6 address', ['2001:db8::1'], { advertise: '[2001:db8::1]:7070' }],
  ['a node on loopback', ['example.org'], { http: { host: '127.0.0.1', port: 1 } }],
  ['a node without an address', ['example.org'], { http: { host: '0.0.0.0', port: 1 } }],
])('finds nothing for %s', async (row) => {
  expect(await findingsOf(row)).toEqual({ risks: [], notes: [], lines: [] })
})
