/**
 * Services in requests and responses.
 *
 * @module
 */

import { Type, type Static } from 'typebox'
import { closedObject, Field, Optional, pageOf } from '../schemas.ts'
import { Instance } from './instance.ts'

const PROTECTION_REASONS = ['mass_lapse', 'node_mass_lapse', 'isolated'] as const

export const Protected = Type.Union(
  [
    Type.Null(),
    Type.Object({
      reason: Type.Enum([...PROTECTION_REASONS]),
      since: Field.Integer('Epoch milliseconds.'),
      held: Field.Integer('Number of instances that are kept although their deadline has passed.'),
      endsAt: Field.Integer(
        'When protection ends at the latest, in epoch milliseconds. It may end earlier.',
      ),
    }),
  ],
  { description: 'Why lapsed instances are kept; null if the service is not protected.' },
)
export type Protected = Static<typeof Protected>

export const SiteChoice = Type.Object(
  {
    policy: Type.Enum(['all', 'own-first', 'own'], {
      description: 'The option `--sites` of the node, or `own` if the service must not fall back.',
    }),
    fallback: Optional.String("The site that callers use in place of the node's own."),
    others: Type.Array(Type.String(), { description: 'The sites that are linked to the node.' }),
  },
  {
    description:
      'Which sites a caller should use, regardless of the filters. Absent if no other site has the service.',
  },
)
export type SiteChoice = Static<typeof SiteChoice>

export const ServiceSummary = Type.Object({
  service: Type.String(),
  env: Type.String(),
  instanceCount: Type.Integer(),
  upCount: Field.Integer(
    'The number of instances that get traffic: up, with a weight above 0, and neither held nor unreachable.',
  ),
  zones: Type.Record(Type.String(), Type.Integer(), {
    description: 'The number of instances in each zone.',
  }),
  revision: Type.Integer(),
  protected: Protected,
})
export type ServiceSummary = Static<typeof ServiceSummary>

export const ServiceList = pageOf({ services: Type.Array(ServiceSummary) })
export type ServiceList = Static<typeof ServiceList>

export const ServiceView = Type.Object({
  service: Type.String(),
  env: Type.String(),
  revision: Type.Integer(),
  token: Field.String('Opaque; send it as `after` to get only later changes.'),
  protected: Protected,
  sites: Type.Optional(SiteChoice),
  instances: Type.Array(Instance),
})
export type ServiceView = Static<typeof ServiceView>

export const PROTECTION_ACTIONS = ['end', 'forbid', 'allow'] as const
export type ProtectionAction = (typeof PROTECTION_ACTIONS)[number]

export const ProtectionBody = closedObject({ action: Type.Enum([...PROTECTION_ACTIONS]) })
export type ProtectionBody = { action: ProtectionAction }

export const ProtectionAnswer = Type.Object({ protected: Protected, forbidden: Type.Boolean() })
export type ProtectionAnswer = Static<typeof ProtectionAnswer>

export const OverdueInstance = Type.Object({
  zone: Type.String(),
  id: Type.String(),
  lastRenewedAt: Optional.Integer(
    'Epoch milliseconds. Absent if the node that received its heartbeats is unreachable or has restarted.',
  ),
  expiresAt: Field.Integer(
    "Epoch milliseconds at which the instance's ttl expires, unless a heartbeat arrives.",
  ),
})
export type OverdueInstance = Static<typeof OverdueInstance>

export const OverdueList = Type.Object({
  count: Type.Integer(),
  instances: Type.Array(OverdueInstance, { description: 'Up to 5,000 of the overdue instances.' }),
  unanswered: Type.Array(Type.String(), {
    description:
      'Nodes that receive heartbeats of this service, and did not answer within a second or run a release that cannot answer.',
  }),
})
export type OverdueList = Static<typeof OverdueList>
