/**
 * The CA that `rollcall init` creates. It issues the certificates that nodes present to clients,
 * and the clients' own certificates.
 *
 * @module
 */

import { randomBytes, type KeyObject, type X509Certificate } from 'node:crypto'
import { certify, generateKeys, keyText, pairOf, type CertificateContent } from './x509.ts'

/** A certificate and its private key, as PEM. */
export interface CertificateAndKey {
  readonly cert: string
  readonly key: string
}

export interface Authority {
  readonly certificate: X509Certificate
  readonly key: KeyObject
}

export interface Lifespan {
  readonly nowMs: number
  readonly forMs: number
}

export interface CertificateRequest extends Lifespan {
  readonly use: 'serverAuth' | 'clientAuth'
  /** Host names, IP addresses and URIs. */
  readonly names: readonly string[]
}

/**
 * Certificates are backdated by this much, so that a machine whose clock is behind accepts them at
 * once.
 */
const BACKDATED_MS = 86_400_000

export async function createAuthority({ nowMs, forMs }: Lifespan): Promise<CertificateAndKey> {
  // The name is unique because clients trust two CAs during a rotation, and some clients try only
  // the first CA with a given name.
  const subject = `CN=Rollcall authority ${randomBytes(4).toString('hex')}`
  const keys = await generateKeys()
  const holder = { subject, publicKey: keys.publicKey, ...datesOf(nowMs, nowMs + forMs) }
  const cert = await certify({ ...holder, uses: 'authority' }, { subject, keys })
  return { cert: `${cert}\n`, key: keyText(keys.privateKey) }
}

/** Issues a certificate with a new key. It expires no later than the CA. */
export async function issueWith(
  authority: Authority,
  { use, names, nowMs, forMs }: CertificateRequest,
): Promise<CertificateAndKey> {
  const { publicKey, privateKey } = await generateKeys()
  const endMs = Math.min(nowMs + forMs, Date.parse(authority.certificate.validTo))
  // The common name is fixed, since the access file also matches common names, and this name must
  // not select another principal.
  const subject = `CN=Rollcall ${use === 'serverAuth' ? 'node' : 'client'}`
  const holder = { subject, publicKey, ...datesOf(nowMs, endMs) }
  const issuer = { subject: authority.certificate.subject, keys: await pairOf(authority.key) }
  const cert = await certify({ ...holder, uses: [use], hosts: names }, issuer)
  return { cert: `${cert}\n`, key: keyText(privateKey) }
}

function datesOf(nowMs: number, endMs: number): Pick<CertificateContent, 'notBefore' | 'notAfter'> {
  return { notBefore: new Date(nowMs - BACKDATED_MS), notAfter: new Date(endMs) }
}
