/**
 * Signs certificates, which Node.js can only read.
 *
 * @module
 */

import { createPublicKey, KeyObject, randomBytes, webcrypto } from 'node:crypto'
import { isIP } from 'node:net'
import type * as X509 from '@peculiar/x509'

const ECDSA = { name: 'ECDSA', namedCurve: 'P-256', hash: 'SHA-256' } as const

export interface CertificateContent {
  readonly subject: string
  readonly publicKey: webcrypto.CryptoKey
  readonly notBefore: Date
  readonly notAfter: Date
  readonly uses: 'authority' | readonly ('serverAuth' | 'clientAuth')[]
  /** IP addresses, host names and URIs. */
  readonly hosts?: readonly string[]
}

export interface Signer {
  readonly subject: string
  readonly keys: webcrypto.CryptoKeyPair
}

export function generateKeys(): Promise<webcrypto.CryptoKeyPair> {
  return webcrypto.subtle.generateKey(ECDSA, true, ['sign', 'verify'])
}

/** Returns a private key with its public key, in the form that `certify` signs with. */
export async function pairOf(key: KeyObject): Promise<webcrypto.CryptoKeyPair> {
  const { subtle } = webcrypto
  const open = createPublicKey(key).export({ type: 'spki', format: 'der' })
  const secret = key.export({ type: 'pkcs8', format: 'der' })
  return {
    publicKey: await subtle.importKey('spki', open, ECDSA, true, ['verify']),
    privateKey: await subtle.importKey('pkcs8', secret, ECDSA, false, ['sign']),
  }
}

/** Returns a private key as PEM. */
export function keyText(key: webcrypto.CryptoKey): string {
  return KeyObject.from(key).export({ type: 'pkcs8', format: 'pem' }).toString()
}

/** Returns a certificate as PEM. */
export async function certify(holder: CertificateContent, issuer: Signer): Promise<string> {
  const { subject, publicKey, notBefore, notAfter } = holder
  // The library needs this polyfill.
  await import('reflect-metadata')
  const x509 = await import('@peculiar/x509')
  const certificate = await x509.X509CertificateGenerator.create(
    {
      // The first byte must not be zero or negative.
      serialNumber: `01${randomBytes(15).toString('hex')}`,
      subject,
      publicKey,
      notBefore,
      notAfter,
      issuer: issuer.subject,
      signingKey: issuer.keys.privateKey,
      signingAlgorithm: ECDSA,
      extensions: [
        ...usesOf(x509, holder),
        await x509.SubjectKeyIdentifierExtension.create(publicKey, false, webcrypto),
        // The CAs of all cluster secrets have the same name, so only this extension identifies the
        // issuer.
        await x509.AuthorityKeyIdentifierExtension.create(issuer.keys.publicKey, false, webcrypto),
      ],
    },
    webcrypto,
  )
  return certificate.toString('pem')
}

function usesOf(x509: typeof X509, { uses, hosts = [] }: CertificateContent): X509.Extension[] {
  if (uses === 'authority') {
    return [
      // The path length is 1 because Go counts the CA of a new cluster secret against it; OpenSSL
      // does not.
      new x509.BasicConstraintsExtension(true, 1, true),
      new x509.KeyUsagesExtension(x509.KeyUsageFlags.keyCertSign, true),
    ]
  }
  return [
    new x509.BasicConstraintsExtension(false, undefined, true),
    new x509.KeyUsagesExtension(x509.KeyUsageFlags.digitalSignature, true),
    new x509.ExtendedKeyUsageExtension(uses.map((use) => x509.ExtendedKeyUsage[use])),
    ...(hosts.length > 0 ? [new x509.SubjectAlternativeNameExtension(hosts.map(nameOf))] : []),
  ]
}

function nameOf(host: string): X509.JsonGeneralName {
  if (host.includes('://')) return { type: 'url', value: host }
  return { type: isIP(host) === 0 ? 'dns' : 'ip', value: host }
}
