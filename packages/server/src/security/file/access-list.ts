/**
 * The principals of one version of the access file, indexed by their credentials.
 *
 * @module
 */

import { CALLERS } from '../caller.ts'
import { ClaimIndex, type ClaimRule } from '../bearers/claims.ts'
import type { Issuer } from './issuer-entries.ts'
import { Networks } from '../networks.ts'
import type { PrincipalLimits } from './principal-limits.ts'
import { digestOf, type Rights } from '../rights.ts'
import { digestFormOf, type StaticToken } from './static-tokens.ts'

export interface Principal {
  readonly name: string
  readonly tokens: readonly StaticToken[]
  /** Names in client certificates, in lowercase. */
  readonly certificates: readonly string[]
  /** `ADDRESS/BITS` */
  readonly networks: readonly string[]
  readonly claims: readonly ClaimRule[]
  readonly rights: Rights
  readonly limits?: PrincipalLimits | undefined
}

export interface OwnedToken extends StaticToken {
  readonly principal: Principal
}

export interface PrincipalChange {
  readonly name: string
  readonly action: 'add' | 'change' | 'remove'
}

export const ANONYMOUS = CALLERS.anonymous.principal

/** Returns the hash of a token, in the form in which the access file stores it. */
export function hashToken(token: string): string {
  return `sha256:${digestOf(token)}`
}

export class AccessList {
  readonly principals: ReadonlyMap<string, Principal>
  /** Equal for files that differ only in comments, layout and the order of principals. */
  readonly digest: string
  /** The hash of the bytes of the file, as `sha256sum` prints it. */
  readonly sha256: string
  readonly networks: Networks<Principal>
  readonly issuers: readonly Issuer[]
  readonly claims: ClaimIndex<Principal>
  /** The policies of the file that no principal has. */
  readonly unusedPolicies: readonly string[]
  /** The tokens, by their hash. */
  readonly tokens: ReadonlyMap<string, OwnedToken>
  readonly #byCertificate: ReadonlyMap<string, Principal>
  /**
   * A cache that saves later requests from hashing their token. It cannot grow beyond the tokens in
   * this version of the file.
   */
  readonly #byToken = new Map<string, OwnedToken>()

  constructor(
    principals: readonly Principal[],
    { unusedPolicies, sha256, issuers }: Pick<AccessList, 'unusedPolicies' | 'sha256' | 'issuers'>,
  ) {
    this.issuers = issuers
    this.claims = new ClaimIndex(principals)
    this.sha256 = sha256
    this.unusedPolicies = unusedPolicies
    const by = (field: 'certificates' | 'networks') =>
      new Map(principals.flatMap((one) => one[field].map((text) => [text, one] as const)))
    this.principals = new Map(principals.map((one) => [one.name, one]))
    this.digest = digestOf([...principals.map(digestTextOf).sort(), ...issuers])
    this.networks = new Networks(by('networks'))
    this.tokens = new Map(
      principals.flatMap((principal) =>
        principal.tokens.map((token) => [token.hash, { principal, ...token }] as const),
      ),
    )
    this.#byCertificate = by('certificates')
  }

  /** Returns the principals whose credentials or rights differ from those in an earlier version. */
  changesSince(earlier: AccessList): PrincipalChange[] {
    const names = new Set([...earlier.principals.keys(), ...this.principals.keys()])
    return [...names].flatMap((name): PrincipalChange[] => {
      const before = earlier.principals.get(name)
      const after = this.principals.get(name)
      if (!before || !after) return [{ name, action: after ? 'add' : 'remove' }]
      return digestTextOf(before) === digestTextOf(after) ? [] : [{ name, action: 'change' }]
    })
  }

  byToken(token: string): OwnedToken | undefined {
    const known = this.#byToken.get(token)
    if (known) return known
    const found = this.tokens.get(hashToken(token))
    if (found) this.#byToken.set(token, found)
    return found
  }

  /** Returns the principal for the first of these names that belongs to a principal. */
  byCertificate(names: readonly string[]): Principal | undefined {
    for (const name of names) {
      const found = this.#byCertificate.get(name.toLowerCase())
      if (found) return found
    }
    return undefined
  }
}

function digestTextOf(principal: Principal): string {
  const tokens = principal.tokens.map(digestFormOf)
  // Omit empty claims, so that a file without claims has the same digest as on nodes of earlier
  // releases.
  const claims = principal.claims.length > 0 ? principal.claims : undefined
  return JSON.stringify({ ...principal, tokens, claims, rights: principal.rights.digest })
}
