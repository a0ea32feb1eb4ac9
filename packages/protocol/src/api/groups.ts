import { Type } from 'typebox'
import {
  AckBody,
  AssignmentView,
  CheckpointBody,
  CheckpointView,
  GroupList,
  GroupSettings,
  GroupView,
  Incarnation,
  JoinedMember,
  MemberBody,
  MemberPatch,
  Received,
  ReportBody,
  ShardList,
} from '../coordination/group.ts'
import { Revision } from '../keys/kv.ts'
import { Optional } from '../schemas.ts'
import { Name } from '../services/instance.ts'
import { FRESHNESS, NamePrefix, PAGING, waitFor } from './parameters.ts'
import type { Routes } from './route.ts'

const OF_GROUP = { name: Name }
const OF_MEMBER = { name: Name, member: Name }
const OF_SHARD = { name: Name, shard: Type.String({ minLength: 1 }) }
const path = { name: 'fetchers', member: 'worker-1', shard: '0' }

export const GROUP_ROUTES = {
  'PUT /groups/{name}': {
    id: 'putGroup',
    summary: 'Create a worker group, or replace its settings',
    description:
      'The [limits](coordination.md#limits-of-groups) are 1,000 groups, 20,000 shards in a group, and 500,000 in all groups.',
    needs: 'write coordination',
    isKeyed: true,
    params: OF_GROUP,
    query: {
      ifRevision: Optional.Integer({
        ...Revision,
        description:
          'Write only if the settings have this revision; 0: only if the group does not exist.',
      }),
    },
    body: GroupSettings,
    answers: { 200: GroupView, 201: GroupView },
    errors: ['revision_conflict'],
    example: { path, body: { source: { count: 6 } } },
  },
  'GET /groups/{name}': {
    id: 'getGroup',
    summary: 'A worker group with its members, and why shards have no owner',
    needs: 'read coordination',
    params: OF_GROUP,
    query: FRESHNESS,
    answers: { 200: GroupView },
    errors: ['group_not_found'],
    example: { path },
  },
  'GET /groups': {
    id: 'listGroups',
    summary: 'Worker groups, by name',
    needs: 'read coordination',
    query: { prefix: NamePrefix, ...PAGING, ...FRESHNESS },
    answers: { 200: GroupList },
  },
  'GET /groups/{name}/shards': {
    id: 'listShards',
    summary: 'The shards of a worker group with their owners, by id',
    needs: 'read coordination',
    params: OF_GROUP,
    query: {
      unassigned: Optional.Enum(['true'], { description: 'Only the shards without an owner.' }),
      ...PAGING,
      ...FRESHNESS,
    },
    answers: { 200: ShardList },
    errors: ['group_not_found'],
    example: { path, query: 'unassigned=true' },
  },
  'PUT /groups/{name}/members/{member}': {
    id: 'joinGroup',
    summary: 'Join a worker group, or change your own membership',
    description: `A current member can change its membership by repeating the request with the same lease. With a different lease, it gets \`already_exists\`. If \`state\` is omitted, a member that was drained or disabled keeps that state.
In a cluster, the lease needs a ttl of at least 5 seconds.`,
    needs: 'write coordination',
    isKeyed: true,
    params: OF_MEMBER,
    body: MemberBody,
    answers: { 200: JoinedMember, 201: JoinedMember },
    errors: ['group_not_found', 'lease_lost', 'already_exists'],
    example: { path, body: { lease: '$LEASE' }, gives: { INC: 'inc' } },
  },
  'GET /groups/{name}/members/{member}/assignment': {
    id: 'getAssignment',
    summary: 'The shards of a member, at once or when they change',
    description:
      'Stop working on every shard that the answer does not assign to you, and then acknowledge the generation. 304 means that there is no later generation. A waiting request also ends with `lease_lost` if the membership is lost.',
    needs: 'read coordination',
    params: OF_MEMBER,
    query: {
      inc: Incarnation,
      after: Type.Optional(Received),
      wait: waitFor('a later generation'),
    },
    answers: { 200: AssignmentView, 304: null },
    errors: ['lease_lost', 'group_not_found', 'too_many_watchers'],
    example: { path, query: 'inc=$INC' },
  },
  'POST /groups/{name}/members/{member}/ack': {
    id: 'acknowledgeAssignment',
    summary: 'Confirm that the work on revoked shards has stopped',
    description:
      'The shards that were revoked from the member up to `generation` go to other members only after this acknowledgement.',
    needs: 'write coordination',
    params: OF_MEMBER,
    body: AckBody,
    answers: { 204: null },
    errors: ['lease_lost', 'group_not_found'],
    example: { path, body: { inc: '$INC', generation: 1 } },
  },
  'PUT /groups/{name}/members/{member}/report': {
    id: 'reportWork',
    summary: 'Release individual shards, announce a shutdown, and report failing shards',
    description:
      'A member that sends reports does not need to call `ack`. Each report replaces the previous report.',
    needs: 'write coordination',
    params: OF_MEMBER,
    body: ReportBody,
    answers: { 204: null },
    errors: ['lease_lost', 'group_not_found'],
    example: {
      path,
      body: {
        inc: '$INC',
        sequence: 1,
        generation: 1,
        stopping: [],
        failures: [{ shard: '0', error: 'The feed is gone.' }],
      },
    },
  },
  'PATCH /groups/{name}/members/{member}': {
    id: 'editGroupMember',
    summary: 'Change a member as an operator: drain it, or change its weight',
    description:
      'The group remembers `state` after a membership ends, so the `state` of a drained member can also be changed while the member is absent.',
    needs: 'write coordination',
    isKeyed: true,
    params: OF_MEMBER,
    body: MemberPatch,
    answers: { 204: null },
    errors: ['member_not_found', 'group_not_found'],
    example: { path, body: { state: 'draining' } },
  },
  'PUT /groups/{name}/shards/{shard}/checkpoint': {
    id: 'saveCheckpoint',
    summary: 'Store up to 64 KiB for the next owner of a shard',
    description: `A member may store checkpoints until it has released the shard or has left. \`not_holder\` means that the member does not own the shard with this token. A checkpoint is deleted when its shard leaves the count or list of the group, when its instance is cancelled or its machine is removed, or 7 days after the instance or machine has expired.
Send an increasing number in the header \`X-Rollcall-Sequence\`, so that a delayed request cannot overwrite a newer checkpoint.`,
    needs: 'write coordination',
    params: OF_SHARD,
    body: CheckpointBody,
    answers: { 204: null },
    errors: ['not_holder', 'group_not_found'],
    example: {
      path,
      body: { member: 'worker-1', inc: '$INC', token: '$TOKEN', dataBase64: 'MTI=' },
    },
  },
  'GET /groups/{name}/shards/{shard}/checkpoint': {
    id: 'getCheckpoint',
    summary: 'The checkpoint of a shard',
    description:
      '204 means that the shard has no checkpoint. A new owner sends its token as `X-Rollcall-Min-Revision`, so that any node returns the last checkpoint of the earlier owners.',
    needs: 'read coordination',
    params: OF_SHARD,
    query: FRESHNESS,
    answers: { 200: CheckpointView, 204: null },
    errors: ['group_not_found'],
    example: { path },
  },
  'DELETE /groups/{name}/shards/{shard}/checkpoint': {
    id: 'deleteCheckpoint',
    summary: 'Delete the checkpoint of a shard',
    description:
      'The next owner of the shard starts without a checkpoint. The current owner is not interrupted, and can save a new checkpoint. The request also succeeds if there is no checkpoint.',
    needs: 'write coordination',
    isKeyed: true,
    params: OF_SHARD,
    answers: { 204: null },
    errors: ['group_not_found'],
    example: { path },
  },
  'DELETE /groups/{name}/members/{member}': {
    id: 'leaveGroup',
    summary: 'Leave a worker group after the work has stopped',
    description:
      "Other members get the shards immediately. If the membership has already ended, the request confirms that the work has stopped: after a member's lease is revoked, its shards are not reassigned until this request arrives or the ttl of the lease has passed.",
    needs: 'write coordination',
    params: OF_MEMBER,
    query: {
      inc: Incarnation,
      returns: Optional.Enum(['true', 'false'], {
        description:
          "Whether the member will return. `true`: the shards of an active member are reserved for it for `graceMs`. `false`: the member's name will not be used again, so the group forgets that the member was drained.",
      }),
    },
    answers: { 204: null },
    errors: ['group_not_found'],
    example: { path, query: 'inc=$INC' },
  },
  'DELETE /groups/{name}': {
    id: 'deleteGroup',
    summary: 'Delete a worker group with its checkpoints',
    needs: 'write coordination',
    isKeyed: true,
    params: OF_GROUP,
    query: {
      force: Optional.Enum(
        ['true'],
        'Delete the group even if it has members. The members lose their shards.',
      ),
    },
    answers: { 204: null },
    errors: ['not_empty', 'group_not_found'],
    example: { path },
  },
} satisfies Routes
