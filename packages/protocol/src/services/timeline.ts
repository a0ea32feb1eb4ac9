/**
 * The answer of `GET /services/{service}/timeline`: why a service had too few instances.
 *
 * @module
 */

import { Type, type Static } from 'typebox'
import { Field, Optional } from '../schemas.ts'
import { HISTORY_EVENTS } from './explain.ts'
import { InstanceStatus } from './instance.ts'

const COUNTS = {
  instanceCount: Field.Integer('The number of visible instances.'),
  upCount: Field.Integer('The number of visible instances that were `up`.'),
}
const AT = Field.Integer('Epoch milliseconds.')

export const TimelineEvent = Type.Object({
  at: AT,
  zone: Type.String(),
  id: Type.String(),
  event: Type.Enum([...HISTORY_EVENTS]),
  detail: Optional.String(),
  status: Optional.Enum(InstanceStatus.enum, {
    description: 'The status after the event. Absent if clients no longer saw the instance.',
  }),
  ...COUNTS,
})
export type TimelineEvent = Static<typeof TimelineEvent>

export const ServiceTimeline = Type.Object({
  env: Type.String(),
  service: Type.String(),
  at: AT,
  ...COUNTS,
  peak: Type.Object(
    { at: AT, ...COUNTS },
    { description: 'The moment with the most instances that were `up`.' },
  ),
  sentences: Type.Array(Type.String(), { description: 'Which instances were missing, and why.' }),
  missing: Type.Array(TimelineEvent, {
    description:
      'The instances that were `up` at the peak, but not at `at`, each with the event that explains it. Up to 200.',
  }),
  missingCount: Type.Integer(),
  events: Field.Array(TimelineEvent, 'The events closest to `at`, the oldest first. Up to 200.'),
  eventCount: Field.Integer('The total number of events in the queried time range.'),
  completeSince: Field.Integer('The time since which the node has recorded all events.'),
  node: Field.String('The node that answers.'),
})
export type ServiceTimeline = Static<typeof ServiceTimeline>
