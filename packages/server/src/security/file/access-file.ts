/**
 * Parses the text of an access file. A mistake could grant too much, so the parser never guesses.
 *
 * @module
 */

import { AREAS, isName, LEVELS, storedName, type AccessRule, type Area } from '@rollcall/protocol'
import { YamlReader, type Item } from '@rollcall/protocol/yaml'
import { AccessList, ANONYMOUS, type Principal } from './access-list.ts'
import { BUILT_IN_POLICIES, CALLERS } from '../caller.ts'
import { readClaimRules, readIssuers, type Issuer } from './issuer-entries.ts'
import { parseNetwork } from '../networks.ts'
import { readLimits } from './principal-limits.ts'
import { digestOf, Policy, Rights } from '../rights.ts'
import { readTokens } from './static-tokens.ts'

const RESERVED: readonly string[] = [CALLERS.root.principal, CALLERS.node.principal]
/** The areas whose rules apply to the whole area, because it contains no names. */
const WHOLE: ReadonlySet<Area> = new Set(['metrics', 'operator'])
const NAME_FORM = '1 to 128 of A-Z a-z 0-9 . _ - : /'

type Parse = (text: string) => string | undefined

const CREDENTIALS = {
  tokens: {
    parse: (text) => (/^sha256:[\da-f]{64}$/i.test(text) ? text.toLowerCase() : undefined),
    form: 'sha256:HEX, not the token itself; "rollcall access token NAME" prints an entry',
  },
  certificate: {
    parse: (text) => (/^[^*\p{C}]{1,2048}$/u.test(text) ? text.toLowerCase() : undefined),
    form: 'a name in a client certificate, without wildcards',
  },
  networks: { parse: parseNetwork, form: 'an IP address or a network such as 10.1.0.0/16' },
} satisfies Record<string, { readonly parse: Parse; readonly form: string }>

/** A valid file as plain data, so that another thread can read it. */
export interface AccessContent {
  readonly policies: readonly (readonly [name: string, rules: readonly AccessRule[]])[]
  readonly principals: readonly NamedPolicies[]
  readonly issuers: readonly Issuer[]
  readonly unusedPolicies: readonly string[]
  readonly sha256: string
}

/** A principal with the sorted names of its policies. */
type NamedPolicies = Omit<Principal, 'rights'> & { readonly policies: readonly string[] }

/** Parses and indexes an access file at once. Throws the same errors as `readAccessContent`. */
export function parseAccessFile(path: string, text: string, bytes?: Uint8Array): AccessList {
  const steps = indexAccess(readAccessContent(path, text, bytes))
  for (;;) {
    const { done, value } = steps.next()
    if (done === true) return value
  }
}

/**
 * Parses an access file. Throws `invalid_argument` with the problems and their lines. No message
 * contains a token.
 */
export function readAccessContent(path: string, text: string, bytes?: Uint8Array): AccessContent {
  const yaml = new YamlReader(path, text)
  const reader = new AccessReader(yaml)
  // The parser misreads the text after a syntax error, which would add false problems.
  const principals = yaml.problems.length === 0 ? reader.read() : []
  yaml.demandNoProblems('The access file')
  const sha256 = digestOf(bytes ?? text)
  const policies = [...reader.policies]
  const unusedPolicies = [...reader.unusedPolicies]
  return { policies, principals, issuers: reader.issuers, unusedPolicies, sha256 }
}

/**
 * Builds the `AccessList` in steps. Each step yields the number of rules that it processed, so that
 * the caller can pause.
 */
export function* indexAccess(content: AccessContent): Generator<number, AccessList> {
  const policies = new Map(BUILT_IN_POLICIES)
  for (const [name, rules] of content.policies) {
    policies.set(name, new Policy(rules))
    yield 1 + rules.length
  }
  const shared = new Map<string, Rights>()
  const principals: Principal[] = []
  for (const { policies: names, ...principal } of content.principals) {
    const key = names.join(' ')
    const rights = shared.get(key) ?? new Rights(names.flatMap((one) => policies.get(one) ?? []))
    shared.set(key, rights)
    principals.push({ ...principal, rights })
    yield 1
  }
  return new AccessList(principals, content)
}

class AccessReader {
  readonly policies = new Map<string, readonly AccessRule[]>()
  readonly unusedPolicies = new Set<string>()
  issuers: readonly Issuer[] = []
  readonly #yaml: YamlReader
  /** The principal of each token, certificate and network. */
  readonly #owners = new Map<string, string>()

  constructor(yaml: YamlReader) {
    this.#yaml = yaml
  }

