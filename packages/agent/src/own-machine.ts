/**
 * Distinguishes the addresses of this machine from those of others.
 *
 * @module
 */

import { networkInterfaces } from 'node:os'
import { isLoopback } from '@rollcall/protocol'

/**
 * Returns why a check of a resource must not call an address. The known addresses of the machine
 * omit those of internal interfaces, on which a listener may be bound too.
 */
export function refusalOfOtherMachines(
  known: readonly string[],
): (ip: string) => string | undefined {
  return (ip) =>
    isLoopback(ip) || known.includes(ip) || isOfInterface(ip)
      ? undefined
      : 'a rule from the registry can only check this machine'
}

function isOfInterface(ip: string): boolean {
  return Object.values(networkInterfaces()).some((all) =>
    all?.some(({ address }) => address === ip),
  )
}
