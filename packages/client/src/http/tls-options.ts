/**
 * The options for `https` servers, in Node.js.
 *
 * @module
 */

/**
 * TLS options. Each value is either PEM content or the path of a PEM file. A file is read again for
 * each new connection.
 */
export interface TlsOptions {
  /** The CAs that may sign server certificates. Default: the CAs that Node.js trusts. */
  readonly ca?: string | Uint8Array | undefined
  /** The certificate that identifies this client, followed by any intermediate certificates. */
  readonly clientCert?: string | Uint8Array | undefined
  /** The private key of `clientCert`. Not needed if `clientCert` contains the key. */
  readonly clientKey?: string | Uint8Array | undefined
}

export const TLS_OPTIONS = ['ca', 'clientCert', 'clientKey'] as const
