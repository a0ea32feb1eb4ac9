/**
 * The options for `https` servers, in Node.js.
 *
 * @module
 */

/** Each is the path of a PEM file, which is read again for each new connection, or the PEM itself. */
export interface TlsOptions {
  /** The authorities that may sign the certificates of servers. Default: those of Node.js. */
  readonly ca?: string | Uint8Array | undefined
  /** Identifies this client. Intermediate certificates follow it. */
  readonly clientCert?: string | Uint8Array | undefined
  /** The key of `clientCert`, unless that contains it. */
  readonly clientKey?: string | Uint8Array | undefined
}

export const TLS_OPTIONS = ['ca', 'clientCert', 'clientKey'] as const
