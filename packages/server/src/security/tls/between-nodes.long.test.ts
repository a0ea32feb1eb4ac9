import { X509Certificate } from 'node:crypto'
import { expect, test } from 'vitest'
import {
  isLongSecret,
  issueCertificate,
  tlsBetweenNodes,
  tlsToNode,
  tlsFailureOf,
  tlsReasonOf,
} from './between-nodes.ts'

const SECRET = 'a secret that only the tests use'

test('every node issues certificates of the same authority, for all its hosts', async () => {
  const one = await issueCertificate(SECRET, ['10.0.0.1', '::1', 'node01.example'])
  const two = await issueCertificate(SECRET, ['10.0.0.2'])
  const authority = new X509Certificate(two.ca)
  const certificate = new X509Certificate(one.cert)
  expect(certificate.checkIssued(authority)).toBe(true)
  expect(certificate.verify(authority.publicKey)).toBe(true)
  expect(certificate).toMatchObject({
    ca: false,
    subject: 'CN=Rollcall node',
    issuer: 'CN=Rollcall cluster',
    keyUsage: ['1.3.6.1.5.5.7.3.1', '1.3.6.1.5.5.7.3.2'],
    validFrom: 'Jan  1 00:00:00 2020 GMT',
    validTo: 'Jan  1 00:00:00 2120 GMT',
  })
  expect(authority.ca).toBe(true)
  expect(certificate.checkIP('10.0.0.1')).toBe('10.0.0.1')
  expect(certificate.checkIP('::1')).toBe('::1')
  expect(certificate.checkHost('node01.example')).toBe('node01.example')
  expect(certificate.checkIP('10.0.0.2')).toBeUndefined()
  expect(one.key).not.toBe(two.key)
})

test('the authority of a secret is the same in every release', async () => {
  const { ca } = await issueCertificate(SECRET, ['10.0.0.1'])
  const key = new X509Certificate(ca).publicKey.export({ type: 'spki', format: 'der' })
  expect(key.subarray(-64).toString('hex')).toBe(
    'bbb7fbb32bc3bb3496ca0835281b9d3f3da6a55b3956dbffce13f8814e988ea17049b61ceb38855fa840aab0c6083836a19d8968be2eb4e4c79611b322cb44a6',
  )
})

test('another secret has another authority', async () => {
  const { ca } = await issueCertificate(SECRET, ['10.0.0.1'])
  const { cert } = await issueCertificate(`${SECRET}!`, ['10.0.0.1'])
  expect(new X509Certificate(cert).verify(new X509Certificate(ca).publicKey)).toBe(false)
})

test('refuses a short secret, and says how to create one', async () => {
  await expect(issueCertificate('fifteen letters', ['10.0.0.1'])).rejects.toMatchObject({
    code: 'invalid_argument',
    message: expect.stringContaining('rollcall access secret') as string,
  })
})

test('the new authority never signs the old one, which would keep the old secret valid', async () => {
  const keyOf = async (secret: string) =>
    new X509Certificate((await issueCertificate(secret, ['10.0.0.1'])).ca).publicKey
  const [newKey, oldKey] = await Promise.all([keyOf(SECRET), keyOf(`${SECRET}!`)])
  const { ca, cert } = await issueCertificate(SECRET, ['10.0.0.1'], `${SECRET}!`)
  const signedByNew = `${ca}\n${cert}`
    .split(/(?=-----BEGIN)/)
    .map((pem) => new X509Certificate(pem))
    .filter((certificate) => certificate.verify(newKey))
  expect(signedByNew.map(({ publicKey }) => publicKey.equals(oldKey))).toEqual([false, false])
  // The node trusts both authorities, and its chain leads to the old one too.
  const certificatesIn = (pems: string) =>
    pems.split(/\n(?=-----BEGIN)/).map((pem) => new X509Certificate(pem))
  expect(certificatesIn(ca).map(({ publicKey }) => publicKey.equals(oldKey))).toEqual([false, true])
  expect(certificatesIn(cert).map((link) => link.verify(oldKey))).toEqual([false, true])
})

test('a short old secret has no authority', async () => {
  const { ca, cert } = await issueCertificate(SECRET, ['10.0.0.1'], 'fifteen letters')
  expect(`${ca}${cert}`.match(/BEGIN CERTIFICATE/g)).toHaveLength(2)
})

test('a secret is long enough from 16 characters', () => {
  const secrets = [undefined, 'x'.repeat(15), 'x'.repeat(16)]
  expect(secrets.map((secret) => isLongSecret(secret))).toEqual([false, false, true])
})

test('nodes verify the authority of each other with TLS 1.3, whatever their names are', () => {
  const own = { ca: 'a', cert: 'c', key: 'k' }
  const options = { ...own, rejectUnauthorized: true, minVersion: 'TLSv1.3' }
  expect(tlsBetweenNodes(own)).toMatchObject(options)
  expect(tlsBetweenNodes(own).checkServerIdentity()).toBeUndefined()
  expect(tlsToNode(own)).toMatchObject({ ...options, ALPNProtocols: ['rollcall-node/1'] })
})

test.each([
  [{ code: 'ERR_SSL_WRONG_VERSION_NUMBER' }, 'no_tls', 'upgrade the other node'],
  [{ message: 'packet length too long' }, 'no_tls', 'upgrade the other node'],
  [{ message: 'tlsv1 alert access denied' }, 'no_secret', 'has no --cluster-secret'],
  [{ code: 'ERR_SSL_TLSV1_ALERT_UNKNOWN_CA' }, 'other_secret', 'different values'],
  [{ code: 'SELF_SIGNED_CERT_IN_CHAIN' }, 'other_secret', 'different values'],
  [{ code: 'UNABLE_TO_VERIFY_LEAF_SIGNATURE' }, 'other_secret', 'different values'],
])('the error %j of a connection means %s', (fields, failure, reason) => {
  const error = Object.assign(new Error('It has failed.'), fields)
  expect(tlsFailureOf(error)).toBe(failure)
  expect(tlsReasonOf(error)).toContain(reason)
})

test('other errors are not about TLS', () => {
  const errors = [new Error('read ECONNRESET'), undefined]
  expect(errors.map(tlsReasonOf)).toEqual([undefined, undefined])
})
