/**
 * What clients write and read of an instance.
 *
 * A value that does not match these schemas causes `invalid_argument`. The server checks the limits
 * that cause `limit_exceeded` itself, see `limits.ts`.
 *
 * @module
 */

import { Type, type Static } from 'typebox'
import { SUBJECT_FIELDS } from '../access/subject.ts'
import { LIMITS } from '../limits.ts'
import { ADDRESS_PATTERN, NAME_PATTERN } from '../names.ts'
import { closedObject, Field, nullable, Optional } from '../schemas.ts'
import { Check } from './check.ts'

export const INSTANCE_STATUSES = ['up', 'starting', 'out_of_service', 'down'] as const

export const Name = Type.String({
  minLength: 1,
  maxLength: LIMITS.nameMaxLength,
  pattern: NAME_PATTERN,
  description: '1 to 128 of `A-Z a-z 0-9 . _ - : /`, without `..` or a leading slash.',
})

export const InstanceStatus = Type.Enum([...INSTANCE_STATUSES], {
  description: 'Clients should send traffic only to instances that are `up`.',
})
export type InstanceStatus = (typeof INSTANCE_STATUSES)[number]

const Metadata = Type.Record(Type.String(), Type.String(), {
  description: 'Up to 128 pairs, 48 KiB of UTF-8 in all. Default: none.',
})
const Tags = Type.Array(Type.String({ minLength: 1 }), {
  description:
    'Up to 256 tags of at most 4,096 characters each, and 49,152 characters in total. Default: none.',
})
const Addresses = Type.Array(Type.String({ pattern: ADDRESS_PATTERN }), {
  description:
    'Where the instance listens: up to 16 of `scheme://host:port` with an optional path, a port from 1 to 65535, and IPv6 addresses in brackets.',
})
const Weight = Type.Integer({
  minimum: 0,
  maximum: LIMITS.weightMax,
  description: 'Share of traffic relative to the other instances; default 1.',
})
const TtlMs = Type.Integer({
  minimum: LIMITS.ttlMinMs,
  maximum: LIMITS.ttlMaxMs,
  description:
    'How long the instance lives without a renewal; renew it after a third of this time. Default 90,000.',
})

export const Session = Type.Integer({
  minimum: LIMITS.sessionMin,
  description:
    'The start time of the client process, at most 23 hours ahead of the clock of the node. It distinguishes a process from its successor, in whatever order their requests arrive.',
})

export const RegisterBody = closedObject({
  addresses: Addresses,
  hostname: Optional.String({ minLength: 1, maxLength: LIMITS.hostnameMaxLength }),
  version: Optional.String({ maxLength: LIMITS.versionMaxLength }),
  weight: Type.Optional(Weight),
  tags: Type.Optional(Tags),
  metadata: Type.Optional(Metadata),
  status: Type.Optional(InstanceStatus),
  statusReason: Optional.String({
    maxLength: LIMITS.statusReasonMaxLength,
    description: 'Why the instance has this status, such as the result of a failed check.',
  }),
  ttlMs: Type.Optional(TtlMs),
  session: Type.Optional(Session),
  persistent: Optional.Boolean(
    'If true, the instance needs no renewals, and stays until it is cancelled by a request without `session`. The `session` of the registration is ignored.',
  ),
  checks: Optional.Array(Check, 'Up to 8 health checks, which the nodes run. Needs `persistent`.'),
  removeAfterDownMs: Optional.Integer({
    minimum: LIMITS.checkIntervalMinMs,
    maximum: Number.MAX_SAFE_INTEGER,
    description:
      'Cancels the instance when its checks have been failing for this many milliseconds, at least 1,000. Needs `checks`.',
  }),
  discovery: Optional.Object(
    {
      processAgeMs: Type.Integer({ minimum: 0 }),
      listenerAgeMs: Type.Integer({ minimum: 0 }),
    },
    'Sent only by agents: how many milliseconds ago the listening process started, and the agent first saw it listen. The node uses both to tell whether a registration at the same port belongs to this process.',
  ),
})
export type RegisterBody = Static<typeof RegisterBody>
export type DiscoveryAges = NonNullable<RegisterBody['discovery']>

const MetadataPatch = Type.Record(Type.String(), nullable(Type.String()))

/** A merge patch (RFC 7396) by an operator: null removes the override or a metadata pair. */
export const PatchBody = closedObject({
  statusOverride: Type.Optional(nullable(InstanceStatus)),
  metadata: Type.Optional(nullable(MetadataPatch)),
  weight: Type.Optional(nullable(Weight)),
  exactWeight: Optional.Number({
    minimum: 0,
    maximum: LIMITS.weightMax,
    description:
      'Sets a fractional weight. Give only one of `weight`, `exactWeight` and `resetWeight`.',
  }),
  resetWeight: Optional.Boolean(
    'If true, the instance returns to the weight that its client registered.',
  ),
})
export type PatchBody = Static<typeof PatchBody>

