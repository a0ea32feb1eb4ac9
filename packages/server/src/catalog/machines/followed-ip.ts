/**
 * Computes the `ip` of a machine that follows its agent. An address that appears later may belong to
 * a storage network or a cluster of machines, so it does not join addresses that are still valid. Pure.
 *
 * @module
 */

export interface FollowedIp {
  /** Addresses, separated by commas. */
  readonly ip: string
  /** When the machine last lost the first address of an IP family, in epoch milliseconds. */
  readonly replacedAtMs?: number
}

/** A machine may lose an address some time before it gets the successor. */
export const SETTLE_MS = 600_000

/** Returns the value that follows `before` when the agent reports `reported` at `atMs`. */
export function followedIp(before: FollowedIp, reported: string, atMs: number): FollowedIp {
  const stored = before.ip.split(',')
  const present = reported.split(',')
  const families = [false, true].map((isIpv6) => {
    const ofFamily = (all: string[]): string[] => all.filter((ip) => ip.includes(':') === isIpv6)
    const [first] = ofFamily(stored)
    const isReplaced = first !== undefined && !present.includes(first)
    const kept = ofFamily(stored).filter((ip) => present.includes(ip))
    return { isReplaced, ips: isReplaced ? ofFamily(present) : kept }
  })
  const { replacedAtMs } = before
  if (replacedAtMs !== undefined && atMs - replacedAtMs < SETTLE_MS)
    return { ip: reported, replacedAtMs }
  return {
    ip: families.flatMap(({ ips }) => ips).join() || reported,
    ...(families.some(({ isReplaced }) => isReplaced) && { replacedAtMs: atMs }),
  }
}
