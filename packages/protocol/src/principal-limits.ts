/**
 * The limits of a principal, and how much of them it uses.
 *
 * @module
 */

import { Type, type Static } from 'typebox'

export const LIMIT_NAMES = ['instances', 'keyBytes', 'writesPerSecond', 'watchers'] as const

export type LimitName = (typeof LIMIT_NAMES)[number]

export const LimitUse = Type.Object({
  principal: Type.String(),
  limit: Type.Enum([...LIMIT_NAMES]),
  max: Type.Integer(),
  used: Type.Optional(
    Type.Integer({
      description:
        'Writes of the last whole second and watchers are those of this node. Absent while the node counts.',
    }),
  ),
})
export type LimitUse = Static<typeof LimitUse>
