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

export interface ReportedIp extends Pick<FollowedIp, 'ip' | 'atMs'> {
  /** The address from which the agent has called, if it is known. */
  readonly source?: string
}

/** After this time without a change, the successors count as the machine's own addresses. */
export const SETTLE_MS = 600_000

/** Returns the value that follows `before` after a report. */
export function followedIp(before: FollowedIp, report: ReportedIp): FollowedIp {
  const { ip: reported, atMs, source } = report
  const stored = before.ip.split(',')
  const former = before.formerIp?.split(',') ?? stored
  const present = reported.split(',')
  const hasReturned = former.some((ip) => !stored.includes(ip) && present.includes(ip))
  const isSettled = atMs - before.atMs >= SETTLE_MS && stored.length >= former.length
  const own = isSettled && !hasReturned ? stored : former
  if (own.every((ip) => present.includes(ip))) return { ip: own.join(), atMs }
  // Among equally good successors, one that is already stored keeps its place.
  let candidates = [...new Set([...stored, ...present])].filter(
    (ip) => present.includes(ip) && !own.includes(ip),
  )
  const followed = own.map((ip, at) => {
    if (present.includes(ip)) return ip
    const successor = successorOf(ip, candidates, at === 0 ? source : undefined)
    candidates = candidates.filter((one) => one !== successor)
    return successor
  })
  // Without its first address or a successor of it, the machine may have moved to any network.
  const ip = followed[0] === undefined ? reported : followed.filter(Boolean).join()
  return { ip, formerIp: own.join(), atMs }
}

/** Prefers the same /24 network, then the address from which the agent calls, then the same /16. */
function successorOf(
  lost: string,
  candidates: readonly string[],
  source: string | undefined,
): string | undefined {
  const sharing = (bytes: number): string[] =>
    candidates.filter((ip) => networkOf(ip, bytes) === networkOf(lost, bytes))
  const calling = candidates.filter((ip) => ip === source && !ip.includes(':'))
  const near = sharing(3)
  return calling.find((ip) => near.includes(ip)) ?? [...near, ...calling, ...sharing(2)][0]
}

/** Providers change IPv6 prefixes, so all IPv6 addresses count as one network. */
function networkOf(ip: string, bytes: number): string {
  return ip.includes(':') ? '' : ip.split('.', bytes).join()
}
