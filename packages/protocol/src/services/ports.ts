/**
 * The ports in the addresses of a new registration.
 *
 * @module
 */

import { invalidArgument } from '../errors.ts'
import { PORT_MAX } from '../limits.ts'

/** Other protocols allow any text as an address, so the scheme is optional, and there may be no port. */
const PORT = /^(?:[\w+.-]+:\/\/(?:[^/@]*@)?)?(?:\[[^\]]*\]|[^/:?#]*):(\d+)(?:[/?#]|$)/

/**
 * Throws `invalid_argument` for an address whose port is 0 or above 65535. It accepts the addresses
 * in `registered`, since a client may renew a stored instance by registering it again.
 */
export function checkPorts(addresses: readonly string[], registered: readonly string[] = []): void {
  for (const address of addresses) {
    const digits = PORT.exec(address)?.[1]
    if (digits === undefined || (Number(digits) > 0 && Number(digits) <= PORT_MAX)) continue
    if (registered.includes(address)) continue
    const message = `The address ${JSON.stringify(address)} has the port ${digits}; use a port from 1 to ${PORT_MAX}.`
    throw invalidArgument(message, { field: 'addresses' })
  }
}
