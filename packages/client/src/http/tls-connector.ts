/**
 * Opens connections with a client's CAs and certificate. Each new connection reads the files again,
 * so that a renewed certificate needs no restart.
 *
 * @module
 */

import { X509Certificate } from 'node:crypto'
import { readFileSync, statSync } from 'node:fs'
import { isIP } from 'node:net'
import { checkServerIdentity, createSecureContext, type ConnectionOptions } from 'node:tls'
import { isDeepStrictEqual } from 'node:util'
import { buildConnector } from 'undici'
import { decodePem, invalidArgument, isRegistryError, type RegistryError } from '@rollcall/protocol'
import { isError, type Clock, type Logger } from '@rollcall/runtime'
import { TLS_OPTIONS, type TlsOptions } from './tls-options.ts'

type Field = keyof TlsOptions
type Texts = Readonly<Partial<Record<Field, string>>>
type Identity = Pick<ConnectionOptions, 'servername' | 'checkServerIdentity' | 'rejectUnauthorized'>
type Settings = Identity & { readonly timeout: number }

/** Exceptions to the check of a server's certificate, for servers of other products. */
export interface ServerCheck {
  /** The name that the certificate must have, in place of the host of the URL. */
  readonly name: string | undefined
  readonly isSkipped: boolean
}

export interface ConnectorOptions {
  readonly tls: TlsOptions
  readonly serverCheck?: ServerCheck | undefined
  readonly timeoutMs: number
  readonly clock: Pick<Clock, 'wallMs'>
  readonly log: Logger
}

interface Loaded {
  readonly texts: Texts
  /**
   * Has its own TLS session cache, because a resumed session would keep an old certificate's
   * identity.
   */
  readonly connect: buildConnector.connector
  readonly expiresMs: number
}

const NOUNS: Readonly<Record<Field, string>> = {
  ca: 'CA',
  clientCert: 'client certificate',
  clientKey: 'client key',
}
const FILE_MAX_BYTES = 4 * 1_024 * 1_024
const CERTIFICATE = /-----BEGIN (TRUSTED )?CERTIFICATE-----[^-]+-----END [A-Z ]+-----/g

export interface Connector {
  readonly connect: buildConnector.connector
  /** Reads the files again, and returns a number that grows when the client certificate changes. */
  readonly certificateVersion: () => number
}

/**
 * Creates a connector. Throws `invalid_argument` if the TLS options are unusable. If a file becomes
 * unusable later, the connector keeps the last good contents.
 */
export function createConnector(options: ConnectorOptions): Connector {
  const { tls, serverCheck, timeoutMs, clock, log } = options
  const settings = { timeout: timeoutMs, ...(serverCheck && identityOf(serverCheck)) }
  if (TLS_OPTIONS.every((field) => tls[field] === undefined)) {
    return { connect: buildConnector(settings), certificateVersion: () => 0 }
  }
  let loaded = load(readPems(tls), settings)
  let version = 0
  const refresh = (): number => {
    try {
      const before = loaded.texts
      const texts = readPems(tls)
      if (!isDeepStrictEqual(texts, before)) loaded = load(texts, settings)
      if (texts.clientCert !== before.clientCert) version += 1
    } catch (error) {
      if (!isRegistryError(error)) throw error
      log.warn({ reason: error.message }, 'cannot use a changed file; keeping the last good one')
    }
    return version
  }
  const connect: buildConnector.connector = (target, callback) => {
    refresh()
    if (loaded.expiresMs < clock.wallMs()) {
      const reason = `It was valid until ${new Date(loaded.expiresMs).toISOString()}; renew it.`
      log.warn({ reason }, 'the client certificate has expired')
    }
    loaded.connect(target, callback)
  }
  return { connect, certificateVersion: refresh }
}

function identityOf({ name, isSkipped }: ServerCheck): Identity {
  const skipped = isSkipped && { rejectUnauthorized: false }
  if (name === undefined) return { ...skipped }
  return {
    ...skipped,
    // The server name in a TLS handshake (SNI) must not be an IP address.
    ...(isIP(name) === 0 && { servername: name }),
    checkServerIdentity: (_host, certificate) => checkServerIdentity(name, certificate),
  }
}

/** Returns the PEM text of each TLS option. If an option is a path, reads the file. */
export function readPems(tls: TlsOptions): Texts {
  const texts: Partial<Record<Field, string>> = {}
  for (const field of TLS_OPTIONS) {
    const given = tls[field]
    if (given === undefined) continue
    const isPath = typeof given === 'string' && !given.includes('-----BEGIN')
    texts[field] = pemText(isPath ? readFile(given, field) : given, field)
  }
  return texts
}

function readFile(path: string, field: Field): Uint8Array {
  let reason = 'it is not a small regular file'
  try {
    // A pipe could block the process, and cannot be read twice.
    const stats = statSync(path)
    if (stats.isFile() && stats.size <= FILE_MAX_BYTES) return readFileSync(path)
  } catch (error) {
    reason = isError(error) && 'code' in error ? String(error.code) : 'not a path'
  }
  // The value may be a private key that is not in PEM format, and must not appear in a log.
  const shown = /^[\w+/=\s]{100,}$/.test(path) ? '' : ` ${path}`
  throw unusable(field, `${shown} cannot be read (${reason}); give the path of a PEM file, or PEM`)
}

/**
 * Decodes PEM and removes its indentation. PowerShell writes UTF-16 and YAML indents text, but
 * OpenSSL accepts neither.
 */
function pemText(content: string | Uint8Array, field: Field): string {
  const text = typeof content === 'string' ? content : decodePem(content, `The ${NOUNS[field]}`)
  return text.replaceAll(/^[ \t]+/gm, '')
}

function load(texts: Texts, settings: Settings): Loaded {
  const { ca, clientCert: cert, clientKey: key = cert } = texts
  if (ca !== undefined) firstCertificate(ca, 'ca')
  if (cert === undefined && key !== undefined) {
    throw unusable('clientKey', ' has no certificate; set the client certificate too')
  }
  const own = cert === undefined ? undefined : firstCertificate(cert, 'clientCert')
  if (key !== undefined && !key.includes('PRIVATE KEY-----')) {
    throw texts.clientKey === undefined
      ? unusable('clientCert', ' has no key; set the client key too')
      : unusable('clientKey', ' contains no private key in PEM format')
  }
  try {
    const secureContext = createSecureContext({ ca, cert, key })
    const expiresMs = own ? Date.parse(own.validTo) : Infinity
    return { texts, connect: buildConnector({ ...settings, secureContext }), expiresMs }
  } catch (error) {
    const code = isError(error) && 'code' in error ? String(error.code) : 'unknown'
    const fix = 'it must be the key of the client certificate, without a passphrase'
    throw unusable('clientKey', ` is unusable (${code}); ${fix}`)
  }
}

/** Returns the first certificate, but parses all, because Node.js silently skips broken CAs. */
function firstCertificate(text: string, field: Field): X509Certificate {
  let first: X509Certificate | undefined
  try {
    ;[first] = (text.match(CERTIFICATE) ?? []).map((pem) => new X509Certificate(pem))
  } catch {
    throw unusable(field, ' contains a damaged certificate; copy it again')
  }
  if (first) return first
  throw unusable(field, ' contains no certificate in PEM format ("-----BEGIN CERTIFICATE-----")')
}

function unusable(field: Field, problem: string): RegistryError {
  return invalidArgument(`The ${NOUNS[field]}${problem}.`, { field })
}
