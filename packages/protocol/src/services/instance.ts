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
  description: 'Up to 256 tags of 4,096 characters, 49,152 in all. Default: none.',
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
    'How long the instance lives without a renewal; renew after a third of it. Default 90,000.',
})

export const Session = Type.Integer({
  minimum: LIMITS.sessionMin,
  description:
    'The start time of the client process, at most 23 hours ahead of the clock of the node. It distinguishes a process from its successor, in whatever order their requests arrive.',
})

const closed = { additionalProperties: false } as const

export const RegisterBody = Type.Object(
  {
    addresses: Addresses,
    hostname: Type.Optional(Type.String({ minLength: 1, maxLength: LIMITS.hostnameMaxLength })),
    version: Type.Optional(Type.String({ maxLength: LIMITS.versionMaxLength })),
    weight: Type.Optional(Weight),
    tags: Type.Optional(Tags),
    metadata: Type.Optional(Metadata),
    status: Type.Optional(InstanceStatus),
    statusReason: Type.Optional(
      Type.String({
        maxLength: LIMITS.statusReasonMaxLength,
        description: 'Why the instance has this status, such as the result of a failed check.',
      }),
    ),
    ttlMs: Type.Optional(TtlMs),
    session: Type.Optional(Session),
    persistent: Type.Optional(
      Type.Boolean({
        description:
          'The instance needs no renewals, and stays until a cancel without a session. `session` is ignored.',
      }),
    ),
    checks: Type.Optional(
      Type.Array(Check, { description: 'Up to 8, which the nodes run. Needs `persistent`.' }),
    ),
    removeAfterDownMs: Type.Optional(
      Type.Integer({
        minimum: LIMITS.checkIntervalMinMs,
        maximum: Number.MAX_SAFE_INTEGER,
        description:
          'Cancels the instance when its checks have failed for so long, at least 1,000. Needs `checks`.',
      }),
    ),
  },
  closed,
)
export type RegisterBody = Static<typeof RegisterBody>

const MetadataPatch = Type.Record(Type.String(), Type.Union([Type.String(), Type.Null()]))

/** A merge patch (RFC 7396) by an operator: null removes the override, a metadata pair or the weight of an operator. */
export const PatchBody = Type.Object(
  {
    statusOverride: Type.Optional(Type.Union([InstanceStatus, Type.Null()])),
    metadata: Type.Optional(Type.Union([MetadataPatch, Type.Null()])),
    weight: Type.Optional(
      Type.Union([Type.Number({ minimum: 0, maximum: LIMITS.weightMax }), Type.Null()]),
    ),
  },
  closed,
)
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
    description: 'Whether the nodes run it, or a client reports its results.',
  }),
  status: Type.Enum([...CHECK_STATUSES], {
    description: 'An instance stays `up` with `warning`. A check without a result is `critical`.',
  }),
  note: Type.String({ description: 'The note of the last report, or why the check fails.' }),
  since: Type.Optional(
    Type.Integer({ description: 'Epoch milliseconds; the last change of `status`.' }),
  ),
  ttlMs: Type.Optional(Type.Integer({ description: 'The longest time between two reports.' })),
  ofNode: Type.Optional(
    Type.String({
      description: 'The node of Consul that has this check. It counts for all its services.',
    }),
  ),
  reportedBy: Type.Optional(
    Type.String({
      description:
        'The principal that reported this state, if another one registered the instance.',
    }),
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
    weight: Type.Integer({ description: 'The effective weight: that of an operator, if set.' }),
    exactWeight: Type.Optional(
      Type.Number({ description: 'Only if the weight has a fraction, which `weight` rounds.' }),
    ),
    tags: Type.Array(Type.String()),
    metadata: Type.Record(Type.String(), Type.String()),
    status: Type.Enum([...INSTANCE_STATUSES], {
      description: 'The effective status: the override if there is one.',
    }),
    statusReason: Type.Optional(
      Type.String({ description: 'From its client or a failed check; absent during an override.' }),
    ),
    statusOverride: Type.Optional(
      Type.Enum([...INSTANCE_STATUSES], { description: 'Only if an operator has set it.' }),
    ),
    clientValues: Type.Optional(
      Type.Object(
        {
          status: Type.Optional(Type.Enum([...INSTANCE_STATUSES])),
          weight: Type.Optional(Type.Number()),
          metadata: Type.Optional(MetadataPatch),
        },
        {
          description:
            'The fields that an operator has set, with the values of the client. Null is a key that the client has not registered.',
        },
      ),
    ),
    persistent: Type.Optional(
      Type.Boolean({ description: 'True if it stays without renewals; otherwise absent.' }),
    ),
    connected: Type.Optional(
      Type.Boolean({
        description:
          'True if it lives as long as a connection of its client to `home`; otherwise absent.',
      }),
    ),
    protocol: Type.Optional(
      Type.String({
        description: `The protocol that registered it, if known: ${PROTOCOLS.join(', ')}.`,
      }),
    ),
    registeredBy: Type.Optional(
      Type.Object(
        {
          principal: Type.Optional(Type.String()),
          ...SUBJECT_FIELDS,
          address: Type.Optional(Type.String()),
        },
        {
          description:
            'The caller that registered it, where known. Only in the read of one instance, and in `explain`.',
        },
      ),
    ),
    aliases: Type.Optional(
      Type.Array(Type.String(), {
        description:
          "Other names under which clients of Eureka, Consul and DNS find it: Eureka's `vipAddress`.",
      }),
    ),
    checkStates: Type.Optional(
      Type.Array(InstanceCheck, {
        description: "Checks with states of their own, such as those of Consul's clients.",
      }),
    ),
    ttlMs: Type.Integer(),
    registeredAt: Type.Integer({
      description: 'Epoch milliseconds; when its current process first registered it.',
    }),
    upSince: Type.Integer({ description: 'Since when its client reports `up`, or 0.' }),
    home: Type.String({
      description:
        'The node that tracks its deadline. A new home is no change, so that the loss of a node wakes no watcher: lists and watches may name the earlier one. A read of one instance is current.',
    }),
    contentVersion: Type.Integer({
      description: 'Grows when its client or an operator changes it.',
    }),
    revision: Type.Integer({
      description: 'Revision of its last visible change on the node that answers.',
    }),
    heldSince: Type.Optional(
      Type.Integer({
        description: 'When its deadline passed. Protection keeps the instance; prefer others.',
      }),
    ),
    homeZone: Type.Optional(
      Type.String({
        description: 'The zone of its home, if that is not the zone of the node that answers.',
      }),
    ),
    unreachableSince: Type.Optional(
      Type.Integer({
        description:
          'Since when `homeZone` is unreachable. The instance may have ended; prefer others.',
      }),
    ),
    lastRenewedAt: Type.Optional(
      Type.Integer({
        description: 'Only in the read of one instance, if the node knows it.',
      }),
    ),
  },
  { title: 'instance' },
)
export type Instance = Static<typeof Instance>
