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
