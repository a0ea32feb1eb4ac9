/**
 * Reads `issuers` of an access file, and the `claims` of its principals.
 *
 * @module
 */

import { isLoopback, isName } from '@rollcall/protocol'
import type { Item, YamlReader } from '@rollcall/protocol/yaml'
import type { Claim, ClaimRule } from '../bearers/claims.ts'

export interface Issuer {
  readonly name: string
  /** The issuer's URL, which equals the claim `iss` in its tokens. */
  readonly url: string
  /** The claim `aud` of a token must contain one of these audiences. */
  readonly audiences: readonly string[]
  /** The client id with which the dashboard and the commands sign in. */
  readonly client: string | undefined
  /** The scopes with which the dashboard and the commands sign in, instead of their defaults. */
  readonly scope?: string
  /** The path of a JWKS file. Without it, the keys are fetched through OpenID Connect discovery. */
  readonly keys: string | undefined
}

export interface SignIn extends Issuer {
  readonly client: string
  /** The discovery document; undefined until the node has reached the issuer once. */
  readonly metadata: Readonly<Record<string, unknown>> | undefined
}

const ISSUERS_MAX = 32
const CLAIM_DEPTH_MAX = 4

/** Whether an answer from this URL cannot be changed on its way: it uses TLS, or is on loopback. */
export function isProtectedUrl(text: string): boolean {
  if (!URL.canParse(text)) return false
  const { protocol, hostname, username, password } = new URL(text)
  if (username + password !== '') return false
  return protocol === 'https:' || (protocol === 'http:' && isLoopback(hostname))
}

/** Returns the issuers, sorted by name. */
export function readIssuers(yaml: YamlReader, item: Item): Issuer[] {
  const entries = [...yaml.entries(item, '"issuers"')]
  if (entries.length > ISSUERS_MAX) yaml.report(item, `the limit is ${ISSUERS_MAX} issuers`)
  const issuers: Issuer[] = []
  for (const [name, entry] of entries) {
    const issuer = readIssuer(yaml, name, entry)
    // Kubernetes clusters have the same URL by default, and only their keys tell them apart.
    const twin = issuers.find(({ url, keys }) => url === issuer.url && keys === issuer.keys)
    if (twin && issuer.url !== '') {
      const remedy = 'give each its own "keys", or keep one with a list as "audience"'
      yaml.report(entry, `"${twin.name}" has the same "url" and the same keys; ${remedy}`)
    }
    issuers.push(issuer)
  }
  return issuers.sort((left, right) => (left.name < right.name ? -1 : 1))
}

function readIssuer(yaml: YamlReader, name: string, item: Item): Issuer {
  if (!isName(name))
    yaml.report(item, 'the name of an issuer must be 1 to 128 of A-Z a-z 0-9 . _ - : /')
  const fields = yaml.fields(item, 'an issuer', ['url', 'audience', 'client', 'scope', 'keys'])
  const optional = (field: Item, problem: string) =>
    field.isMissing ? undefined : yaml.text(field, plain, problem)
  const client = optional(fields.client, '"client" must be the id of a client of the issuer')
  const scope = optional(fields.scope, '"scope" must be scopes with spaces between them')
  if (scope !== undefined && client === undefined)
    yaml.report(fields.scope, '"scope" has no effect without "client"')
  const keys = optional(fields.keys, '"keys" must be the path of a JWKS file')
  const url = yaml.text(fields.url, plain, '"url" must be the claim "iss" of the tokens') ?? ''
  const isCalled = fields.keys.isMissing === true || client !== undefined
  if (url !== '' && isCalled && (!isProtectedUrl(url) || /[?#]/.test(url)))
    yaml.report(fields.url, '"url" must start with https://, or be on loopback, without a query')
  const listed = yaml.list(fields.audience)
  const audiences = (listed.length > 0 ? listed : [fields.audience]).flatMap(
    (one) => yaml.text(one, plain, '"audience" must be the claim "aud" of the tokens') ?? [],
  )
  return { name, url, audiences, client, keys, ...(scope !== undefined && { scope }) }
}

export function readClaimRules(
  yaml: YamlReader,
  item: Item,
  issuers: readonly Issuer[],
): ClaimRule[] {
  return yaml.list(item).flatMap((entry) => {
    const fields = yaml.entries(entry, 'an entry of "claims"')
    const issuer = yaml.text(
      fields.get('issuer') ?? { node: undefined, offset: entry.offset },
      (text) => issuers.find(({ name }) => name === text)?.name,
      'an entry of "claims" needs "issuer", with a name that is defined under "issuers"',
    )
    fields.delete('issuer')
    const claims = [...fields].flatMap(([name, value]) => claimsIn(yaml, [name], value))
    return issuer === undefined ? [] : [{ issuer, claims }]
  })
}

/**
 * Reads the claims under a path. An empty value is reported as a problem, because without that
 * claim the entry would match more tokens.
 */
function claimsIn(yaml: YamlReader, path: readonly string[], item: Item): Claim[] {
  const inner = path.length < CLAIM_DEPTH_MAX && yaml.isMap(item) && yaml.entries(item, 'a claim')
  if (inner && inner.size > 0)
    return [...inner].flatMap(([name, value]) => claimsIn(yaml, [...path, name], value))
  const value = yaml.text(item, plain, 'a claim must be one text; write an entry for each value')
  if (value?.endsWith('*')) yaml.report(item, 'a claim has no wildcard; write the whole value')
  return value === undefined ? [] : [[path, value]]
}

function plain(text: string): string | undefined {
  return /^\P{C}{1,2048}$/u.test(text) ? text : undefined
}
