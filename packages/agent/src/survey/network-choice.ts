/**
 * Parses the option `--networks`, which chooses the addresses that the agent offers to callers.
 *
 * @module
 */

import { BlockList, isIP } from 'node:net'
import { invalidArgument } from '@rollcall/protocol'
import { fits } from '../matching.ts'

/** Whether the option chooses an IP address of the interface with this name. */
export type NetworkChoice = (address: string, interfaceName: string) => boolean

/** A name needs a letter, so that a mistyped network such as `10.0.*` is not taken for one. */
const INTERFACE_PATTERN = /^(?=\*$|.*[a-z])[\w*][\w*.-]*(?::[\w*.-]+)?$/i

/** Parses networks and interface names, separated by commas. Throws `invalid_argument`. */
export function parseNetworkChoice(text: string): NetworkChoice {
  const choices = text.split(',').map((item) => parseItem(item.trim()))
  return (address, interfaceName) => choices.some((chooses) => chooses(address, interfaceName))
}

function parseItem(item: string): NetworkChoice {
  const contains = networkTestOf(item)
  if (contains) return contains
  // Linux reports an address with a label under a name such as `eth0:1`.
  if (INTERFACE_PATTERN.test(item))
    return (_, name) => fits(item, name) || fits(item, withoutLabel(name))
  throw invalidArgument(
    `--networks or ROLLCALL_AGENT_NETWORKS has ${JSON.stringify(item)}, which is neither a network such as 10.0.0.0/16 nor an interface such as eth0 or en*. Separate several with commas.`,
  )
}

/** Returns the name of an interface without the label of an address: `eth0` for `eth0:1`. */
export function withoutLabel(name: string): string {
  return name.replace(/:.*/, '')
}

/**
 * Returns a test of whether an address is in a network, such as `10.0.0.0/16` or a single address.
 * Returns undefined for any other text.
 */
export function networkTestOf(text: string): ((address: string) => boolean) | undefined {
  const [, start = '', length] = /^([^/%]+)(?:\/(\d{1,3}))?$/.exec(text) ?? []
  const version = isIP(start)
  const bitsMax = version === 4 ? 32 : 128
  const bits = Number(length ?? bitsMax)
  if (version === 0 || bits > bitsMax) return undefined
  const family = version === 4 ? 'ipv4' : 'ipv6'
  const network = new BlockList()
  network.addSubnet(start, bits, family)
  return (address) => isIP(address) === version && network.check(address, family)
}
