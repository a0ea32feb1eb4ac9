import { isIP, SocketAddress } from 'node:net'

/**
 * Returns the canonical notation of an IP address, or undefined if the text is not an IP address.
 */
export function normalIp(text: string): string | undefined {
  const version = isIP(text)
  if (version === 4) return text
  if (version === 0 || text.includes('%')) return undefined
  return new SocketAddress({ address: text, family: 'ipv6' }).address.replace(
    /^::ffff:(?=.*\.)/,
    '',
  )
}

/** Removes the prefix length from an address such as `10.0.0.1/24`, as inventories write it. */
export function withoutPrefixLength(text: string): string {
  return text.replace(/\/\d{1,3}$/, '')
}
