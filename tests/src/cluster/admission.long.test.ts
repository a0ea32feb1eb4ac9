/**
 * Nodes form a cluster only with matching tokens and cluster secrets. Otherwise both sides log the
 * reason.
 *
 * @module
 */

import { API_BASE, type MemberList } from '@rollcall/protocol'
import { freePort, TcpProxy, temporaryFolder, until } from '@rollcall/runtime/testing'
import { expect, test } from 'vitest'
import { callJson } from '../support/http.ts'
import { runCli } from '../support/run-cli.ts'
import { startServer, type Server } from '../support/spawn-server.ts'

const TOKEN = 'correct-horse-battery'
const SECRETS = { A: 'the-first-secret', B: 'another-secret', token: TOKEN } as const

interface Choice {
  readonly id: string
  readonly hasToken: boolean
  readonly secret?: keyof typeof SECRETS
}

/** Each combination once; all but the last one dial all others. */
const CHOICES: readonly Choice[] = [
  { id: 'token-A', hasToken: true, secret: 'A' },
  { id: 'token-B', hasToken: true, secret: 'B' },
  { id: 'open-A', hasToken: false, secret: 'A' },
  { id: 'open-B', hasToken: false, secret: 'B' },
  // A client that uses its token as the secret.
  { id: 'client', hasToken: false, secret: 'token' },
  { id: 'open', hasToken: false },
  { id: 'token', hasToken: true },
]

interface Place extends Choice {
  readonly http: string
  readonly server: Server
}

test('nodes form clusters by their secrets alone, and both sides log the reason for a refusal', async () => {
  await using started = await startAll()
  const { places } = started
  for (const place of places) {
    const expected = places.filter((other) => mayConnect(place, other)).map(({ id }) => id)
    const isWhole = async () => {
      const alive = await aliveAt(place)
      return alive.length === expected.length || undefined
    }
    await until(`${place.id} hears its cluster`, isWhole)
    expect([place.id, await aliveAt(place)]).toEqual([place.id, expected.toSorted()])
  }
  for (const dialler of places.filter(({ id }) => id !== 'token')) {
    for (const accepter of places.filter((other) => !mayConnect(dialler, other))) {
      const told = () => linesOf(dialler, accepter.http).length > 0 || undefined
      await until(`${dialler.id} logs why ${accepter.id} refuses it`, told)
      const [line, ...more] = linesOf(dialler, accepter.http)
      expect([dialler.id, accepter.id, line]).toEqual([
        dialler.id,
        accepter.id,
        expect.stringContaining(reasonAt(dialler, accepter)),
      ])
      expect(more).toEqual([])
      // The accepter logs each reason once a minute for all nodes of one address.
      const refusal = () =>
        linesOf(accepter, 'refused a peer connection').find((text) =>
          text.includes(reasonAt(accepter, dialler)),
        )
      const what = `${accepter.id} logs why it refuses ${dialler.id}`
      expect(await until(what, refusal)).toContain('"from":"127.0.0.1"')
    }
  }
  const logged = places.flatMap(({ server }) => server.stderr).join('\n')
  for (const secret of [TOKEN, ...Object.values(SECRETS)]) expect(logged).not.toContain(secret)
})

test.each([[[]], [['--insecure']]])(
  'a node with a token, peers and no cluster secret does not start, with the options %j',
  async (options) => {
    await using folder = await temporaryFolder()
    await using peer = await TcpProxy.open()
    const args = ['--http', '127.0.0.1:0', '--data', folder.path, '--peers', peer.address]
    const refused = await runCli(['server', ...args, ...options], { ROLLCALL_TOKEN: TOKEN })
    expect(refused).toMatchObject({ code: 2, stdout: '' })
    expect(refused.stderr).toMatch(/^Refusing to start.*--token.*--peers.*--cluster-secret/m)
  },
)

test.each([SECRETS.A, undefined])(
  'with the cluster secret %s, a node refuses clients that use https, and logs the reason',
  async (secret) => {
    const env = secret === undefined ? {} : { ROLLCALL_CLUSTER_SECRET: secret }
    await using server = await startServer({ env })
    const url = server.url.replace('http:', 'https:')
    const advice = () => server.stderr.find((line) => line.includes('http:// instead of https://'))
    // On a busy machine, the node may take one attempt for a client that gave up waiting.
    const reason = async () => {
      const refused = await runCli(['services'], { ROLLCALL_SERVER: url })
      expect(refused).toMatchObject({ code: 1, stdout: '' })
      return advice()
    }
    expect(await until('the reason', reason)).toContain('refused a peer connection')
    expect(await runCli(['services'], { ROLLCALL_SERVER: server.url })).toMatchObject({ code: 0 })
  },
)

/** Both have the same secret, or neither has a secret or a token. */
function mayConnect(one: Choice, other: Choice): boolean {
  if (one.id === other.id) return true
  const needsSecret = one.hasToken || other.hasToken
  return one.secret === other.secret && (one.secret !== undefined || !needsSecret)
}

/** What one of two nodes logs about the other. */
function reasonAt(self: Choice, other: Choice): string {
  if (self.secret && other.secret) return 'different values of --cluster-secret'
  if (self.secret) return 'the other node has no --cluster-secret'
  if (other.secret) return 'this node has no --cluster-secret'
  return 'neither node has a --cluster-secret'
}

function linesOf({ server }: Place, text: string): readonly string[] {
  return server.stderr.filter((line) => line.includes('"level":"warn"') && line.includes(text))
}

async function aliveAt({ server }: Place): Promise<readonly string[]> {
  const headers = { authorization: `Bearer ${TOKEN}` }
  const url = `${server.url}${API_BASE}/cluster/members`
  const { members } = await callJson<MemberList>(url, { headers })
  return members.filter(({ planes }) => planes.instances.state === 'alive').map(({ id }) => id)
}

async function startAll(): Promise<AsyncDisposable & { readonly places: readonly Place[] }> {
  const https = await Promise.all(CHOICES.map(async () => `127.0.0.1:${await freePort()}`))
  const places: Place[] = []
  const dispose = async () => {
    for (const { server } of places) await server[Symbol.asyncDispose]()
  }
  const starts = CHOICES.map(async (choice, at) => {
    const { id, hasToken, secret } = choice
    const http = https[at] ?? ''
    const peers = hasToken && !secret ? [] : ['--peers', https.join(',')]
    const env = {
      ...(hasToken && { ROLLCALL_TOKEN: TOKEN }),
      ...(secret && { ROLLCALL_CLUSTER_SECRET: SECRETS[secret] }),
    }
    places[at] = {
      ...choice,
      http,
      server: await startServer({ http, args: ['--id', id, ...peers], env }),
    }
  })
  const results = await Promise.allSettled(starts)
  const failed = results.find((result) => result.status === 'rejected')
  if (failed) {
    await dispose()
    throw failed.reason
  }
  return { places, [Symbol.asyncDispose]: dispose }
}
