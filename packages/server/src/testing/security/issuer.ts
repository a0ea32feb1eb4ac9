/**
 * An issuer on loopback, with discovery and keys that a test can change.
 *
 * @module
 */

import { once } from 'node:events'
import { createServer } from 'node:http'
import type { AddressInfo } from 'node:net'
import { exportJWK, generateKeyPair, SignJWT, type CryptoKey, type JWK } from 'jose'

export interface TestKey {
  readonly privateKey: CryptoKey
  readonly jwk: JWK
}

/** Later than the time of every clock in a test. */
const FAR_S = Date.UTC(2100, 0) / 1_000

export async function newKey(kid: string | undefined, alg = 'ES256'): Promise<TestKey> {
  const { privateKey, publicKey } = await generateKeyPair(alg)
  return { privateKey, jwk: { ...(await exportJWK(publicKey)), alg, ...(kid && { kid }) } }
}

export class TestIssuer implements AsyncDisposable {
  url = ''
  /** The published keys. The first one signs. */
  keys: TestKey[] = []
  state: 'up' | 'failing' | 'hanging' = 'up'
  /** Replaces fields of the discovery document. */
  metadata: Readonly<Record<string, unknown>> = {}
  /** The path of each request. */
  readonly requests: string[] = []
  readonly #server = createServer(({ url = '' }, response) => {
    this.requests.push(url)
    if (this.state === 'hanging') return
    const metadata = { issuer: this.url, jwks_uri: `${this.url}/keys`, ...this.metadata }
    response.statusCode = this.state === 'up' ? 200 : 503
    response.end(url === '/keys' ? this.jwks : JSON.stringify(metadata))
  })

  static async start(alg?: string): Promise<TestIssuer> {
    const issuer = new TestIssuer()
    issuer.keys = [await newKey('first', alg)]
    await once(issuer.#server.listen(0, '127.0.0.1'), 'listening')
    issuer.url = `http://127.0.0.1:${(issuer.#server.address() as AddressInfo).port}`
    return issuer
  }

  get jwks(): string {
    return JSON.stringify({ keys: this.keys.map(({ jwk }) => jwk) })
  }

  /** By default, the token is for the audience `rollcall` and does not expire. */
  async sign(
    claims: Readonly<Record<string, unknown>>,
    key = this.keys[0],
    typ?: string,
  ): Promise<string> {
    if (!key) throw new Error('The issuer has no key.')
    const { alg = '', kid } = key.jwk
    return await new SignJWT({ iss: this.url, aud: 'rollcall', exp: FAR_S, ...claims })
      .setProtectedHeader({ alg, ...(kid && { kid }), ...(typ && { typ }) })
      .sign(key.privateKey)
  }

  async [Symbol.asyncDispose](): Promise<void> {
    this.#server.close().closeAllConnections()
    await once(this.#server, 'close')
  }
}
