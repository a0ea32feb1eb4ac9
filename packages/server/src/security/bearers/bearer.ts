/**
 * Turns the claims of a token into a caller.
 *
 * @module
 */

import { RegistryError, signatureOf } from '@rollcall/protocol'
import type { AccessList, Principal } from '../file/access-list.ts'
import { CALLERS, type Caller } from '../caller.ts'
import { valuesAt, type Claims } from './claims.ts'
import { Rights } from '../rights.ts'

/**
 * The caller for an issuer's token, without its address. `principals` is empty if its claims match
 * no principal.
 */
export type Bearer = Pick<Caller, 'principal' | 'rights'> & {
  readonly [K in 'principals' | 'subject']: NonNullable<Caller[K]>
} & {
  /** Sentences about claims that were ignored, which may explain missing rights. */
  readonly caveats: readonly string[]
}

/**
 * Matches 1 to 255 printable characters, the length that OpenID Connect allows for `sub`. The text
 * becomes part of keys, messages and log lines.
 */
const PRINTABLE = /^[^\p{Cc}\p{Cs}\p{Zl}\p{Zp}\u202a-\u202e\u2066-\u2069]{1,255}$/u
const GROUPS_SHOWN = 20
const UNVERIFIED =
  'The claim "email" is ignored, since "email_verified" is false; verify the address at the issuer.'
const GROUPS_OMITTED =
  'The token has "_claim_names" or "hasgroups" in place of its groups, as it does if they are too many, and a node does not fetch them; ask an operator to let the issuer send only the groups of this application, or to match roles.'

/** The rights of each set of principals in one version of the file. */
const UNITED = new WeakMap<AccessList, Map<string, Rights>>()

export function isPrintable(claim: unknown): claim is string {
  return typeof claim === 'string' && PRINTABLE.test(claim)
}

/**
 * Returns the id of a token's subject, and its display name. `issuer` is the issuer's name in the
 * access file.
 */
export function subjectNamesOf(
  issuer: string,
  claims: Claims,
): { readonly subject: string; readonly user: string | undefined } {
  const { email, preferred_username: username } = withoutUnverified(claims)
  const user = [email, username].find(isPrintable)
  return { subject: `${String(claims['sub'])}@${issuer}`, user }
}

export function bearerOf(list: AccessList, issuer: string, claims: Claims): Bearer {
  const matches = list.claims.match(issuer, withoutUnverified(claims))
  const principal = matches[0]?.name ?? CALLERS.anonymous.principal
  const { subject: id, user } = subjectNamesOf(issuer, claims)
  return {
    principal,
    principals: matches.map(({ name }) => name),
    rights: rightsOf(list, matches),
    subject: { id, user, signature: signatureOf({ principal, subject: id, user }) },
    caveats: [
      ...(hasUnverifiedEmail(claims) ? [UNVERIFIED] : []),
      ...(omitsGroups(claims) ? [GROUPS_OMITTED] : []),
    ],
  }
}

/** Omits an unverified email address, since a person can enter the address of anyone at the issuer. */
function withoutUnverified(claims: Claims): Claims {
  if (!hasUnverifiedEmail(claims)) return claims
  const { email, ...rest } = claims
  // An issuer may use the address as the name of the user.
  const isCopy = String(claims['preferred_username']).toLowerCase() === String(email).toLowerCase()
  return isCopy ? { ...rest, preferred_username: undefined } : rest
}

function hasUnverifiedEmail(claims: Claims): boolean {
  return claims['email'] !== undefined && valuesAt(claims, ['email_verified']).includes('false')
}

/**
 * Whether a token omits its groups. OpenID Connect lets a token refer to a claim that is kept
 * elsewhere, and Entra ID also has the flag `hasgroups`.
 */
function omitsGroups(claims: Claims): boolean {
  return valuesAt(claims, ['_claim_names', 'groups']).length > 0 || claims['hasgroups'] === true
}

/**
 * Returns the combined rights of some principals. Callers with the same principals get the same
 * object, which lets them share watches and caches.
 */
function rightsOf(list: AccessList, matches: readonly Principal[]): Rights {
  const all = matches.map(({ rights }) => rights)
  if (all.length < 2) return all[0] ?? CALLERS.anonymous.rights
  const known = UNITED.get(list) ?? new Map<string, Rights>()
  const key = matches.map(({ name }) => name).join(' ')
  const rights = known.get(key) ?? new Rights([], all)
  UNITED.set(list, known.set(key, rights))
  return rights
}

/** The refusal of a valid token whose claims match no principal. */
export function withoutPrincipal(
  { subject: { id: subject, user }, caveats }: Bearer,
  claims: Claims,
  address: string | undefined,
): RegistryError {
  const all = valuesAt(claims, ['groups']).filter(isPrintable)
  const groups = all.slice(0, GROUPS_SHOWN)
  const more = all.length > groups.length ? ` and ${all.length - groups.length} more` : ''
  const who = JSON.stringify(subject) + (user === undefined ? '' : ` (${user})`)
  const listed = groups.map((group) => JSON.stringify(group)).join(', ')
  const has = listed === '' ? 'no groups' : `the groups ${listed}${more}`
  const refusal = omitsGroups(claims)
    ? `No principal matches the subject ${who}.`
    : `No principal matches the subject ${who}, whose token has ${has}; ask an operator for an entry under "claims" in the access file.`
  return new RegistryError('forbidden', [refusal, ...caveats].join(' '), {
    details: { subject, ...(user && { user }), groups, ...(address && { address }) },
  })
}
