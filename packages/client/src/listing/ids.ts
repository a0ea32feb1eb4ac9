/**
 * The ids of an instance that has not been given one.
 *
 * @module
 */

/**
 * Returns `HOSTNAME:PORT`, and `HOSTNAME:HOST:PORT` for the case that another address has the same
 * port. Each is the same after a restart.
 */
export function idsWithPort(hostname: string, address: string, port?: number): [string, string] {
  const [, host = '', ofAddress] = /\/\/\[?([^/]*?)\]?:(\d+)(?:\/|$)/.exec(address) ?? []
  return [`${hostname}:${port ?? ofAddress}`, `${hostname}:${host.replace('%', '-')}:${ofAddress}`]
}
