import { createPrivateKey, X509Certificate } from 'node:crypto'
import { createAuthority } from '@rollcall/runtime/testing'
import { expect, test } from 'vitest'
import { parseTlsFiles } from './tls-files.ts'

const root = await createAuthority()
const issuer = await root.intermediate('Issuing')
const notAfter = new Date('2031-01-01')
const [ec, rsa] = await Promise.all([issuer.server({ notAfter }), root.server({ isRsa: true })])
const [leaf = '', middle = ''] = ec.cert.split(/(?=-----BEGIN)/)

function parse(certText: string, keyText?: string, caText?: string) {
  const cert = { option: '--tls-cert', path: 'c.pem', text: certText }
  const key = keyText === undefined ? cert : { option: '--tls-key', path: 'k.pem', text: keyText }
  const clientCa = { option: '--tls-client-ca', path: 'ca.pem', text: caText ?? '' }
  return parseTlsFiles({ cert, key, ...(caText !== undefined && { clientCa }) })
}

function keyAs(key: string, type: 'pkcs1' | 'pkcs8' | 'sec1', passphrase?: string): string {
  const lock = passphrase === undefined ? {} : { cipher: 'aes-128-cbc', passphrase }
  return createPrivateKey(key)
    .export({ type, format: 'pem', ...lock })
    .toString()
}

const crlf = (text: string) => text.replaceAll('\n', '\r\n')
const PARAMETERS = '-----BEGIN EC PARAMETERS-----\nBggqhkjOPQMBBw==\n-----END EC PARAMETERS-----\n'

test.each([
  ['a chain and its key', ec.cert, ec.key],
  ['the key before the chain', ec.key + ec.cert, undefined],
  ['the key inside the chain', leaf + ec.key + middle, undefined],
  ['a chain in reverse order', middle + leaf, ec.key],
  ['CRLF', crlf(ec.cert), crlf(ec.key)],
  ['the comments of "openssl pkcs12"', `Bag Attributes\n${leaf}subject=x\n${middle}`, ec.key],
  ['the key of "openssl ecparam"', ec.cert, PARAMETERS + keyAs(ec.key, 'sec1')],
  ['files that were joined without a line break', leaf.trim() + middle.trim() + ec.key, undefined],
])('reads %s', (_, cert, key) => {
  const { context, expiresMs } = parse(cert, key)
  expect(context.cert).toBe(ec.cert)
  expect(expiresMs).toBe(notAfter.getTime())
})

test('reads an RSA key in the traditional form', () => {
  expect(parse(rsa.cert, keyAs(rsa.key, 'pkcs1')).context.cert).toBe(rsa.cert)
})

test('client authorities expire with the last one', async () => {
  const early = await createAuthority('Early', { notAfter })
  expect(parse(ec.cert, ec.key, early.ca).authoritiesExpireMs).toBe(notAfter.getTime())
  expect(parse(ec.cert, ec.key, early.ca + root.ca).authoritiesExpireMs).toBe(Date.UTC(2120, 0))
})

const der = new X509Certificate(leaf).raw.toString()
const derKey = createPrivateKey(ec.key).export({ type: 'pkcs8', format: 'der' }).toString()

test.each<[string, ...Parameters<typeof parse>]>([
  ['--tls-key k.pem: its key does not belong to a certificate in c.pem', ec.cert, rsa.key],
  ['--tls-key k.pem: its key is encrypted', ec.cert, keyAs(ec.key, 'pkcs8', 'word')],
  ['--tls-key k.pem: its key is encrypted', rsa.cert, keyAs(rsa.key, 'pkcs1', 'word')],
  ['--tls-key k.pem: its key is damaged', ec.cert, ec.key.slice(0, 100)],
  ['--tls-key k.pem: it is DER', ec.cert, derKey],
  ['--tls-cert c.pem: it is DER', der, ec.key],
  ['--tls-cert c.pem: it contains no certificate', ec.key, ec.cert],
  ['--tls-cert c.pem: it contains no private key; name the file of the key', ec.cert],
  ['--tls-cert c.pem: its certificate number 2 is damaged', ec.cert.slice(0, -80), ec.key],
  ['--tls-client-ca ca.pem: it contains no certificate', ec.cert, ec.key, ''],
])('refuses %s', (message, ...files) => {
  expect(() => parse(...files)).toThrow(`Cannot use ${message}`)
})
