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
        description: 'Only if the settings have this revision; 0: if the group is new.',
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
    summary: 'Join a worker group, or change an own membership',
    description: `A member that is present can change its membership with the same lease, and gets \`already_exists\` with another lease. Without \`state\`, a member that was drained or disabled stays so.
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
      'Stop the work on all other shards, then acknowledge the generation. 304 means that there is no later generation. `lease_lost` also ends a wait.',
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
    description: 'Only then do others get the shards that the member has lost up to `generation`.',
    needs: 'write coordination',
    params: OF_MEMBER,
    body: AckBody,
    answers: { 204: null },
    errors: ['lease_lost', 'group_not_found'],
    example: { path, body: { inc: '$INC', generation: 1 } },
  },
  'PUT /groups/{name}/members/{member}/report': {
    id: 'reportWork',
    summary: 'Release single shards, announce a stop, and say which shards fail',
    description: 'A member that reports needs no `ack`. Each report replaces the last one.',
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
    summary: 'Change a member without its help: drain it, or change its weight',
    description:
      'The group remembers `state` beyond the membership, so that of a drained member can also be changed while it is absent.',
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
    description: `A member may store checkpoints until it has released the shard or has left. \`not_holder\` means that it does not have the shard with this token. A checkpoint is deleted when its shard leaves the count or list of the group, when its instance is cancelled or its machine is removed, or 7 days after the instance or machine has expired.
With a growing number in the header \`X-Rollcall-Sequence\`, a request that arrives late does not overwrite a later one.`,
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
      '204 means that there is none. A new owner sends its token as `X-Rollcall-Min-Revision`, so that any node returns the last checkpoint of the earlier owners.',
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
      'The next owner of the shard starts without a checkpoint. A member that has the shard now is not interrupted, and can save a new one. The request also succeeds if there is no checkpoint.',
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
      'Others get the shards at once. If the membership has ended already, the request confirms the stop: after a lease was revoked, the shards wait for this request, or for the ttl of the lease.',
    needs: 'write coordination',
    params: OF_MEMBER,
    query: {
      inc: Incarnation,
      returns: Optional.Enum(['true', 'false'], {
        description:
          '`true`: the shards of an active member wait for `graceMs`. `false`: the name is not used again, so its drain is forgotten.',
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
      force: Optional.Enum(['true'], 'Also if it has members, which lose their shards.'),
    },
    answers: { 204: null },
    errors: ['not_empty', 'group_not_found'],
    example: { path },
  },
} satisfies Routes