export const PROTOCOLS = [
  'native',
  'bilibili',
  'article',
  'eureka',
  'consul',
  'nacos',
  'lodastack',
  'sentinel',
] as const
export type Protocol = (typeof PROTOCOLS)[number]

export const CHECK_STATUSES = ['passing', 'warning', 'critical'] as const
export type CheckStatus = (typeof CHECK_STATUSES)[number]

export const InstanceCheck = Type.Object({
  id: Type.String(),
  kind: Type.Enum(['called', 'reported'], {
    description: '`called`: the nodes run the check. `reported`: a client reports its results.',
  }),
  status: Type.Enum([...CHECK_STATUSES], {
    description: 'An instance stays `up` with `warning`. A check without a result is `critical`.',
  }),
  note: Field.String('The note of the last report, or why the check fails.'),
  since: Optional.Integer('Epoch milliseconds; the last change of `status`.'),
  ttlMs: Optional.Integer('The longest time between two reports.'),
  ofNode: Optional.String(
    'The Consul node to which this check belongs. The check applies to all services of that node.',
  ),
  reportedBy: Optional.String(
    'The principal that reported this state, if a different principal registered the instance.',
  ),
})
export type InstanceCheck = Static<typeof InstanceCheck>

export const Instance = Type.Object(
  {
    service: Type.String(),
    env: Type.String(),
    zone: Type.String(),
    id: Type.String(),
    hostname: Type.String(),
    addresses: Type.Array(Type.String()),
    version: Type.String(),
    weight: Field.Integer(
      "The effective weight: the operator's weight if one is set, otherwise the client's weight.",
    ),
    exactWeight: Optional.Number(
      'The exact weight. Only present if it is fractional; `weight` is then rounded.',
    ),
    keepsWeightKey: Optional.Boolean(
      "True if the metadata key `weight` was set after an operator's weight, which therefore does not replace it for Eureka, Consul and bilibili clients; otherwise absent.",
    ),
    tags: Type.Array(Type.String()),
    metadata: Type.Record(Type.String(), Type.String()),
    status: Type.Enum([...INSTANCE_STATUSES], {
      description: 'The effective status: the override if there is one.',
    }),
    statusReason: Optional.String(
      'The reason for the status, from the client or from a failed check. Absent while the status is overridden.',
    ),
    statusOverride: Optional.Enum(
      [...INSTANCE_STATUSES],
      'The status that an operator has set, if any.',
    ),
    clientValues: Optional.Object(
      {
        status: Optional.Enum([...INSTANCE_STATUSES]),
        weight: Type.Optional(Type.Number()),
        metadata: Type.Optional(MetadataPatch),
      },
      'For each field that an operator has overridden, the value that the client registered. In `metadata`, null means that the client did not register that key.',
    ),
    persistent: Optional.Boolean('True if the instance stays without renewals; otherwise absent.'),
    connected: Optional.Boolean(
      'True if the instance lives as long as a connection of its client to `home`; otherwise absent.',
    ),
    protocol: Optional.String(
      `The protocol that registered the instance, if known: ${PROTOCOLS.join(', ')}.`,
    ),
    registeredBy: Optional.Object(
      {
        principal: Optional.String(),
        ...SUBJECT_FIELDS,
        address: Optional.String(),
      },
      'The caller that registered the instance, if known. Only in the read of one instance, and in `explain`.',
    ),
    aliases: Optional.Array(Type.String(), {
      description:
        "Other names under which Eureka, Consul and DNS clients find the instance. They come from Eureka's `vipAddress`.",
    }),
    checkStates: Optional.Array(InstanceCheck, {
      description:
        'The checks that each have a separate state, such as the checks that Consul clients register.',
    }),
    ttlMs: Type.Integer(),
    registeredAt: Field.Integer(
      'Epoch milliseconds; when its current process first registered the instance.',
    ),
    upSince: Field.Integer('The time since which the client has reported `up`, or 0.'),
    home: Field.String(
      "The node that tracks the instance's deadline. A move to another home does not count as a change, so that the loss of a node does not wake watchers. Lists and watches may therefore name the previous home; a read of one instance names the current home.",
    ),
    contentVersion: Field.Integer('Increases when the client or an operator changes the instance.'),
    revision: Field.Integer(
      "The revision of the instance's last visible change on the node that answers.",
    ),
    heldSince: Optional.Integer(
      "When the instance's deadline passed. Present while protection keeps the instance; clients should prefer other instances.",
    ),
    homeZone: Optional.String(
      "The site of the instance's home node, if that is not the site of the node that answers.",
    ),
    unreachableSince: Optional.Integer(
      'The time since which `homeZone` has been unreachable. The instance may no longer be running; clients should prefer other instances.',
    ),
    lastRenewedAt: Optional.Integer(
      'The time of the last renewal. Only in the read of one instance, if the node knows it.',
    ),
  },
  { title: 'instance' },
)
export type Instance = Static<typeof Instance>
