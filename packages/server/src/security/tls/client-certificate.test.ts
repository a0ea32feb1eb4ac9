import { createPrivateKey, X509Certificate } from 'node:crypto'
import type { DetailedPeerCertificate, PeerCertificate } from 'node:tls'
import { createAuthority } from '@rollcall/runtime/testing'
import { expect, test } from 'vitest'
import { clientNamesOf, endOfChain, isIssuedBy } from './client-certificate.ts'
import { issueWith } from './own-authority.ts'

const root = await createAuthority('Root', { notAfter: new Date('2040-01-01') })
const stranger = await createAuthority('Root', { notAfter: new Date('2025-01-01') })
const issuing = await root.intermediate('Issuing')
const client = await issuing.client('pay', { notAfter: new Date('2050-01-01') })
const [leaf = '', middle = ''] = client.cert.split(/(?=-----BEGIN)/)

/** Links certificates as `getPeerCertificate(true)` does, where a root is its own issuer. */
function chain(...pems: string[]): DetailedPeerCertificate {
  const links = pems.map((pem) => new X509Certificate(pem).toLegacyObject())
  for (const [at, link] of links.entries()) {
    const isRoot = link.issuer.CN === link.subject.CN
    Object.assign(link, { issuerCertificate: links[at + 1] ?? (isRoot ? link : undefined) })
  }
  return links[0] as DetailedPeerCertificate
}

test.each([
  [{}, []],
  [{ subject: { CN: ['a', 'b'] } }, ['a', 'b']],
  [
    { subject: { CN: 'pay' }, subjectaltname: 'DNS:pay.test, URI:spiffe://bank/pay' },
    ['pay.test', 'spiffe://bank/pay', 'pay'],
  ],
  [{ subjectaltname: 'IP Address:10.0.0.5, email:DNS:pay.test' }, []],
  [{ subjectaltname: String.raw`URI:"a\u002c DNS:pay.test"` }, ['a, DNS:pay.test']],
])('a certificate with %j has the names %j', (certificate, names) => {
  expect(clientNamesOf(certificate as Partial<PeerCertificate>)).toEqual(names)
})

test.for<[string, string[], now: number, end: number]>([
  ['alone', [leaf], 2030, 2050],
  ['with an authority that expires earlier', [leaf, middle, root.ca], 2030, 2040],
  ['with an authority that has just expired', [leaf, middle, stranger.ca], 2025, 2050],
  ['that has expired itself', [leaf, middle], 2060, 2050],
])('finds the end of a certificate %s', ([, pems, now, end]) => {
  expect(endOfChain(chain(...pems), Date.UTC(now, 0))).toBe(Date.UTC(end, 0))
})

test.for<[string, chain: string[], trusted: string[], boolean]>([
  ['its root', [leaf, middle], [stranger.ca, root.ca], true],
  ['its intermediate authority', [leaf], [middle], true],
  ['its root, if the link between them is missing', [leaf], [root.ca], false],
  ['another root of the same name', [leaf, middle, root.ca], [stranger.ca], false],
  ['a root that its chain names without a signature', [leaf, stranger.ca], [stranger.ca], false],
])('checks a certificate against %s', ([, pems, authorities, isIssued]) => {
  const trusted = authorities.map((pem) => new X509Certificate(pem))
  expect(isIssuedBy(chain(...pems), trusted)).toBe(isIssued)
})

test('a certificate that a client has signed is not issued by the authority of that client', async () => {
  const signer = { certificate: new X509Certificate(leaf), key: createPrivateKey(client.key) }
  const request = { use: 'clientAuth', names: ['ops'], nowMs: 0, forMs: 1_000 } as const
  const { cert } = await issueWith(signer, request)
  expect(isIssuedBy(chain(cert, leaf, middle), [new X509Certificate(root.ca)])).toBe(false)
})
