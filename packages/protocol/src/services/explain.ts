/**
 * The answer of `GET /explain`: why a service or an instance is listed or missing.
 *
 * @module
 */

import { Type, type Static } from 'typebox'
import { Field, Optional } from '../schemas.ts'
import { ConsumerSummary } from './consumers.ts'
import { Instance, InstanceStatus } from './instance.ts'
import { OverdueInstance } from './service.ts'
import { TRAFFIC_STATES } from './traffic.ts'

export const VERDICTS = [
  'visible',
  'never_registered',
  'other_env',
  'other_zone',
  'cancelled',
  'evicted',
  'hidden',
  'held_by_status',
  'protected',
  'unknown',
] as const
export type Verdict = (typeof VERDICTS)[number]

export const HISTORY_EVENTS = [
  'registered',
  'replaced',
  'loaded',
  'claimed',
  'content_set',
  'override_set',
  'override_lifted',
  'held',
  'renewed_while_held',
  'released',
  'hidden',
  'shown',
  'evicted',
  'refuted',
  'cancelled',
] as const
export type HistoryEventName = (typeof HISTORY_EVENTS)[number]

/** The display texts of the events. */
export const EVENT_WORDS: Readonly<Record<HistoryEventName, string>> = {
  registered: 'registered',
  replaced: 'replaced by a new process or connection',
  loaded: 'loaded from disk',
  claimed: 'heartbeats moved',
  content_set: 'details changed',
  override_set: 'status overridden',
  override_lifted: 'override removed',
  held: 'kept by protection',
  renewed_while_held: 'heartbeats resumed',
  released: 'no longer kept',
  hidden: 'hidden',
  shown: 'shown again',
  evicted: 'evicted',
  refuted: 'found alive',
  cancelled: 'cancelled',
}

const HistoryEvent = Type.Object({
  at: Field.Integer('Epoch milliseconds.'),
  event: Type.Enum([...HISTORY_EVENTS]),
  node: Type.String(),
  detail: Optional.String(),
})

export const SimilarName = Type.Object({
  env: Type.String(),
  service: Type.String(),
  zone: Optional.String('Only for an instance.'),
  id: Optional.String('Only for an instance.'),
})
export type SimilarName = Static<typeof SimilarName>

const OtherInstance = Type.Object({
  service: Type.String(),
  zone: Type.String(),
  id: Type.String(),
  status: InstanceStatus,
})

export const Explanation = Type.Object({
  verdict: Type.Enum([...VERDICTS]),
  sentence: Field.String('The verdict as a sentence, with what to do about it.'),
  instance: Type.Optional(Instance),
  traffic: Optional.Object(
    {
      state: Type.Enum([...TRAFFIC_STATES], {
        description:
          '`up` gets traffic. `zero_weight`, `held` and `unreachable` get traffic only while no instance is in a state that comes earlier in the list of values.',
      }),
      share: Optional.Number(
        "The instance's share of the traffic, from 0 to 1, for the callers at the site of the node that follow weights. Absent in a service of more than 2,000 instances.",
      ),
    },
    'Whether `instance` gets traffic.',
  ),
  overdue: Optional.Object(
    OverdueInstance.properties,
    'Only if the heartbeat of `instance` is overdue.',
  ),
  elsewhere: Type.Array(
    Type.Object({ env: Type.String(), zone: Type.String(), id: Type.String() }),
  ),
  duplicates: Optional.Array(
    OtherInstance,
    'For a query with an id: up to 20 other instances that list the same program, since they have the same address and port. Their service may be another spelling of the name. A drain by id does not change them.',
  ),
  agentCopies: Optional.Array(
    OtherInstance,
    'For a query with an id: the instances that an agent lists for the same address and port, in services with other names. A drain by id does not change them.',
  ),
  similar: Optional.Array(SimilarName, {
    description:
      'For an unknown name: up to 5 visible names that differ from it in letter case, in `-`, `_` and `.`, or by one typing error, the closest first.',
  }),
  askedBy: Optional.Object(
    ConsumerSummary.properties,
    'The consumers of the service, if it has no instance that is up. Only for callers that may write the service.',
  ),
  weightWarning: Optional.String(
    'If the instances of the service have different weights: the last part of `sentence`, which names the consumers that may ignore weights. Only for callers that may write the service.',
  ),
  history: Type.Array(HistoryEvent, { description: 'Up to 64 events, oldest first.' }),
  node: Field.String('The node that answers.'),
})
export type Explanation = Static<typeof Explanation>
