/**
 * Finds entries of a valid access file that are probably mistakes.
 *
 * @module
 */

import type { AccessFile, FilePrincipal } from './server-module.ts'

export function hintsOf({ principals, issuers, unusedPolicies }: AccessFile): readonly string[] {
  const used = new Set(
    [...principals.values()].flatMap(({ claims }) => claims.map(({ issuer }) => issuer)),
  )
  return [
    ...[...principals.values()].flatMap(hintsFor),
    ...unusedPolicies.map((name) => `No principal has the policy "${name}".`),
    ...issuers
      .filter(({ name }) => !used.has(name))
      .map(({ name }) => `No principal has "claims" of the issuer "${name}".`),
  ]
}

function hintsFor({
  name,
  tokens,
  certificates,
  networks,
  claims,
  rights,
}: FilePrincipal): string[] {
  const isAnonymous = name === 'anonymous'
  const isForAll = isAnonymous || networks.some((network) => network.endsWith('/0'))
  return [
    !isAnonymous &&
      tokens.length + certificates.length + networks.length + claims.length === 0 &&
      `No caller can be "${name}"; give it "tokens", "certificate" or "networks".`,
    !isAnonymous && rights.isNone && `"${name}" may do nothing; give it "policies".`,
    isForAll &&
      rights.rules.some(({ may }) => may === 'write') &&
      `Every caller that reaches a node can write as "${name}", without credentials.`,
    ...claims.map(
      (rule) =>
        rule.claims.length === 0 &&
        `Everybody who gets a token from the issuer "${rule.issuer}" is "${name}"; add a claim, such as "groups" or "sub".`,
    ),
  ].filter((hint) => hint !== false)
}
