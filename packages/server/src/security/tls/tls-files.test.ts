import { createPrivateKey, webcrypto, X509Certificate } from 'node:crypto'
import { createAuthority } from '@rollcall/runtime/testing'
import { expect, test } from 'vitest'
import { thrownBy } from '../../testing/thrown.ts'
import { certifiedHostsOf, parseTlsFiles, servingFaultOf, uncoveredHosts } from './tls-files.ts'
import { certify, generateKeys, keyText } from './x509.ts'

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
  [
    '--tls-key k.pem: it is DER or PKCS #12, not PEM; convert it with "openssl pkey',
    ec.cert,
    derKey,
  ],
  ['--tls-cert c.pem: it is DER or PKCS #12, not PEM; convert it with "openssl x509', der, ec.key],
  ['--tls-key k.pem: it contains no private key in PEM format', ec.cert, 'a text with 0\n'],
  ['--tls-key k.pem: it contains no private key in PEM format', ec.cert, '0123456789abcdef'],
  ['--tls-cert c.pem: it contains no certificate', ec.key, ec.cert],
  ['--tls-cert c.pem: it contains no private key; name the key file', ec.cert],
  ['--tls-cert c.pem: its certificate number 2 is damaged', ec.cert.slice(0, -80), ec.key],
  ['--tls-client-ca ca.pem: it contains no certificate', ec.cert, ec.key, ''],
])('refuses %s', (message, ...files) => {
  expect(thrownBy(() => parse(...files))?.message).toContain(`Cannot use ${message}`)
})

test('trusts only the named authorities for clients, also an intermediate one', () => {
  expect(parse(ec.cert, ec.key)).toMatchObject({
    context: { ca: [], minVersion: 'TLSv1.2' },
    authorities: [],
    authoritiesExpireMs: undefined,
  })
  const [anchor = ''] = parse(ec.cert, ec.key, middle).context.ca as string[]
  expect(anchor).toMatch(/^-----BEGIN TRUSTED CERTIFICATE-----\n(.{1,64}\n)+-----END TRUSTED/)
  // The bytes end with the key usage "authentication of clients".
  expect(Buffer.from(anchor.split('-----')[2] ?? '', 'base64').toString('hex')).toMatch(/070302$/)
  expect(parse(ec.cert, ec.key, anchor).authorities).toMatchObject([{ subject: 'CN=Issuing' }])
})

const dated = await issuer.server({ notBefore: new Date('2030-01-01T08:30Z'), notAfter })
const shortLived = await createAuthority('Short', { notAfter: new Date('2030-06-01') })

test.each([
  [
    '2030-01-01T08:29:59Z',
    'cert',
    'it is valid only from 2030-01-01 08:30 UTC; wait, or check the clocks',
  ],
  ['2030-01-01T08:30:00Z', undefined, undefined],
  ['2030-05-31T23:59:59Z', undefined, undefined],
  [
    '2030-06-01',
    'client-ca',
    'its last CA certificate expired at 2030-06-01 00:00 UTC; add a valid one',
  ],
  ['2031-01-01', 'cert', 'it expired at 2031-01-01 00:00 UTC; renew it'],
])('at %s, the file with a fault is %s', (now, name, problem) => {
  const fault = servingFaultOf(parse(dated.cert, dated.key, shortLived.ca), Date.parse(now))
  expect(fault).toEqual(name && { option: `--tls-${name}`, problem })
})

test.each([
  [undefined, true],
  [['1.3.6.1.5.5.7.3.2', '1.3.6.1.5.5.7.3.1'], true],
  [['2.5.29.37.0'], true],
  [['1.3.6.1.5.5.7.3.2'], false],
])('a certificate with the uses %j can serve clients: %s', (keyUsage, canServe) => {
  const files = { ...parse(ec.cert, ec.key), certificate: { keyUsage } as X509Certificate }
  const problem = 'it is not for servers; use one with the key usage serverAuth'
  const fault = canServe ? undefined : { option: '--tls-cert', problem }
  expect(servingFaultOf(files, Date.UTC(2030, 0))).toEqual(fault)
})

test('lists the hosts of a certificate, and finds those that it does not cover', async () => {
  const names = ['n1.test', '*.lb.example.test', '10.0.0.1', 'fd00::a']
  const all = [...names, 'spiffe://a/DNS:b']
  const certificate = new X509Certificate((await root.server({ name: 'cn.test', names: all })).cert)
  expect(certifiedHostsOf(certificate)).toEqual(names)
  const others = ['n2.test', 'a.b.lb.example.test', '10.0.0.2']
  const hosts = [...names, 'N1.test', 'a.lb.example.test', ...others]
  expect(uncoveredHosts(certificate, hosts)).toEqual(others)
})

test('a common name covers no host', async () => {
  const certificate = new X509Certificate((await root.server({ name: 'a.test', names: [] })).cert)
  expect([certifiedHostsOf(certificate), uncoveredHosts(certificate, ['a.test'])]).toEqual([
    [],
    ['a.test'],
  ])
})

const WEAK = {
  name: 'RSASSA-PKCS1-v1_5',
  modulusLength: 512,
  publicExponent: new Uint8Array([1, 0, 1]),
  hash: 'SHA-256',
}

test('refuses a pair that TLS does not accept, with the path in the details', async () => {
  const { publicKey, privateKey } = await webcrypto.subtle.generateKey(WEAK, true, ['sign'])
  const signer = { subject: 'CN=Signer', keys: await generateKeys() }
  const dates = { notBefore: new Date(0), notAfter }
  const cert = await certify(
    { subject: 'CN=Weak', publicKey, uses: ['serverAuth'], ...dates },
    signer,
  )
  expect(thrownBy(() => parse(cert, keyText(privateKey)))).toEqual({
    code: 'invalid_argument',
    message:
      'Cannot use --tls-cert c.pem: TLS does not accept it (ee key too small); replace the file.',
    details: { path: 'c.pem' },
  })
})
