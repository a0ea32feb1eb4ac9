/**
 * The settings of TLS between nodes, for both ends, and the reasons why it fails.
 *
 * @module
 */

import type { NodeCertificate } from './certificate.ts'

/**
 * Returns the options with which both ends verify each other. Only the authority matters, not the
 * name: every node has the secret, and can issue a certificate for every name.
 */
export function tlsBetweenNodes({ ca, cert, key }: NodeCertificate) {
  return {
    ca,
    cert,
    key,
    rejectUnauthorized: true,
    minVersion: 'TLSv1.3',
    checkServerIdentity: () => undefined,
  } as const
}

/** A node offers this protocol (ALPN) to get the certificate for nodes. No host name contains it. */
export const NODE_PROTOCOL = 'rollcall-node/1'

/** Returns the options for a connection to the HTTP port of another node. */
export function tlsToNode(certificate: NodeCertificate) {
  return { ...tlsBetweenNodes(certificate), ALPNProtocols: [NODE_PROTOCOL] }
}

const TLS_FAILURES = ['no_tls', 'no_secret', 'other_secret'] as const
/** Why TLS between two nodes fails, apart from lost connections. */
export type TlsFailure = (typeof TLS_FAILURES)[number]

/** The reason and its remedy, from the perspective of the node that dials. */
export const TLS_REASONS: Readonly<Record<TlsFailure, string>> = {
  no_tls:
    'the other node does not support TLS, which this node uses; upgrade the other node to this release first',
  no_secret:
    'the other node has no --cluster-secret and this node has one; start the other node with the same secret',
  other_secret:
    'the two nodes have different values of --cluster-secret; start both with the same secret',
}

/** Node.js reports errors of OpenSSL by their code or only by their text, depending on the moment. */
const FAILURES: Readonly<Record<TlsFailure, RegExp>> = {
  // An older release answers in plain HTTP.
  no_tls: /wrong.version.number|packet.length.too.long/i,
  no_secret: /alert.access.denied/i,
  other_secret:
    /alert.unknown.ca|SELF_SIGNED_CERT_IN_CHAIN|UNABLE_TO_VERIFY_LEAF_SIGNATURE|UNABLE_TO_GET_ISSUER_CERT/i,
}

/** Classifies the error of an outgoing connection. Returns undefined if TLS is not the cause. */
export function tlsFailureOf(error: unknown): TlsFailure | undefined {
  if (!(error instanceof Error)) return undefined
  const text = `${(error as NodeJS.ErrnoException).code ?? ''} ${error.message}`
  return TLS_FAILURES.find((failure) => FAILURES[failure].test(text))
}

/** Returns the reason of such an error, with its remedy. */
export function tlsReasonOf(error: unknown): string | undefined {
  const failure = tlsFailureOf(error)
  return failure && TLS_REASONS[failure]
}
