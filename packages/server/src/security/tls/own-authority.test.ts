import { createPrivateKey, X509Certificate } from 'node:crypto'
import { expect, test } from 'vitest'
import { createAuthority, issueWith, type CertificateRequest } from './own-authority.ts'

const DAY_MS = 86_400_000
const nowMs = Date.UTC(2030, 0)
const created = await createAuthority({ nowMs, forMs: 100 * DAY_MS })
const authority = {
  certificate: new X509Certificate(created.cert),
  key: createPrivateKey(created.key),
}

async function issue(given: Partial<CertificateRequest>) {
  const request = { use: 'serverAuth', names: [], nowMs, forMs: DAY_MS, ...given } as const
  const { cert, key } = await issueWith(authority, request)
  return { cert, certificate: new X509Certificate(cert), key: createPrivateKey(key) }
}

/** The first and the last day, counted from today. */
function daysOf({ validFrom, validTo }: X509Certificate): number[] {
  return [validFrom, validTo].map((date) => (Date.parse(date) - nowMs) / DAY_MS)
}

/** The DER of an extension that every client must understand. */
const critical = (id: string, value: string) => Buffer.from(`0603551d${id}0101ff${value}`, 'hex')
const [BASIC_CONSTRAINTS, KEY_USAGE] = ['13', '0f']

test('an authority signs itself, has a name of its own, and is valid from yesterday', async () => {
  const { certificate, key } = authority
  expect([certificate.ca, certificate.checkPrivateKey(key)]).toEqual([true, true])
  expect(certificate.verify(certificate.publicKey)).toBe(true)
  expect(daysOf(certificate)).toEqual([-1, 100])
  expect(certificate.subject).toMatch(/^CN=Rollcall authority [\da-f]{8}$/)
  expect(certificate.serialNumber).toMatch(/^01[\dA-F]{30}$/)
  const next = new X509Certificate((await createAuthority({ nowMs, forMs: DAY_MS })).cert)
  expect(next.subject).not.toBe(certificate.subject)
})

test.each([
  ['serverAuth', 'CN=Rollcall node', '1.3.6.1.5.5.7.3.1'],
  ['clientAuth', 'CN=Rollcall client', '1.3.6.1.5.5.7.3.2'],
] as const)('issues a certificate only for %s, with a new key', async (use, subject, id) => {
  const { certificate, key } = await issue({ use, names: ['n1.test', '10.0.0.1', 'spiffe://a/b'] })
  expect(certificate).toMatchObject({
    subject,
    ca: false,
    keyUsage: [id],
    subjectAltName: 'DNS:n1.test, IP Address:10.0.0.1, URI:spiffe://a/b',
  })
  expect(certificate.checkIssued(authority.certificate)).toBe(true)
  expect(certificate.verify(authority.certificate.publicKey)).toBe(true)
  expect([key, authority.key].map((one) => certificate.checkPrivateKey(one))).toEqual([true, false])
})

test('an authority may only sign certificates, and a certificate may only sign handshakes', async () => {
  const { certificate } = await issue({})
  const [ofAuthority, own] = [authority.certificate.raw, certificate.raw]
  expect(ofAuthority.includes(critical(BASIC_CONSTRAINTS, '040830060101ff020101'))).toBe(true)
  expect(ofAuthority.includes(critical(KEY_USAGE, '040403020204'))).toBe(true)
  expect(own.includes(critical(BASIC_CONSTRAINTS, '04023000'))).toBe(true)
  expect(own.includes(critical(KEY_USAGE, '040403020780'))).toBe(true)
  expect(certificate.subjectAltName).toBeUndefined()
})

test.each([
  [10, 10],
  [200, 100],
])('a certificate for %d days lasts %d, since it ends with its authority', async (days, last) => {
  expect(daysOf((await issue({ forMs: days * DAY_MS })).certificate)).toEqual([-1, last])
})

test('certificates end with a line break, so that files can be joined', async () => {
  for (const { cert } of [created, await issue({})]) expect(cert).toMatch(/-----\n$/)
})
