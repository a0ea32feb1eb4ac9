import { once } from 'node:events'
import { createServer } from 'node:https'
import type { AddressInfo } from 'node:net'
import { systemClock } from '@rollcall/runtime'
import { freePort } from '@rollcall/runtime/testing'
import { expect, onTestFinished, test } from 'vitest'
import { createAuthority, issueCertificate, TLS_REASONS } from '../../security/index.ts'
import { isListening, rejectionBy, rejectionIn } from './rejection.ts'
import { requestNode } from './request-node.ts'

async function serve(options: object): Promise<string> {
  const server = createServer(options).listen(0, '127.0.0.1')
  onTestFinished(() => void server.close())
  await once(server, 'listening')
  return `127.0.0.1:${(server.address() as AddressInfo).port}`
}

test('tells a node with another secret from another TLS server and from a closed port', async () => {
  const [certificate, other, unrelated] = await Promise.all([
    issueCertificate('the secret of this node', ['127.0.0.1']),
    issueCertificate('the secret of the other node', ['127.0.0.1']),
    createAuthority({ nowMs: systemClock.wallMs(), forMs: 60_000 }),
  ])
  const rejectionAt = (address: string) =>
    requestNode({ address, certificate }, { method: 'GET', path: '/' }).catch((error: Error) =>
      rejectionBy(address, error.cause),
    )
  const alpn = { ALPNProtocols: ['rollcall-node/1'] }
  const node = await serve({ ...other, ...alpn, requestCert: true })
  const closed = `127.0.0.1:${await freePort()}`

  expect(await rejectionAt(node)).toBe(TLS_REASONS.other_secret)
  expect(await rejectionAt(closed)).toBeUndefined()
  const selfSigned = { code: 'SELF_SIGNED_CERT_IN_CHAIN' }
  const program = await serve({ ...unrelated, ...alpn })
  expect(await rejectionBy(program, Object.assign(new Error('x'), selfSigned))).toBeUndefined()
  expect(await isListening(`https://${program}`)).toBe(true)
  expect(await isListening(`https://${closed}`)).toBe(false)
  expect(await isListening('unix://name:1')).toBe(false)
})

test.each([
  [401, { code: 'unauthenticated', status: 401 }, true],
  [400, { code: 'invalid_argument', status: 400 }, true],
  [503, { code: 'unavailable', status: 503 }, false],
  [401, { message: 'Log in first.' }, false],
  [403, undefined, false],
])('the answer %i %j shows a missing secret: %s', (status, body, isRejection) => {
  expect(rejectionIn({ status, body }) !== undefined).toBe(isRejection)
})
