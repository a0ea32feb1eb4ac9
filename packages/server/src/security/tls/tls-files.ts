/**
 * Reads the certificate, the key and the client CAs with which a node serves TLS to clients, and
 * decides whether new files may replace the files in use.
 *
 * @module
 */

import { createPrivateKey, X509Certificate, type KeyObject } from 'node:crypto'
import { isIP } from 'node:net'
import { createSecureContext, type SecureContextOptions } from 'node:tls'
import { invalidArgument, type RegistryError } from '@rollcall/protocol'

interface PemFile {
  /** The option that names the file, such as `--tls-cert`, for use in messages. */
  readonly option: string
  readonly path: string
  readonly text: string
}

export interface PemFiles {
  readonly cert: PemFile
  readonly key: PemFile
  readonly clientCa?: PemFile | undefined
}

export interface TlsFiles {
  readonly context: SecureContextOptions
  readonly certificate: X509Certificate
  /** The time from which all certificates of the chain are valid. */
  readonly beginsMs: number
  /** The earliest expiry of any certificate in the chain. */
  readonly expiresMs: number
  /** The certificates of the client CAs. Empty without a client CA. */
  readonly authorities: readonly X509Certificate[]
  /** The latest expiry of any client CA. Undefined without a client CA. */
  readonly authoritiesExpireMs: number | undefined
}

const BEGIN_CERTIFICATE = /^-----BEGIN (?:TRUSTED )?CERTIFICATE-----/
const BEGIN_KEY = /^-----BEGIN [A-Z ]*PRIVATE KEY-----/
const ENCRYPTED = /-----BEGIN ENCRYPTED PRIVATE KEY-----|^Proc-Type: 4,ENCRYPTED/m
/** DER starts with a sequence, whose tag is the character 0, and contains control characters. */
const DER = /^0[^]{0,8}\p{Cc}/u
/** OpenSSL's setting "trusted for the authentication of clients", which follows a certificate. */
const TRUSTED_FOR_CLIENTS = Buffer.from('300c300a06082b06010505070302', 'hex')
/** The extended key usages "authentication of servers" and "any". */
const SERVER_USES = new Set(['1.3.6.1.5.5.7.3.1', '2.5.29.37.0'])

/**
 * Parses the TLS files. If a file is unusable, throws `invalid_argument` with its option and path.
 */
export function parseTlsFiles({ cert, key, clientCa }: PemFiles): TlsFiles {
  const found = certificatesOf(cert)
  const privateKey = privateKeyIn(key)
  const certificate = found.find((each) => each.checkPrivateKey(privateKey))
  if (!certificate) {
    const problem = `its key does not belong to a certificate in ${cert.path}; use the files of one pair`
    throw unusable(key, problem)
  }
  const chain = [certificate, ...found.filter((each) => each !== certificate)]
  const authorities = clientCa ? certificatesOf(clientCa) : []
  const context = {
    cert: chain.join(''),
    key: privateKey.export({ type: 'pkcs8', format: 'pem' }),
    // Without a list, Node.js would trust the public CAs.
    ca: authorities.map(asAnchor),
    minVersion: 'TLSv1.2',
  } as const
  attempt(cert, 'TLS does not accept it', () => createSecureContext(context))
  return {
    context,
    certificate,
    beginsMs: Math.max(...chain.map(({ validFrom }) => Date.parse(validFrom))),
    expiresMs: Math.min(...chain.map(expiryOf)),
    authorities,
    authoritiesExpireMs: clientCa && Math.max(...authorities.map(expiryOf)),
  }
}

export interface TlsFault {
  readonly option: '--tls-cert' | '--tls-client-ca'
  /** Completes "Cannot use FILE: …". */
  readonly problem: string
}

/** Returns why no client could connect with these files now. */
export function servingFaultOf(files: TlsFiles, nowMs: number): TlsFault | undefined {
  const { certificate, beginsMs, expiresMs, authoritiesExpireMs = Infinity } = files
  const option = '--tls-cert'
  if (expiresMs <= nowMs) return { option, problem: `it expired at ${timeOf(expiresMs)}; renew it` }
  if (beginsMs > nowMs) {
    return {
      option,
      problem: `it is valid only from ${timeOf(beginsMs)}; wait, or check the clocks`,
    }
  }
  // Node.js returns undefined for a certificate that names no uses, which allows all.
  const uses = certificate.keyUsage as readonly string[] | undefined
  if (uses?.some((use) => SERVER_USES.has(use)) === false) {
    return { option, problem: 'it is not for servers; use one with the key usage serverAuth' }
  }
  if (authoritiesExpireMs > nowMs) return undefined
  const problem = `its last CA certificate expired at ${timeOf(authoritiesExpireMs)}; add a valid one`
  return { option: '--tls-client-ca', problem }
}

