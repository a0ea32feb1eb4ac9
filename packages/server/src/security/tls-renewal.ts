/**
 * Whether new files of TLS may replace those in use. Pure.
 *
 * @module
 */

import type { X509Certificate } from 'node:crypto'
import { isIP } from 'node:net'
import type { TlsFiles } from './tls-files.ts'

const SERVER_USES = new Set(['1.3.6.1.5.5.7.3.1', '2.5.29.37.0'])

export interface TlsFault {
  readonly option: '--tls-cert' | '--tls-client-ca'
  /** Completes "Cannot use FILE: …". */
  readonly problem: string
}

/** Returns why no client could connect with these files now. */
export function faultOf(files: TlsFiles, nowMs: number): TlsFault | undefined {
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
  const problem = `its last authority expired at ${timeOf(authoritiesExpireMs)}; add a valid one`
  return { option: '--tls-client-ca', problem }
}

/** Returns the host names and IP addresses of a certificate. */
export function hostsOf({ subjectAltName = '' }: X509Certificate): string[] {
  const hosts = subjectAltName
    .split(', ')
    .flatMap((entry) => /^(?:DNS|IP Address):(.+)$/.exec(entry)?.[1] ?? [])
  // OpenSSL writes an IPv6 address in capitals, and with all zeros.
  return hosts.map((host) =>
    isIP(host) === 6 ? new URL(`http://[${host}]`).hostname.slice(1, -1) : host,
  )
}

/** Returns those of the hosts for which a certificate is not valid. */
export function lackedBy(certificate: X509Certificate, hosts: readonly string[]): string[] {
  const own = new Set(hostsOf(certificate))
  const isCovered = (host: string): boolean =>
    own.has(host) ||
    (isIP(host) === 0 && certificate.checkHost(host, { subject: 'never' }) !== undefined)
  return hosts.filter((host) => !isCovered(host))
}

function timeOf(ms: number): string {
  return `${new Date(ms).toISOString().slice(0, 16).replace('T', ' ')} UTC`
}
