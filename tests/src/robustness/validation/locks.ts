/**
 * Checks that a lock has one owner at a time, and that each owner has a greater token than all
 * owners before.
 *
 * @module
 */

import type { Grant } from '../model/grant.ts'

/** Returns the violations. In the order of tokens, each grant must begin after the earlier ones have ended. */
export function judgeLocks(grants: readonly Grant[]): readonly string[] {
  const problems: string[] = []
  const tokens = new Map<string, number>()
  const latest = new Map<string, Grant>()
  for (const grant of grants.toSorted((left, right) => left.token - right.token)) {
    const { lock, token, grantedMs, untilMs } = grant
    if (tokens.get(lock) === token) problems.push(`two owners had ${lock} with token ${token}`)
    tokens.set(lock, token)
    const before = latest.get(lock)
    if (before && before.untilMs > grantedMs) {
      const [from, until] = [grantedMs, before.untilMs].map(Math.round)
      problems.push(
        `${lock} was granted with token ${token} at ${from} ms, although token ${before.token} was valid until ${until} ms`,
      )
    }
    if (!before || untilMs > before.untilMs) latest.set(lock, grant)
  }
  return problems
}
