/**
 * The tokens of the access file, which may have a name and an expiry date.
 *
 * @module
 */

import { isName, tokenDateMsOf, tokenDateText, type TokenView } from '@rollcall/protocol'
import type { Item, YamlReader } from '@rollcall/protocol/yaml'

export interface StaticToken {
  /** `sha256:HEX` */
  readonly hash: string
  readonly name?: string | undefined
  /** The token is refused from this time on. */
  readonly endsAtMs?: number | undefined
}

const WARN_BEFORE_MS = 14 * 86_400_000
/**
 * The number of hash digits in the id of a token: enough to find the entry in the file, and too few
 * to confirm a guess of the token.
 */
const ID_DIGITS = 6

/** Reads a list of hashes and of `{ hash, name, expires }`. `readHash` reports a wrong hash. */
export function readTokens(
  yaml: YamlReader,
  list: Item,
  readHash: (item: Item) => string | undefined,
): StaticToken[] {
  const isPlainByHash = new Map<string, boolean>()
  return yaml.list(list).flatMap((item) => {
    const fields = yaml.isMap(item)
      ? yaml.fields(item, 'a token', ['hash', 'name', 'expires'])
      : undefined
    const hash = readHash(fields?.hash ?? item)
    const details = fields && readDetails(yaml, fields)
    if (hash === undefined) return []
    // A hash may repeat only in its plain form. Otherwise it would be unclear which expiry date
    // applies.
    if (isPlainByHash.has(hash) && (fields || isPlainByHash.get(hash) === false))
      yaml.report(item, 'the principal has this token twice; keep one entry')
    isPlainByHash.set(hash, !fields)
    return { hash, ...details }
  })
}

/** An empty `expires:` is reported as a problem, since it must not mean that the token never expires. */
function readDetails(
  yaml: YamlReader,
  { name, expires }: Record<'name' | 'expires', Item>,
): Omit<StaticToken, 'hash'> {
  const read = <T>(item: Item, parse: (text: string) => T | undefined, problem: string) =>
    item.isMissing ? undefined : yaml.text(item, parse, problem)
  return {
    name: read(
      name,
      (text) => (isName(text) ? text : undefined),
      'the name of a token must be 1 to 128 of A-Z a-z 0-9 . _ - : /',
    ),
    endsAtMs: read(
      expires,
      tokenDateMsOf,
      '"expires" must be a day such as 2027-06-30, or a time such as 2027-06-30T18:00:00Z',
    ),
  }
}

/**
 * Returns the form of a token for the file's digest. A token without a name and an expiry date is
 * just its hash, as in the digests of release 0.3.0.
 */
export function digestFormOf(token: StaticToken): StaticToken | string {
  return (token.name ?? token.endsAtMs) === undefined ? token.hash : token
}

export function idOfToken({ hash }: StaticToken): string {
  return hash.replace('sha256:', '').slice(0, ID_DIGITS)
}

export function stateOfToken({ endsAtMs }: StaticToken, nowMs: number): TokenView['state'] {
  if (endsAtMs === undefined || endsAtMs - nowMs > WARN_BEFORE_MS) return 'valid'
  return endsAtMs > nowMs ? 'expiring' : 'expired'
}

/** Returns a date in words that complete "expires …". */
export function dateWords(endsAtMs: number): string {
  const text = tokenDateText(endsAtMs)
  return text.includes('T') ? `at ${text}` : `on ${text} at 00:00 UTC`
}
