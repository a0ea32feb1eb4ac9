/**
 * The limits of a principal, and how much of them it uses.
 *
 * @module
 */

import { Type, type Static } from 'typebox'
import { Optional } from '../schemas.ts'

export const LIMIT_NAMES = ['instances', 'keyBytes', 'writesPerSecond', 'watchers'] as const

export type LimitName = (typeof LIMIT_NAMES)[number]

/** What a node limits for all callers together. A principal with limits has a share of each. */
export const SHARE_NAMES = [
  'instances',
  'watchers',
  'persistentInstances',
  'sessions',
  'leases',
  'groups',
  'shards',
  'coordinationBytes',
  'resourceBytes',
  'sentinelApps',
  'sentinelBytes',
  'searches',
] as const

export type ShareName = (typeof SHARE_NAMES)[number]

export const LimitUse = Type.Object({
  principal: Type.String(),
  limit: Type.Enum([...new Set([...LIMIT_NAMES, ...SHARE_NAMES])]),
  max: Type.Integer(),
  used: Optional.Integer(
    'How much of the limit is in use. For writes (in the last whole second) and watchers, this covers only this node. Absent while the node is still counting.',
  ),
})
export type LimitUse = Static<typeof LimitUse>

export const Shares = Optional.Array(LimitUse, {
  description:
    'Only for a principal with limits: the shares of node-wide limits that the principal is using.',
})
