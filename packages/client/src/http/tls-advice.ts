/**
 * Gives advice for TLS failures.
 *
 * @module
 */

import { isError } from '@rollcall/runtime'
import type { Server } from './servers.ts'

/** Advice by error code. After any of these errors, the server has not handled a request. */
const ADVICE: readonly (readonly [code: RegExp, advice: (url: string) => string])[] = [
  [
    /SELF_SIGNED_CERT|^UNABLE_TO_(GET_ISSUER|VERIFY_LEAF)|^CERT_SIGNATURE_FAILURE/,
    (url) =>
      `The certificate of ${url} is from an unknown CA; set ROLLCALL_CA or the option "ca" to the certificate of that CA. If the node has no --tls-cert, use http://.`,
  ],
  [
    /^ERR_TLS_CERT_ALTNAME_INVALID$/,
    (url) =>
      `The certificate of ${url} is for other names; use one of those names in the URL, or add this host to the certificate.`,
  ],
  [
    /^CERT_(HAS_EXPIRED|NOT_YET_VALID)$/,
    (url) =>
      `The certificate of ${url} has expired or is not valid yet; renew it, or correct the clock of this machine.`,
  ],
  [
    // A node without a certificate and without a cluster secret answers with this alert.
    /^ERR_SSL_(WRONG_VERSION_NUMBER|PACKET_LENGTH_TOO_LONG|TLSV1_ALERT_ACCESS_DENIED)$/,
    (url) => `${url} does not speak TLS; use http://, or start the node with --tls-cert.`,
  ],
  [
    /^ERR_SSL_.*ALERT_.*(CERTIFICATE|UNKNOWN_CA)/,
    (url) =>
      `${url} demands a valid client certificate from a CA that it trusts; set ROLLCALL_CLIENT_CERT and ROLLCALL_CLIENT_KEY, or their options.`,
  ],
  [
    /^(CERT_|INVALID_(CA|PURPOSE)$|PATH_LENGTH_EXCEEDED$)/,
    (url) => `The certificate of ${url} is not valid for a server; replace it.`,
  ],
]

export interface TlsAdvice {
  readonly advice: string
  /** False if the server may have handled the request. */
  readonly isUnsent: boolean
}

/**
 * Returns advice for a failure, or undefined if TLS does not seem to be the cause. `code` is the
 * code of `error`.
 */
export function tlsAdviceOf({ url }: Server, code: string, error: unknown): TlsAdvice | undefined {
  if (url.startsWith('http:')) {
    const advice = `${url} closed the connection without an answer; if it serves TLS, use https://.`
    return isClosedUnanswered(error) ? { advice, isUnsent: false } : undefined
  }
  const advice = ADVICE.find(([pattern]) => pattern.test(code))?.[1](url)
  if (advice !== undefined) return { advice, isUnsent: true }
  if (!isError(error) || !error.message.includes('before secure TLS connection')) return undefined
  return {
    advice: `${url} closed the connection during the handshake; if it does not serve TLS, use http://.`,
    isUnsent: true,
  }
}

/** Whether the server sent no bytes at all. undici adds the socket's counters to its error. */
function isClosedUnanswered(error: unknown): boolean {
  const { socket } = (error ?? {}) as { readonly socket?: { readonly bytesRead?: number } }
  return socket?.bytesRead === 0
}
