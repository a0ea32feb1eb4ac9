/**
 * Worker groups in requests and responses.
 *
 * @module
 */

import { Type, type Static } from 'typebox'
import { LeaseId, Revision } from '../keys/kv.ts'
import { FAILURE_LIMITS } from '../limits.ts'
import { closedObject, Field, nullable, Optional, pageOf } from '../schemas.ts'

const Text = Type.String({ minLength: 1 })
const Count = Type.Integer({ minimum: 0 })
const Payload = Optional.String('Given to the member that works on the shard. Up to 256 bytes.')

const Shard = closedObject({ id: Text, payload: Payload, label: Type.Optional(Text) })

export const ShardSource = Type.Union(
  [
    closedObject({ count: Count }),
    closedObject({ shards: Type.Array(Shard) }),
    closedObject({ service: Text, env: Type.Optional(Text) }),
    closedObject({ machines: Type.String() }),
    closedObject({ sentinel: Text }),
  ],
  {
    title: 'source',
    description:
      'Where the shards come from. `count`: shards named `0` to `count - 1`. `shards`: an explicit list. `service`: one shard for each live instance of the service. `machines`: one shard for each machine below this namespace, except dead and offline machines. `sentinel`: one shard for each live machine of a Sentinel application, or of all applications with `*`.',
  },
)
export type ShardSource = Static<typeof ShardSource>

const Elastic = closedObject(
  {
    shardsPerMember: Type.Integer({ minimum: 1 }),
    min: Type.Integer({ minimum: 0 }),
    max: Type.Integer({ minimum: 1 }),
    cooldownMs: Optional.Integer({
      minimum: 0,
      description:
        'How long a smaller number of members must have been sufficient before `desiredMembers` decreases. Default 300,000, at most a day.',
    }),
  },
  {
    description:
      'The [rules](coordination.md#elastic-groups) for `desiredMembers`, which an autoscaler can follow. An increase takes effect immediately.',
  },
)

const SETTINGS = {
  source: ShardSource,
  affinity: Optional.String({
    minLength: 1,
    description:
      "The name of a label. Shards with a label go only to members whose label of this name has the same value. If the shard is an instance, its label is the metadata value with this name, or the instance's zone if the name is `zone`. If the shard is a machine, its label is the property with this name.",
  }),
  debounceMs: Optional.Integer({
    minimum: 0,
    description:
      'How long changes are collected before shards move. Default 1,000, at most 60,000.',
  }),
  graceMs: Optional.Integer({
    minimum: 0,
    description:
      'How long the shards of a lost or restarting member wait for its return. Default 0.',
  }),
  elastic: Type.Optional(Elastic),
}

export const GroupSettings = closedObject(SETTINGS, { title: 'settings' })
export type GroupSettings = Static<typeof GroupSettings>

const MEMBER_STATES = ['active', 'draining', 'disabled'] as const

const MEMBER_SETTINGS = {
  weight: Optional.Integer({
    minimum: 1,
    description:
      "The member's share of the shards, relative to the other members. Default 1, up to 1,000.",
  }),
  capacity: Optional.Integer({
    minimum: 0,
    description:
      'The maximum number of shards that the member takes. The default and the upper limit are 1,000.',
  }),
  labels: Type.Optional(Type.Record(Type.String(), Type.String())),
  state: Optional.Enum([...MEMBER_STATES], {
    description:
      '`draining`: the member hands over its shards, but keeps any shard that no other member can take. `disabled`: the member gets no shards.',
  }),
}

export const MemberBody = closedObject({
  lease: Type.Integer({
    ...LeaseId,
    description: "The member's lease. The membership ends when the lease expires or is revoked.",
  }),
  ...MEMBER_SETTINGS,
})
export type MemberBody = Static<typeof MemberBody>

export const MemberPatch = closedObject(MEMBER_SETTINGS)
export type MemberPatch = Static<typeof MemberPatch>

export const Incarnation = Type.Integer({
  ...Revision,
  description: 'Identifies a membership. A member that joins again gets a different number.',
})
const Token = Type.Integer({
  ...Revision,
  description:
    'The fencing token. Each grant of a shard has a greater token than all earlier grants.',
})
export const Received = Field.Like(Revision, 'The last generation that the member has received.')
const Generation = Field.Integer(
  "A number that increases with each change of the group's assignments.",
)

export const JoinedMember = Type.Object({
  group: Type.String(),
  member: Type.String(),
  inc: Incarnation,
})
export type JoinedMember = Static<typeof JoinedMember>

export const AssignmentView = Type.Object({
  inc: Incarnation,
  generation: Generation,
  shards: Type.Array(Type.Object({ id: Type.String(), token: Token, payload: Optional.String() }), {
    description: 'The shards to work on. Stop working on all other shards.',
  }),
  revoking: Type.Array(Type.String(), {
    description:
      'Revoked shards, which other members get after you have acknowledged this generation.',
  }),
})
export type AssignmentView = Static<typeof AssignmentView>

export const AckBody = closedObject({ inc: Incarnation, generation: Count })
export type AckBody = Static<typeof AckBody>

