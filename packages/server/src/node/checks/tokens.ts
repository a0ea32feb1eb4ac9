/**
 * Checks the dates of the tokens in the access file.
 *
 * @module
 */

import { dateWords, idOfToken, stateOfToken } from '../../security/index.ts'
import type { AccessList, OwnedToken } from '../../security/index.ts'

type DatedToken = OwnedToken & { readonly endsAtMs: number }

const NAMED_MAX = 10

/** Each scrape asks for them. */
const known = new WeakMap<AccessList, readonly DatedToken[]>()

/** Returns the tokens that have a date, the earliest first. */
export function datedTokens(list: AccessList): readonly DatedToken[] {
  const dated =
    known.get(list) ??
    [...list.tokens.values()]
      .filter((token): token is DatedToken => token.endsAtMs !== undefined)
      .sort((a, b) => a.endsAtMs - b.endsAtMs)
  known.set(list, dated)
  return dated
}

export function tokenRisks(list: AccessList, nowMs: number): string[] {
  const inState = (state: string) =>
    datedTokens(list).filter((token) => stateOfToken(token, nowMs) === state)
  // Those that can still be replaced in time come first.
  const due = [...inState('expiring'), ...inState('expired')]
  const named = due.slice(0, NAMED_MAX).map((token) => {
    const { name, principal, endsAtMs } = token
    const which = name === undefined ? `sha256:${idOfToken(token)}…` : `"${name}"`
    const subject = `The token ${which} of "${principal.name}"`
    return endsAtMs > nowMs
      ? `${subject} expires ${dateWords(endsAtMs)}; give its clients a new one. "rollcall access tokens" shows whether it is in use.`
      : `${subject} expired ${dateWords(endsAtMs)}; remove it from the access file. "rollcall access tokens" shows whether a client still sends it.`
  })
  const more = due.length - named.length
  if (more === 0) return named
  return [
    ...named,
    `Further tokens expire within 14 days, or have expired (${more}); "rollcall access tokens" lists them.`,
  ]
}
