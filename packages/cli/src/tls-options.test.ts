import { once } from 'node:events'
import { createServer } from 'node:https'
import type { AddressInfo } from 'node:net'
import type { TLSSocket } from 'node:tls'
import { createAuthority, until } from '@rollcall/runtime/testing'
import { afterAll, expect, test } from 'vitest'
import { begin, run } from './testing/run.ts'

const authority = await createAuthority()
const { ca } = authority
const { cert, key } = await authority.client('pay')
const names: unknown[] = []
const settings = { ...(await authority.server()), ca, requestCert: true }
const server = createServer(settings, ({ socket }, response) => {
  names.push((socket as TLSSocket).getPeerCertificate().subject.CN)
  response.writeHead(503).end()
}).listen(0, '127.0.0.1')
await once(server, 'listening')
afterAll(() => server.close().closeAllConnections())
const ROLLCALL_SERVER = `https://127.0.0.1:${(server.address() as AddressInfo).port}`

test.each(['whoami', 'agent'])('%s shows the certificate of options or variables', async (name) => {
  const variables = { ROLLCALL_CA: ca, ROLLCALL_CLIENT_CERT: cert, ROLLCALL_CLIENT_KEY: key }
  for (const [words, env] of [
    [[name], variables],
    [[`--ca=${ca}`, name, `--client-cert=${cert}`, `--client-key=${key}`], { ROLLCALL_CA: 'no' }],
  ] as const) {
    names.length = 0
    const { stop, code } = begin(words, { env: { ROLLCALL_SERVER, ...env } })
    expect(await until('a request', () => names[0])).toBe('pay')
    stop()
    await code
  }
})

test('an agent that waits for a registry says that it does not know the authority', async () => {
  const { stop, code, err } = begin(['agent'], { env: { ROLLCALL_SERVER } })
  expect(await until('a warning', () => err[0])).toContain('unknown CA')
  stop()
  await code
})

test('an unusable file is a wrong usage, which names its variable', async () => {
  expect(await run(['whoami'], { env: { ROLLCALL_CLIENT_CERT: '/none.pem' } })).toMatchObject({
    code: 2,
    err: [expect.stringMatching(/^ROLLCALL_CLIENT_CERT: .*none.pem cannot be read/)],
  })
})
