/**
 * TLS between nodes: their certificates, the settings of both ends, and the reasons why it fails.
 *
 * Each node derives the same CA from the cluster secret, and issues its own certificate. So a
 * certificate from this CA proves knowledge of the secret, and no certificates have to be
 * distributed.
 *
 * A node that also has an old secret trusts both CAs, and its chain contains the new CA signed by
 * the old CA. So two nodes accept each other if they share any secret. The new CA never signs the
 * old CA: chains are public, and such a certificate would keep the old secret valid forever.
 *
 * @module
 */

import { createECDH, createPrivateKey, scrypt, type webcrypto } from 'node:crypto'
import { promisify } from 'node:util'
import { invalidArgument } from '@rollcall/protocol'
import { certify, generateKeys, keyText, pairOf } from './x509.ts'

/** The certificate of a node, as PEM. */
export interface NodeCertificate {
  /** The certificates of the CAs that the node trusts. */
  readonly ca: string
  /** The certificate of the node, followed by the rest of its chain. */
  readonly cert: string
  readonly key: string
}

/**
 * The secret must be long, because the certificates show everyone the CA's public key, against
 * which guesses of the secret can be tested.
 */
const SECRET_MIN_LENGTH = 16

// All releases must derive the same CA, so these values never change.
const SALT = 'rollcall-authority/1'
const COST = { N: 65_536, r: 8, p: 1, maxmem: 128 * 1_024 * 1_024 }
/** 128 bits more than the key, so that the remainder is uniformly distributed. */
const SEED_BYTES = 48
export const AUTHORITY_NAME = 'CN=Rollcall cluster'
/** The order of the curve P-256. */
const ORDER = 0xffffffff_00000000_ffffffff_ffffffff_bce6faad_a7179e84_f3b9cac2_fc632551n

const derive = promisify<string, string, number, typeof COST, Buffer>(scrypt)

/**
 * The validity period is so long that it never matters: the clocks of machines differ, and a new
 * secret invalidates the old certificates.
 */
const VALIDITY = { notBefore: new Date('2020-01-01'), notAfter: new Date('2120-01-01') }

/**
 * Issues a certificate for a node, which is valid for both ends of a connection. `hosts` are the
 * node's IP addresses and names. Takes a few hundred milliseconds. Throws `invalid_argument` for a
 * short secret. Ignores a short `oldSecret`, since no node can have a certificate derived from it.
 */
export async function issueCertificate(
  secret: string,
  hosts: readonly string[],
  oldSecret = '',
): Promise<NodeCertificate> {
  assertLongSecret(secret)
  const authority = await deriveKeys(secret)
  const keys = await generateKeys()
  const trusted = [await certifyAuthority(authority.publicKey, authority)]
  const holder = { subject: 'CN=Rollcall node', publicKey: keys.publicKey, ...VALIDITY }
  const uses = ['serverAuth', 'clientAuth'] as const
  const chain = [
    await certify({ ...holder, uses, hosts }, { subject: AUTHORITY_NAME, keys: authority }),
  ]
  if (isLongSecret(oldSecret)) {
    const old = await deriveKeys(oldSecret)
    trusted.push(await certifyAuthority(old.publicKey, old))
    chain.push(await certifyAuthority(authority.publicKey, old))
  }
  return { ca: trusted.join('\n'), cert: chain.join('\n'), key: keyText(keys.privateKey) }
}

export function isLongSecret(secret: string = ''): boolean {
  return secret.length >= SECRET_MIN_LENGTH
}

/** Throws `invalid_argument` if the secret could be guessed from the certificates of its cluster. */
export function assertLongSecret(secret: string): void {
  if (isLongSecret(secret)) return
  const message = `The cluster secret has fewer than ${SECRET_MIN_LENGTH} characters, which is too short for the certificates of the nodes. Create one with "rollcall access secret", and set it on every node with --cluster-secret.`
  throw invalidArgument(message)
}

function certifyAuthority(
  publicKey: webcrypto.CryptoKey,
  keys: webcrypto.CryptoKeyPair,
): Promise<string> {
  return certify(
    { subject: AUTHORITY_NAME, publicKey, ...VALIDITY, uses: 'authority' },
    { subject: AUTHORITY_NAME, keys },
  )
}

/** Derives the CA's keys from the secret. */
async function deriveKeys(secret: string): Promise<webcrypto.CryptoKeyPair> {
  const seed = await derive(secret, SALT, SEED_BYTES, COST)
  const scalar = (BigInt(`0x${seed.toString('hex')}`) % (ORDER - 1n)) + 1n
  const d = Buffer.from(scalar.toString(16).padStart(64, '0'), 'hex')
  const curve = createECDH('prime256v1')
  curve.setPrivateKey(d)
  // An uncompressed point: a byte for its form, then both coordinates.
  const point = curve.getPublicKey()
  const key = {
    kty: 'EC',
    crv: 'P-256',
    x: point.toString('base64url', 1, 33),
    y: point.toString('base64url', 33),
    d: d.toString('base64url'),
  }
  return await pairOf(createPrivateKey({ key, format: 'jwk' }))
}

/**
 * Returns the options with which both ends verify each other. Only the CA is checked, not the host
 * name: every node has the secret, and can issue a certificate for any name.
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

/**
 * The protocol that a node offers (ALPN) so that the other node presents its node certificate. No
 * host name can contain this text.
 */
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

/** The opposite of `no_secret`: a node without a secret dials without TLS. */
export const LACKS_SECRET =
  'this node has no --cluster-secret and the other node has one; start this node with the same secret'

/**
 * Node.js reports an OpenSSL error either with its code or only with its text, depending on when it
 * occurs.
 */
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

/** Returns the reason and the remedy for a TLS error of an outgoing connection. */
export function tlsReasonOf(error: unknown): string | undefined {
  const failure = tlsFailureOf(error)
  return failure && TLS_REASONS[failure]
}
