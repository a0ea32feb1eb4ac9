import { writeFileSync } from 'node:fs'
import { API_BASE } from '@rollcall/protocol'
import { systemClock } from '@rollcall/runtime'
import { expect, test } from 'vitest'
import { startNode as startPeer } from '../http/peers/testing/set-up.ts'
import { authority, pair, SECRET, startNode } from './testing/tls-node.ts'

test('follows its files, and reports an unusable one and an expiry', async () => {
  const node = await startNode({})
  const expiry = 'rollcall_tls_certificate_expiry_timestamp_seconds{file="tls-cert"}'
  expect(await node.read('/metrics')).toContain(`${expiry} ${Date.UTC(2120, 0) / 1_000}\n`)
  const browser = { host: 'registry.example.org', 'sec-fetch-site': 'same-origin' }
  expect(await node.read(`${API_BASE}/services`, browser)).not.toContain('forbidden')
  const inSeconds = Math.round(systemClock.wallMs() / 1_000) + 86_400
  const next = await authority.server({ notAfter: new Date(inSeconds * 1_000) })
  writeFileSync(node.pem, next.cert + pair.key)
  await node.untilHas('/metrics', 'rollcall_file_problems{file="tls"} 1')
  expect(await node.read(`${API_BASE}/doctor`)).toMatch(/does not belong.*last good files/)
  writeFileSync(node.pem, next.cert + next.key)
  await node.untilHas('/metrics', 'rollcall_file_problems{file="tls"} 0')
  expect(await node.read('/metrics')).toContain(`${expiry} ${inSeconds}\n`)
  expect(await node.read(`${API_BASE}/doctor`)).toMatch(/--tls-cert.* expires on .*; replace it\./)
})

test('links with a node without TLS in plain text, and says so', async () => {
  await using first = await startPeer({ node: 'first', zone: 'far', secret: SECRET, version: 2 })
  const node = await startNode({ clusterSecret: SECRET, peers: first.address }, false)
  expect(first.events.accepted).toMatchObject([{ node: 'n1' }])
  expect(node.lines.join()).toContain('the channel to a peer is not encrypted')
})

test.each([true, false])('refuses --tls-cert beside an older node (plain: %s)', async (plain) => {
  await using older = await startPeer({ node: 'older', zone: 'far', secret: SECRET, version: 4 })
  const flags = { clusterSecret: SECRET, peers: older.address, tlsAllowPlain: plain }
  await expect(startNode(flags)).rejects.toThrow(`${older.address} runs a release before 0.3.0`)
  expect(older.events.accepted.length > 0).toBe(plain)
})

test.each([
  ['--tls-key but without --tls-cert', { tlsKey: 'key.pem' }, false],
  ['--tls-client-ca but without --tls-cert', { tlsClientCa: 'ca.pem' }, false],
  ['--tls-cert and --peers but without --cluster-secret', { peers: '127.0.0.1:1' }, true],
  ['fewer than 16 characters', { peers: '127.0.0.1:1', clusterSecret: 'short' }, true],
  ['Cannot read the TLS file missing.pem (ENOENT)', { tlsKey: 'missing.pem' }, true],
])('does not start: %s', async (message, flags, hasTls) => {
  await expect(startNode(flags, hasTls)).rejects.toThrow(message)
})

test('nodes with only --peers link over TLS, and show each address with its scheme', async () => {
  const clusterSecret = SECRET
  const n1 = await startNode({ clusterSecret })
  const peers = n1.address
  const [n2, far] = await Promise.all([
    startNode({ id: 'n2', clusterSecret, peers }, false),
    startNode({ id: 'far', zone: 'far', clusterSecret, peers, tlsAllowPlain: true }),
  ])
  await n1.untilHas(`${API_BASE}/cluster/members`, `"http://${n2.address}"`)
  await n1.untilHas(`${API_BASE}/cluster/members`, `"https://${n1.address}"`)
  await n1.untilHas(`${API_BASE}/cluster`, `"https://${far.address}"`)
  const both = `["https://${far.address}","http://${far.address}"]`
  await far.untilHas(`${API_BASE}/services/infra.discovery`, both)
  expect((await far.read('/discovery/nodes')).split(far.address)).toHaveLength(2)
  expect([...n1.lines, ...n2.lines, ...far.lines].join()).not.toMatch(/not encrypted|refused/)
})