/** Returns the host names and IP addresses of a certificate. */
export function certifiedHostsOf({ subjectAltName = '' }: X509Certificate): string[] {
  const hosts = subjectAltName
    .split(', ')
    .flatMap((entry) => /^(?:DNS|IP Address):(.+)$/.exec(entry)?.[1] ?? [])
  // OpenSSL writes an IPv6 address in uppercase, and without compressing its zeros.
  return hosts.map((host) =>
    isIP(host) === 6 ? new URL(`http://[${host}]`).hostname.slice(1, -1) : host,
  )
}

/** Returns those of the hosts for which a certificate is not valid. */
export function uncoveredHosts(certificate: X509Certificate, hosts: readonly string[]): string[] {
  const own = new Set(certifiedHostsOf(certificate))
  const isCovered = (host: string): boolean =>
    own.has(host) ||
    (isIP(host) === 0 && certificate.checkHost(host, { subject: 'never' }) !== undefined)
  return hosts.filter((host) => !isCovered(host))
}

function certificatesOf(file: PemFile): X509Certificate[] {
  const blocks = blocksOf(file, BEGIN_CERTIFICATE)
  if (blocks.length === 0) throw missing(file, 'certificate', 'x509')
  return blocks.map((block, at) =>
    attempt(file, `its certificate number ${at + 1} is damaged or incomplete`, () => {
      return new X509Certificate(block)
    }),
  )
}

function privateKeyIn(file: PemFile): KeyObject {
  if (ENCRYPTED.test(file.text)) {
    throw unusable(file, 'its key is encrypted; remove the passphrase with "openssl pkey"')
  }
  const [block] = blocksOf(file, BEGIN_KEY)
  if (block !== undefined) {
    return attempt(file, 'its key is damaged or incomplete', () => createPrivateKey(block))
  }
  if (file.option === '--tls-key') throw missing(file, 'private key', 'pkey')
  throw unusable(file, 'it contains no private key; name the key file with --tls-key')
}

function blocksOf({ text }: PemFile, begin: RegExp): string[] {
  return text.split(/(?=-----BEGIN )/).filter((block) => begin.test(block))
}

/**
 * Marks a CA certificate as a trust anchor. OpenSSL trusts only root CAs by default, so an operator
 * who names an intermediate CA would have to add its root, and thereby trust every other CA below
 * that root.
 */
function asAnchor({ raw }: X509Certificate): string {
  const lines = Buffer.concat([raw, TRUSTED_FOR_CLIENTS])
    .toString('base64')
    .replaceAll(/.{1,64}/g, '$&\n')
  return `-----BEGIN TRUSTED CERTIFICATE-----\n${lines}-----END TRUSTED CERTIFICATE-----\n`
}

function expiryOf({ validTo }: X509Certificate): number {
  return Date.parse(validTo)
}

function timeOf(ms: number): string {
  return `${new Date(ms).toISOString().slice(0, 16).replace('T', ' ')} UTC`
}

function attempt<T>(file: PemFile, problem: string, read: () => T): T {
  try {
    return read()
  } catch (error) {
    const { reason = 'not valid' } = error as { readonly reason?: string }
    throw unusable(file, `${problem} (${reason}); replace the file`)
  }
}

function missing(file: PemFile, what: string, command: string): RegistryError {
  const problem = DER.test(file.text)
    ? `it is DER or PKCS #12, not PEM; convert it with "openssl ${command} -inform der" or "openssl pkcs12 -nodes"`
    : `it contains no ${what} in PEM format; check that it is the right file`
  return unusable(file, problem)
}

function unusable({ option, path }: PemFile, problem: string): RegistryError {
  return invalidArgument(`Cannot use ${option} ${path}: ${problem}.`, { path })
}