export const ReportBody = closedObject({
  inc: Incarnation,
  sequence: Type.Integer({
    ...Revision,
    description:
      'Must increase with each report. A report is ignored if a report with a greater number has already arrived.',
  }),
  generation: Received,
  stopping: Type.Array(Type.String({ minLength: 1 }), {
    description:
      'The shards on which the member has not stopped working yet. All other shards that were revoked up to `generation` are released.',
  }),
  leaving: Optional.Boolean(
    'If true, the member starts no more work, gets no more shards, and releases all shards that are not in `stopping`.',
  ),
  returns: Optional.Boolean(
    'With `leaving`: true if the member will return. An active member then keeps its shards if the group has a `graceMs`.',
  ),
  failing: Optional.Integer({
    minimum: 0,
    description: "How many of the member's shards are failing. Default 0.",
  }),
  failures: Optional.Array(
    closedObject({
      shard: Text,
      error: Type.String({ maxLength: FAILURE_LIMITS.errorCharacters }),
    }),
    {
      maxItems: FAILURE_LIMITS.perMember,
      description: 'Failing shards with their last error, of up to 300 characters.',
    },
  ),
})
export type ReportBody = Static<typeof ReportBody>

export const ShardFailure = Type.Object({
  shard: Type.String(),
  member: Type.String(),
  error: Field.String('The last error of a failing shard.'),
  since: Field.Integer('When the member first reported the failure.'),
})
export type ShardFailure = Static<typeof ShardFailure>

export const CheckpointBody = closedObject({
  member: Text,
  inc: Incarnation,
  token: Token,
  dataBase64: Type.String(),
})

export const CheckpointView = Type.Object({
  token: Field.Integer('The token of the owner that stored the checkpoint.'),
  dataBase64: Type.String(),
})

export const GroupMember = Type.Object({
  id: Type.String(),
  inc: Incarnation,
  lease: Type.Integer(),
  state: Type.Enum([...MEMBER_STATES]),
  weight: Type.Integer(),
  capacity: Type.Integer(),
  labels: Type.Record(Type.String(), Type.String()),
  shards: Field.Integer('How many shards the member owns.'),
  revoking: Field.Integer('How many shards the member still has to stop.'),
  failing: Optional.Integer("How many of the member's shards are failing."),
  leaving: Optional.Boolean('The member is stopping, and gets no more shards.'),
})
export type GroupMember = Static<typeof GroupMember>

const IDLE_REASONS = [
  'no_member',
  'affinity',
  'capacity',
  'awaiting_release',
  'pending',
  'limit',
] as const

const Summary = {
  name: Type.String(),
  generation: Generation,
  members: Type.Integer(),
  shards: Field.Integer('How many shards exist.'),
  unassigned: Field.Integer('The number of shards on which no member works.'),
  failing: Optional.Integer('How many shards fail.'),
  desiredMembers: nullable(Type.Integer(), {
    description:
      'How many members the group should have; null without `elastic`, and until the first number is known.',
  }),
}

export const GroupSummary = Type.Object(Summary)
export type GroupSummary = Static<typeof GroupSummary>

export const GroupList = pageOf({ groups: Type.Array(GroupSummary) })
export type GroupList = Static<typeof GroupList>

export const GroupView = Type.Object(
  {
    ...Summary,
    settings: Type.Object(SETTINGS, { title: 'settings' }),
    revision: Type.Integer({ ...Revision, description: 'The revision of the settings.' }),
    coordinator: nullable(Type.String(), 'The node that assigns the shards.'),
    members: Type.Array(GroupMember),
    drained: Optional.Array(Type.String(), {
      description: 'Members that are absent, and stay drained or disabled when they return.',
    }),
    failures: Optional.Array(ShardFailure, 'Up to 100 of the failing shards, oldest first.'),
    idle: Type.Record(Type.String(), Type.Integer(), {
      description:
        'Unassigned shards by reason: `no_member`, `affinity` (no member has the label), `capacity` (all members are full), `awaiting_release` (the last owner has not stopped yet), `pending` (a node is about to assign them), `limit` (all groups together have too many shards).',
    }),
    recent: Type.Array(
      Type.Object({
        generation: Generation,
        at: Type.Integer(),
        granted: Type.Integer(),
        revoked: Type.Integer(),
      }),
      { description: 'The latest changes, newest first.' },
    ),
  },
  { title: 'group' },
)
export type GroupView = Static<typeof GroupView>

export const ShardView = Type.Object({
  id: Type.String(),
  owner: nullable(Type.String()),
  token: Type.Optional(Token),
  reason: Optional.Enum([...IDLE_REASONS], { description: 'Why `owner` is null.' }),
  from: Optional.String('The member that still has to stop a moving shard.'),
  to: Optional.String('The member that is waiting to take over a moving shard.'),
  payload: Optional.String(),
  error: Optional.String('The last error of a failing shard.'),
})
export type ShardView = Static<typeof ShardView>

export const ShardList = pageOf({ shards: Type.Array(ShardView) })
export type ShardList = Static<typeof ShardList>
