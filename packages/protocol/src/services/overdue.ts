/**
 * Instances that are still listed, although their heartbeats have stopped.
 *
 * @module
 */

import { Type, type Static } from 'typebox'

export const OverdueInstance = Type.Object({
  zone: Type.String(),
  id: Type.String(),
  lastRenewedAt: Type.Optional(
    Type.Integer({
      description:
        'Epoch milliseconds. Absent if the node that received its heartbeats is lost or has restarted.',
    }),
  ),
  expiresAt: Type.Integer({
    description: 'Epoch milliseconds at which its ttl ends, unless a heartbeat arrives.',
  }),
})
export type OverdueInstance = Static<typeof OverdueInstance>

export const OverdueList = Type.Object({
  count: Type.Integer(),
  instances: Type.Array(OverdueInstance, { description: 'Up to 5,000 of them.' }),
  unanswered: Type.Array(Type.String(), {
    description:
      'Nodes that receive heartbeats of this service, and did not answer within a second or run a release that cannot answer.',
  }),
})
export type OverdueList = Static<typeof OverdueList>
