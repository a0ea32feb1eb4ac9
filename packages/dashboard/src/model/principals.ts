/**
 * Derives the texts and warnings that the pages show for principals.
 *
 * @module
 */

import type { LimitUse, PrincipalView } from '@rollcall/protocol'
import type { Texts } from './filter.ts'

/**
 * Conditions of a principal that may need an operator's attention. The filter searches these texts.
 */
export const CONCERNS = [
  'expired token',
  'expiring token',
  'unused token',
  'limit reached',
] as const

export type Concern = (typeof CONCERNS)[number]

/**
 * Returns the usage of a principal's limits and shares. A share replaces the higher limit with the
 * same name.
 */
export function usesOf({ limits = [], shares = [] }: PrincipalView): LimitUse[] {
  return [...new Map([...limits, ...shares].map((use) => [use.limit, use])).values()]
}

export function concernsOf(principal: PrincipalView): Concern[] {
  const { tokens } = principal
  const has: Readonly<Record<Concern, boolean>> = {
    'expired token': tokens.some(({ state }) => state === 'expired'),
    'expiring token': tokens.some(({ state }) => state === 'expiring'),
    'unused token': tokens.some(({ unusedSince }) => unusedSince !== undefined),
    'limit reached': usesOf(principal).some(isReached),
  }
  return CONCERNS.filter((concern) => has[concern])
}

export function isReached({ used, max }: LimitUse): boolean {
  return used !== undefined && used >= max
}

export function policiesOf({ rules }: PrincipalView): string[] {
  return [...new Set(rules.map(({ policy }) => policy))]
}

/** `issuer: company, groups: payments` */
export function claimText(claim: Readonly<Record<string, string>>): string {
  return Object.entries(claim)
    .map(([name, value]) => `${name}: ${value}`)
    .join(', ')
}

export function textsOfPrincipal(principal: PrincipalView): Texts {
  const { name, rules, tokens, certificates, networks, claims } = principal
  return [
    name,
    ...rules.flatMap(({ policy, area, prefix, env }) => [policy, area, prefix, env]),
    ...tokens.flatMap((token) => [token.name, token.id]),
    ...certificates,
    ...networks,
    ...claims.map(claimText),
    ...concernsOf(principal),
  ]
}
