/**
 * A certificate authority for tests, which issues the certificates of servers and clients.
 *
 * @module
 */

import { randomBytes, webcrypto } from 'node:crypto'
import { isIP } from 'node:net'
import type * as X509 from '@peculiar/x509'

/** As PEM, in the form of the options of `node:tls`. */
export interface TestCertificate {
  /** The certificate, followed by those of the intermediate authorities. */
  readonly cert: string
  readonly key: string
}

export interface CertificateOptions {
  /** The common name. */
  readonly name?: string
  /** Alternative names: IP addresses, host names and URIs. */
  readonly names?: readonly string[]
  /** Default: an EC key, which is much faster to create. */
  readonly isRsa?: boolean
  readonly notBefore?: Date
  readonly notAfter?: Date
}

export interface TestAuthority {
  /** The certificate of the root authority, as PEM. */
  readonly ca: string
  /** By default for `localhost`, `127.0.0.1` and `::1`. */
  server(options?: CertificateOptions): Promise<TestCertificate>
  client(name: string, options?: CertificateOptions): Promise<TestCertificate>
  intermediate(name: string): Promise<TestAuthority>
}

interface Holder extends TestCertificate {
  readonly subject: string
  readonly keys: webcrypto.CryptoKeyPair
}

type Usage = 'authority' | 'serverAuth' | 'clientAuth'

const EC = { name: 'ECDSA', namedCurve: 'P-256', hash: 'SHA-256' } as const
const RSA = {
  name: 'RSASSA-PKCS1-v1_5',
  modulusLength: 2_048,
  publicExponent: new Uint8Array([1, 0, 1]),
  hash: 'SHA-256',
} as const
const LOOPBACK = ['localhost', '127.0.0.1', '::1']

/** Creates a root authority with the common name `name`. */
export async function createAuthority(
  name: string = 'Test authority',
  options: CertificateOptions = {},
): Promise<TestAuthority> {
  const root = await issue('authority', { ...options, name })
  return authorityOf(root.cert, { ...root, cert: '' })
}

function authorityOf(ca: string, issuer: Holder): TestAuthority {
  const leaf = async (usage: Usage, options: CertificateOptions) => {
    const { cert, key } = await issue(usage, options, issuer)
    return { cert, key }
  }
  return {
    ca,
    server: (options) => leaf('serverAuth', { names: LOOPBACK, ...options }),
    client: (name, options) => leaf('clientAuth', { ...options, name }),
    intermediate: async (name) => authorityOf(ca, await issue('authority', { name }, issuer)),
  }
}

/** Without an issuer, the certificate signs itself. */
async function issue(usage: Usage, options: CertificateOptions, issuer?: Holder): Promise<Holder> {
  await import('reflect-metadata')
  const x509 = await import('@peculiar/x509')
  const { name = 'Test server', names = [], isRsa = false } = options
  const { notBefore = new Date('2020-01-01'), notAfter = new Date('2120-01-01') } = options
  const keys = await webcrypto.subtle.generateKey(isRsa ? RSA : EC, true, ['sign', 'verify'])
  const subject = `CN=${name}`
  const signer = issuer ?? { subject, keys, cert: '' }
  const extensions = [
    new x509.BasicConstraintsExtension(usage === 'authority', undefined, true),
    usage === 'authority'
      ? new x509.KeyUsagesExtension(x509.KeyUsageFlags.keyCertSign, true)
      : new x509.ExtendedKeyUsageExtension([x509.ExtendedKeyUsage[usage]]),
    ...(names.length > 0 ? [new x509.SubjectAlternativeNameExtension(names.map(typed))] : []),
    await x509.SubjectKeyIdentifierExtension.create(keys.publicKey, false, webcrypto),
    await x509.AuthorityKeyIdentifierExtension.create(signer.keys.publicKey, false, webcrypto),
  ]
  const certificate = await x509.X509CertificateGenerator.create(
    {
      serialNumber: `01${randomBytes(15).toString('hex')}`,
      subject,
      issuer: signer.subject,
      notBefore,
      notAfter,
      publicKey: keys.publicKey,
      signingKey: signer.keys.privateKey,
      signingAlgorithm: signer.keys.privateKey.algorithm.name === RSA.name ? RSA : EC,
      extensions,
    },
    webcrypto,
  )
  const pkcs8 = await webcrypto.subtle.exportKey('pkcs8', keys.privateKey)
  const key = `${x509.PemConverter.encode(pkcs8, 'PRIVATE KEY')}\n`
  return { subject, keys, cert: `${certificate.toString('pem')}\n${signer.cert}`, key }
}

function typed(value: string): X509.JsonGeneralName {
  if (isIP(value) !== 0) return { type: 'ip', value }
  return { type: value.includes(':') ? 'url' : 'dns', value }
}
