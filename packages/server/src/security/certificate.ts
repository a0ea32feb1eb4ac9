/**
 * The certificates with which nodes identify each other.
 *
 * Each node derives the same authority from the cluster secret, and issues its own certificate. So a
 * certificate of this authority proves the secret, and no node has to distribute certificates.
 *
 * A node with an old secret trusts both authorities, and its chain contains the new authority signed
 * by the old one. So two nodes accept each other if they share any secret. The new authority never
 * signs the old one: chains are public, and that certificate would keep the old secret valid forever.
 *
 * @module
 */

import { createECDH, scrypt, webcrypto } from 'node:crypto'
import { promisify } from 'node:util'
import { invalidArgument } from '@rollcall/protocol'
import { certify, ECDSA, generateKeys, keyText } from './x509.ts'

/** The certificate of a node, as PEM. */
export interface NodeCertificate {
  /** The certificates of the authorities that the node trusts. */
  readonly ca: string
  /** The certificate of the node, followed by the rest of its chain. */
  readonly cert: string
  readonly key: string
}

/**
 * The certificates show everyone the public key of the authority, against which guesses of the secret
 * can be tested.
 */
const SECRET_MIN_LENGTH = 16

// All releases must derive the same authority, so these values never change.
const SALT = 'rollcall-authority/1'
const COST = { N: 65_536, r: 8, p: 1, maxmem: 128 * 1_024 * 1_024 }
/** 128 bits more than the key, so that the remainder is uniformly distributed. */
const SEED_BYTES = 48
const NAME = 'CN=Rollcall cluster'
/** The order of the curve P-256. */
const ORDER = 0xffffffff_00000000_ffffffff_ffffffff_bce6faad_a7179e84_f3b9cac2_fc632551n

/** Clocks of machines differ, and the secret, not the time, ends a certificate. */
const VALIDITY = { notBefore: new Date('2020-01-01'), notAfter: new Date('2120-01-01') }

/**
 * Issues a certificate for a node, which is valid for both ends of a connection. `hosts` are its IP
 * addresses and names. Takes some tenths of a second. Throws `invalid_argument` for a short secret.
 * Ignores a short `oldSecret`, since no node has a certificate of it.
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
  const chain = [await certify({ ...holder, uses, hosts }, { subject: NAME, keys: authority })]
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
    { subject: NAME, publicKey, ...VALIDITY, uses: 'authority' },
    { subject: NAME, keys },
  )
}

/** Derives the keys of the authority. */
async function deriveKeys(secret: string): Promise<webcrypto.CryptoKeyPair> {
  const seed = await derive(secret, SALT, SEED_BYTES, COST)
  const scalar = (BigInt(`0x${seed.toString('hex')}`) % (ORDER - 1n)) + 1n
  const d = Buffer.from(scalar.toString(16).padStart(64, '0'), 'hex')
  const curve = createECDH('prime256v1')
  curve.setPrivateKey(d)
  // An uncompressed point: a byte for its form, then both coordinates.
  const point = curve.getPublicKey()
  const open = {
    kty: 'EC',
    crv: 'P-256',
    x: base64url(point.subarray(1, 33)),
    y: base64url(point.subarray(33)),
  } as const
  const { subtle } = webcrypto
  return {
    publicKey: await subtle.importKey('jwk', open, ECDSA, true, ['verify']),
    privateKey: await subtle.importKey('jwk', { ...open, d: base64url(d) }, ECDSA, false, ['sign']),
  }
}

const derive = promisify<string, string, number, typeof COST, Buffer>(scrypt)

function base64url(bytes: Buffer): string {
  return bytes.toString('base64url')
}
