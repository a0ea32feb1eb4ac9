/**
 * Reads the names, the expiry and the issuers of a client certificate.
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

/** Returns when a verified certificate, or any CA in its chain, expires first. */
export function endOfChain(leaf: DetailedPeerCertificate, nowMs: number): number {
  const endsMs = chainOf(leaf).map((link) => Date.parse(link.valid_to))
  // A client may also send an expired CA certificate, which the verification did not use.
  return Math.min(Date.parse(leaf.valid_to), ...endsMs.filter((endMs) => endMs > nowMs))
}

/** Whether a certificate's chain of signatures leads to one of these CAs. */
export function isIssuedBy(
  leaf: DetailedPeerCertificate,
  authorities: readonly X509Certificate[],
): boolean {
  let below: X509Certificate | undefined
  for (const { raw } of chainOf(leaf)) {
    const certificate = new X509Certificate(raw)
    if (below && !(certificate.ca && below.verify(certificate.publicKey))) return false
    if (authorities.some(({ publicKey }) => certificate.verify(publicKey))) return true
    below = certificate
  }
  return false
}

/**
 * Returns a certificate and its issuers. A root is its own issuer, so only the length limit ends a
 * chain that reaches a root.
 */
function chainOf(leaf: DetailedPeerCertificate): DetailedPeerCertificate[] {
  const chain: DetailedPeerCertificate[] = []
  let link = leaf as DetailedPeerCertificate | undefined
  for (; link?.raw && chain.length < CHAIN_MAX_LENGTH; link = link.issuerCertificate)
    chain.push(link)
  return chain
}
