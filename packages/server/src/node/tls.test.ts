import { once } from 'node:events'
import { mkdtempSync, rmSync, writeFileSync } from 'node:fs'
import type { IncomingMessage } from 'node:http'
import { get } from 'node:https'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { text } from 'node:stream/consumers'
import { API_BASE } from '@rollcall/protocol'
import { systemClock, systemRandom } from '@rollcall/runtime'
import { inLongRun, createAuthority, until } from '@rollcall/runtime/testing'
import { expect, onTestFinished, test } from 'vitest'
import { loadConfig, type Flags } from '../config/index.ts'
import { startNode as startPeer } from '../http/peers/testing/set-up.ts'
import { recordingLog } from '../testing/index.ts'
import { RegistryNode } from './node.ts'

const SECRET = 'the-secret-of-this-cluster'
const authority = await createAuthority()
const pair = await authority.server({ names: ['127.0.0.1', '*.example.org'] })

/** Runs a node in this process. With `hasTls`, its certificate and key are in the file `pem`. */
async function startNode(flags: Flags, hasTls: boolean = true) {
  const data = mkdtempSync(join(tmpdir(), 'rollcall-tls-'))
  const pem = join(data, 'node.pem')
  writeFileSync(pem, pair.cert + pair.key)
  const stopping = new AbortController()
  let ended: Promise<void> | undefined
  onTestFinished(async () => {
    stopping.abort()
    await ended
    rmSync(data, { recursive: true, force: true })
  })
  const { config } = loadConfig({
    flags: {
      data,
      http: '127.0.0.1:0',
      engine: 'memory',
      ...(hasTls && { tlsCert: pem }),
      ...flags,
    },
    env: {},
    readFile: () => '',
    hostname: 'n1',
  })
  const { log, lines } = recordingLog()
  const url = await new Promise<string>((resolve, reject) => {
    const options = { config, clock: systemClock, random: systemRandom, log, onReady: resolve }
    ended = new RegistryNode(options).run(stopping.signal).catch(reject)
  })
  const read = async (path: string, headers: Record<string, string> = {}) => {
    const asked = get(url + path, { ca: authority.ca, agent: false, headers })
    return await text(((await once(asked, 'response')) as [IncomingMessage])[0])
  }
  const untilHas = (path: string, part: string) =>
    until(`${path} has ${part}`, async () => (await read(path)).includes(part) || undefined)
  return { url, address: new URL(url).host, pem, lines, read, untilHas }
}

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

inLongRun(test)(
  'nodes with only --peers link over TLS, and show each address with its scheme',
  async () => {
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
  },
)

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
