/**
 * Finds the principals that the claims of a token select.
 *
 * @module
 */

/** The payload of a token. */
export type Claims = Readonly<Record<string, unknown>>

/** The path and the value of a claim. The path has several steps for a nested claim. */
export type Claim = readonly [path: readonly string[], value: string]

/**
 * An entry of `claims` in the access file. It matches a token from its issuer that has all of its
 * claims.
 */
export interface ClaimRule {
  readonly issuer: string
  readonly claims: readonly Claim[]
}

interface Claimant {
  readonly name: string
  readonly claims: readonly ClaimRule[]
}

/**
 * The rules of one issuer whose first claim has the same path, indexed by the value of that claim.
 */
interface Branch<P> {
  readonly path: readonly string[]
  readonly byValue: Map<string, { readonly rule: ClaimRule; readonly principal: P }[]>
}

/** A rule without claims matches every token of its issuer, and is indexed under this claim. */
const ANY: Claim = [[], '']
/** These claims list scopes with spaces between them: `scope` in RFC 9068, `scp` at Entra ID. */
const WORD_LISTS: ReadonlySet<string> = new Set(['scope', 'scp'])

/** Finds rules by their first claim. It must be fast, since all tokens are matched again after a reload. */
export class ClaimIndex<P extends Claimant> {
  readonly #byIssuer = new Map<string, Map<string, Branch<P>>>()

  constructor(principals: readonly P[]) {
    for (const principal of principals) {
      for (const rule of principal.claims) this.#add(rule, principal)
    }
  }

  /** Returns the principals that a token matches, sorted by name. */
  match(issuer: string, claims: Claims): P[] {
    const found = new Set<P>()
    for (const { path, byValue } of this.#byIssuer.get(issuer)?.values() ?? []) {
      const values = path.length === 0 ? [''] : valuesAt(claims, path)
      for (const { rule, principal } of values.flatMap((value) => byValue.get(value) ?? [])) {
        if (rule.claims.every(([at, value]) => valuesAt(claims, at).includes(value)))
          found.add(principal)
      }
    }
    return [...found].sort((left, right) => (left.name < right.name ? -1 : 1))
  }

  #add(rule: ClaimRule, principal: P): void {
    const [[path, value] = ANY] = rule.claims
    const key = JSON.stringify(path)
    const branches = this.#byIssuer.get(rule.issuer) ?? new Map<string, Branch<P>>()
    const branch: Branch<P> = branches.get(key) ?? { path, byValue: new Map() }
    const rules = branch.byValue.get(value) ?? []
    rules.push({ rule, principal })
    branch.byValue.set(value, rules)
    this.#byIssuer.set(rule.issuer, branches.set(key, branch))
  }
}

/**
 * Returns the strings against which a claim is matched: its value, or the elements of a list. For a
 * scope claim, each scope is included too.
 */
export function valuesAt(claims: Claims, path: readonly string[]): string[] {
  let value: unknown = claims
  for (const name of path) {
    if (typeof value !== 'object' || value === null || !Object.hasOwn(value, name)) return []
    value = (value as Claims)[name]
  }
  if (typeof value === 'string' && WORD_LISTS.has(path.join('.')))
    return [value, ...value.split(' ')]
  return [value]
    .flat()
    .filter((one) => ['string', 'number', 'boolean'].includes(typeof one))
    .map(String)
}

/** Returns a rule as the file has it: `{ issuer: company, groups: payments }`. */
export function claimRuleText({ issuer, claims }: ClaimRule): string {
  const texts = claims.map(
    ([path, value]) =>
      `${path.map(quoted).join(': { ')}: ${quoted(value)}${' }'.repeat(path.length - 1)}`,
  )
  return `{ ${[`issuer: ${quoted(issuer)}`, ...texts].join(', ')} }`
}

function quoted(text: string): string {
  return /^\w[\w./@-]*$/.test(text) ? text : `'${text.replaceAll("'", "''")}'`
}
