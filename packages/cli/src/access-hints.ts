/**
 * Finds entries of a valid access file that are probably mistakes.
 *
 * @module
 */

import type { AccessFile, FilePrincipal } from './server-module.ts'

export function hintsOf({ principals, unusedPolicies }: AccessFile): readonly string[] {
  return [
    ...[...principals.values()].flatMap(hintsFor),
    ...unusedPolicies.map((name) => `No principal has the policy "${name}".`),
  ]
}

function hintsFor({ name, tokens, certificates, networks, rights }: FilePrincipal): string[] {
  const isAnonymous = name === 'anonymous'
  const isForAll = isAnonymous || networks.some((network) => network.endsWith('/0'))
  return [
    !isAnonymous &&
      tokens.length + certificates.length + networks.length === 0 &&
      `No caller can be "${name}"; give it "tokens", "certificate" or "networks".`,
    !isAnonymous && rights.isNone && `"${name}" may do nothing; give it "policies".`,
    isForAll &&
      rights.rules.some(({ may }) => may === 'write') &&
      `Every caller that reaches a node can write as "${name}", without credentials.`,
  ].filter((hint) => hint !== false)
}
