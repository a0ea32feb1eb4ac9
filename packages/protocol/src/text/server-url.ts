/**
 * Lets clients name a node as `HOST:PORT`, the form in which nodes name each other.
 *
 * @module
 */

const HOST_AND_PORT = /^(?:[\w.-]+|\[[\da-f:.]+\]):\d+$/i

type TlsFiles = Readonly<Partial<Record<'ca' | 'clientCert' | 'clientKey', unknown>>>

/** Adds `https://` for a client with a file for TLS, and otherwise `http://`. Other texts stay. */
export function serverUrl(text: string, tls: TlsFiles): string {
  const isPlain = (tls.ca ?? tls.clientCert ?? tls.clientKey) === undefined
  const url = `${isPlain ? 'http' : 'https'}://${text}`
  return HOST_AND_PORT.test(text) && URL.canParse(url) ? url : text
}