  read(): readonly NamedPolicies[] {
    const yaml = this.#yaml
    const { principals, policies, issuers } = yaml.fields(yaml.root, 'the file', [
      'principals',
      'policies',
      'issuers',
    ])
    this.issuers = readIssuers(yaml, issuers)
    // An empty file is more likely an interrupted copy than a decision to refuse everybody.
    if (!principals.node)
      yaml.report(principals, '"principals" is missing; write "principals: {}" for none')
    for (const [name, item] of yaml.entries(policies, '"policies"')) this.#readPolicy(name, item)
    const entries = [...yaml.entries(principals, '"principals"')]
    return entries.map(([name, item]) => this.#principal(name, item))
  }

  #readPolicy(name: string, item: Item): void {
    const yaml = this.#yaml
    if (!isName(name)) yaml.report(item, `the name of a policy must be ${NAME_FORM}`)
    if (BUILT_IN_POLICIES.has(name))
      yaml.report(item, `the policy "${name}" is built in; choose another name`)
    const rules = yaml.list(item).flatMap((rule) => this.#rule(name, rule) ?? [])
    this.policies.set(name, rules)
    this.unusedPolicies.add(name)
  }

  #rule(policy: string, item: Item): AccessRule | undefined {
    const yaml = this.#yaml
    const fields = yaml.fields(item, 'a rule', ['area', 'prefix', 'env', 'may'])
    const area = yaml.text(fields.area, oneOf(AREAS), `"area" must be one of ${AREAS.join(', ')}`)
    const may = yaml.text(fields.may, oneOf(LEVELS), `"may" must be one of ${LEVELS.join(', ')}`)
    if (area === undefined || may === undefined) return undefined
    const prefix = this.#prefix(area, fields.prefix)
    // An empty value must not mean every env.
    if (fields.env.isMissing) return { policy, area, prefix, may }
    const parseEnv: Parse = (text) =>
      area === 'services' && isName(storedName(text)) ? storedName(text) : undefined
    const env = yaml.text(
      fields.env,
      parseEnv,
      '"env" must be the name of an env, in a rule for services; omit it for all envs',
    )
    return { policy, area, prefix, env: env ?? '', may }
  }

  #prefix(area: Area, item: Item): string {
    const yaml = this.#yaml
    if (WHOLE.has(area) && !item.node) return ''
    const prefix =
      yaml.text(item, String, `"prefix" must be text; write prefix: '' for all names`) ?? ''
    if (prefix.endsWith('*')) yaml.report(item, 'a prefix has no wildcard; omit the "*"')
    else if (WHOLE.has(area) && prefix !== '')
      yaml.report(item, `the area ${area} has no names; omit "prefix"`)
    if (area === 'services') return storedName(prefix)
    return area === 'namespaces' ? prefix.normalize().replaceAll(/^\/|\/$/g, '') : prefix
  }

  #principal(name: string, item: Item): NamedPolicies {
    const yaml = this.#yaml
    if (!isName(name)) yaml.report(item, `the name of a principal must be ${NAME_FORM}`)
    if (RESERVED.includes(name))
      yaml.report(item, `the principal "${name}" is built in; choose another name`)
    const fields = yaml.fields(item, 'a principal', [
      'tokens',
      'certificate',
      'networks',
      'claims',
      'policies',
      'limits',
    ])
    const read = (key: keyof typeof CREDENTIALS) =>
      yaml.list(fields[key]).flatMap((one) => this.#credential(name, key, one) ?? [])
    if (name === ANONYMOUS && fields.claims.node)
      yaml.report(fields.claims, `"${name}" is for callers without a token; omit "claims"`)
    return {
      name,
      tokens: readTokens(yaml, fields.tokens, (one) => this.#credential(name, 'tokens', one)),
      certificates: read('certificate'),
      networks: read('networks'),
      claims: readClaimRules(yaml, fields.claims, this.issuers),
      policies: this.#policiesIn(fields.policies),
      limits: readLimits(yaml, fields.limits),
    }
  }

  #credential(name: string, key: keyof typeof CREDENTIALS, item: Item): string | undefined {
    const yaml = this.#yaml
    const { parse, form } = CREDENTIALS[key]
    const text = yaml.text(item, parse, `an entry of "${key}" must be ${form}`)
    if (text === undefined) return undefined
    if (name === ANONYMOUS)
      yaml.report(item, `"${name}" is every caller that no other principal matches; omit "${key}"`)
    const owner = this.#owners.get(`${key} ${text}`) ?? name
    if (owner !== name)
      yaml.report(item, `"${owner}" has the same entry in "${key}"; give it to one principal`)
    this.#owners.set(`${key} ${text}`, owner)
    return text
  }

  #policiesIn(item: Item): string[] {
    const yaml = this.#yaml
    const known: Parse = (name) =>
      this.policies.has(name) || BUILT_IN_POLICIES.has(name) ? name : undefined
    const problem = `a policy must be defined under "policies", or be one of ${[...BUILT_IN_POLICIES.keys()].join(', ')}`
    const names = [
      ...new Set(yaml.list(item).flatMap((one) => yaml.text(one, known, problem) ?? [])),
    ].sort()
    for (const name of names) this.unusedPolicies.delete(name)
    return names
  }
}

function oneOf<Word extends string>(words: readonly Word[]): (text: string) => Word | undefined {
  return (text) => words.find((word) => word === text)
}
