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
  const id = idOfAddress(address)
  return [`${hostname}:${port ?? id.slice(id.lastIndexOf(':') + 1)}`, `${hostname}:${id}`]
}

/** Returns `HOST:PORT`. */
export function idOfAddress(address: string): string {
  const [, host = '', port] = /\/\/\[?([^/]*?)\]?:(\d+)(?:\/|$)/.exec(address) ?? []
  return `${host.replace('%', '-')}:${port}`
}
