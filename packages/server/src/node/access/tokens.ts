/**
 * Wires up the parts that deal with static tokens: the record of their last uses, and the gauge of
 * their expiry dates.
 *
 * @module
 */

import type { Actor, Clock, Logger } from '@rollcall/runtime'
import { Principals, type PrincipalsOptions } from '../../bridges/index.ts'
import type { Config } from '../../config/index.ts'
import { TokenUses } from '../../security/index.ts'
import type { Metrics } from '../../telemetry/index.ts'
import type { AccessFile } from './access.ts'
import { datedTokens } from '../checks/access.ts'
import { TokenUseFile } from './token-use-file.ts'

export interface TokenParts extends Pick<PrincipalsOptions, 'shares' | 'cluster'> {
  readonly config: Pick<Config, 'id'>
  readonly folder: string
  readonly access: AccessFile | undefined
  readonly metrics: Pick<Metrics, 'tokenExpiry'>
  readonly clock: Clock
  readonly log: Logger
}

export interface Tokens {
  readonly tokenUses: TokenUses
  readonly principals: Principals
  /** The background tasks to run. Empty without an access file. */
  readonly actors: readonly Actor[]
}

/** The expiry gauge shows at most this many principals: those whose tokens expire first. */
const SERIES_MAX = 100

export async function openTokens(parts: TokenParts): Promise<Tokens> {
  const { config, access: file, metrics, clock } = parts
  const uses = new TokenUses({ node: config.id, file, clock })
  const stored = new TokenUseFile({ ...parts, uses })
  if (file) await stored.read()
  const isStored = () => stored.isStored
  const principals = new Principals({ ...parts, node: config.id, file, uses, isStored })
  metrics.tokenExpiry.collect(() => {
    const first = new Map<string, number>()
    for (const { principal, endsAtMs } of file ? datedTokens(file.current) : []) {
      if (first.size === SERIES_MAX) break
      if (!first.has(principal.name)) first.set(principal.name, endsAtMs / 1_000)
    }
    return first
  })
  return { tokenUses: uses, principals, actors: file ? [stored, principals] : [] }
}
