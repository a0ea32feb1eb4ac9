/**
 * Computes the `ip` of a machine that follows its agent. An address that appears later may belong to
 * a storage network or float between machines, so it enters only as the successor of a lost one. Pure.
 *
 * @module
 */

export interface FollowedIp {
  /** Addresses, separated by commas. */
  readonly ip: string
  /** The value before addresses were lost. They may return, or get their successors later. */
  readonly formerIp?: string
  /** The time of the agent's report, in epoch milliseconds. */
  readonly atMs: number
}

/** After this time without a change, the successors count as the machine's own addresses. */
export const SETTLE_MS = 600_000

/** Returns the value that follows `before` after a report. */
export function followedIp(before: FollowedIp, { ip: reported, atMs }: FollowedIp): FollowedIp {
  const stored = before.ip.split(',')
  const former = before.formerIp?.split(',') ?? stored
  const present = reported.split(',')
  const hasReturned = former.some((ip) => !stored.includes(ip) && present.includes(ip))
  const isSettled = atMs - before.atMs >= SETTLE_MS && stored.length >= former.length
  const own = isSettled && !hasReturned ? stored : former
  const kept = own.filter((ip) => present.includes(ip))
  const lost = own.filter((ip) => !present.includes(ip))
  if (lost.length === 0) return { ip: own.join(), atMs }
  const successorsOf = (some: readonly string[]): string[] =>
    present.filter(
      (ip) => !own.includes(ip) && some.some((one) => networkOf(one) === networkOf(ip)),
    )
  const first = kept[0] === own[0] ? kept : successorsOf(own.slice(0, 1))
  // Without its first address or a successor of it, the machine may have moved to any network.
  const ip =
    first.length > 0 ? [...new Set([...first, ...kept, ...successorsOf(lost)])].join() : reported
  return { ip, formerIp: own.join(), atMs }
}

/** Providers change IPv6 prefixes, so all IPv6 addresses count as one network. */
function networkOf(ip: string): string {
  return ip.includes(':') ? '' : ip.split('.', 2).join()
}
