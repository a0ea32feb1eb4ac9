/**
 * What the certificate of a client says.
 *
 * @module
 */

import { X509Certificate } from 'node:crypto'
import type { DetailedPeerCertificate, PeerCertificate } from 'node:tls'

const CHAIN_MAX_LENGTH = 10

/** Returns the DNS and URI names of a certificate, then its common names. */
export function clientNamesOf({
  subjectaltname = '',
  subject,
}: Partial<PeerCertificate>): string[] {
  // Node.js writes a name with special characters as JSON, and escapes its commas.
  const alternatives = subjectaltname.split(', ').flatMap((entry) => {
    const [, name] = /^(?:DNS|URI):(.+)$/.exec(entry) ?? []
    return name?.startsWith('"') === true ? (JSON.parse(name) as string) : (name ?? [])
  })
  return alternatives.concat(subject?.CN ?? [])
}

/** Returns when a verified certificate, or one of its authorities, expires. */
export function endOfChain(leaf: DetailedPeerCertificate, nowMs: number): number {
  let endMs = Date.parse(leaf.valid_to)
  let link: Partial<DetailedPeerCertificate> | undefined = leaf.issuerCertificate
  for (let length = 1; link?.valid_to !== undefined && length < CHAIN_MAX_LENGTH; length += 1) {
    const ownMs = Date.parse(link.valid_to)
    // A client may also send an expired authority, which the verification has not used.
    if (ownMs > nowMs) endMs = Math.min(endMs, ownMs)
    link = link.issuerCertificate
  }
  return endMs
}

/** Whether signatures lead from a certificate through its chain to one of the authorities. */
export function isIssuedBy(
  leaf: DetailedPeerCertificate,
  authorities: readonly X509Certificate[],
): boolean {
  const chain: X509Certificate[] = []
  let link: Partial<DetailedPeerCertificate> | undefined = leaf
  // A root is its own issuer.
  for (; link?.raw && chain.length < CHAIN_MAX_LENGTH; link = link.issuerCertificate) {
    const certificate = new X509Certificate(link.raw)
    const below = chain.at(-1)
    if (below && !(certificate.ca && below.verify(certificate.publicKey))) return false
    if (authorities.some(({ publicKey }) => certificate.verify(publicKey))) return true
    chain.push(certificate)
  }
  return false
}
