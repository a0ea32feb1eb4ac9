/**
 * The members of worker groups: join, leave, and the shards that they work on.
 *
 * @module
 */

import {
  AckBody,
  AssignmentView,
  JoinedMember,
  MemberBody,
  MemberPatch,
  Name,
  Problem,
  ReportBody,
  Revision,
  WAIT_PATTERN,
} from '@rollcall/protocol'
import type { FastifyPluginAsync, FastifyReply } from 'fastify'
import { Type, type Static } from 'typebox'
import type { Assignment, Membership } from '../../operations/index.ts'
import { waitOnPurpose } from '../../http/request-order.ts'
import { idempotencyOf } from '../shared/idempotency-key.ts'
import { tellWritten } from './catalog-reads.ts'
import { assignmentView } from './group-answers.ts'
import type { PollWaits } from '../shared/poll-waits.ts'
import { parseWait } from './wait.ts'

const closed = { additionalProperties: false } as const

const MemberParams = Type.Object({
  name: Name,
  member: Name,
})
type MemberParams = Static<typeof MemberParams>

const Incarnation = Type.Integer({ ...Revision, description: '`inc` of the answer to the join.' })
const LeaveQuery = Type.Object(
  {
    inc: Incarnation,
    returns: Type.Optional(
      Type.Enum(['true', 'false'], {
        description:
          '`true`: its shards wait for the grace of the group. `false`: the name is not used again, so its drain is forgotten.',
      }),
    ),
  },
  closed,
)
const PollQuery = Type.Object(
  {
    inc: Incarnation,
    after: Type.Optional(
      Type.Integer({
        ...Revision,
        description: 'The last generation that the member has received.',
      }),
    ),
    wait: Type.Optional(
      Type.String({
        pattern: WAIT_PATTERN,
        description: 'How long to wait for a later one: `30s`.',
      }),
    ),
  },
  closed,
)
const NoQuery = Type.Object({}, closed)

export interface GroupMemberRoutesOptions {
  readonly waits: PollWaits
  readonly limits: { readonly waitMaxMs: number }
}

const tags = ['groups']
const params = MemberParams

const SCHEMAS = {
  join: {
    operationId: 'joinGroup',
    summary: 'Join a worker group, or change an own membership',
    tags,
    params,
    querystring: NoQuery,
    body: MemberBody,
    response: { 200: JoinedMember, 201: JoinedMember, '4xx': Problem },
  },
  edit: {
    operationId: 'editGroupMember',
    summary: 'Change a member: drain it, or change its weight',
    tags,
    params,
    querystring: NoQuery,
    body: MemberPatch,
    response: { 204: Type.Null(), '4xx': Problem },
  },
  leave: {
    operationId: 'leaveGroup',
    summary: 'Leave a worker group after the work has stopped',
    tags,
    params,
    querystring: LeaveQuery,
    response: { 204: Type.Null(), '4xx': Problem },
  },
  assignment: {
    operationId: 'getAssignment',
    summary: 'The shards of a member, at once or when they change',
    tags,
    params,
    querystring: PollQuery,
    response: { 200: AssignmentView, 304: Type.Null(), '4xx': Problem },
  },
  ack: {
    operationId: 'acknowledgeAssignment',
    summary: 'Confirm that the work on revoked shards has stopped',
    tags,
    params,
    querystring: NoQuery,
    body: AckBody,
    response: { 204: Type.Null(), '4xx': Problem },
  },
  report: {
    operationId: 'reportWork',
    summary: 'Release single shards, announce a stop, and say which shards fail',
    tags,
    params,
    querystring: NoQuery,
    body: ReportBody,
    response: { 204: Type.Null(), '4xx': Problem },
  },
}

const NEW_MEMBER = { weight: 1, capacity: 1_000, labels: {} } as const

export const groupMemberRoutes: FastifyPluginAsync<GroupMemberRoutesOptions> = async (
  app,
  options,
) => {
  app.put<{ Params: MemberParams; Body: MemberBody }>(
    '/groups/:name/members/:member',
    { schema: SCHEMAS.join },
    async (request, reply) => {
      const { members } = request.operations.catalog.groups
      const { name: group, member } = request.params
      const idempotency = idempotencyOf(request)
      const joined = await members.join({
        ...NEW_MEMBER,
        ...request.body,
        group,
        member,
        idempotency,
      })
      tellWritten(reply, joined)
      void reply.code(joined.created ? 201 : 200)
      return { group, member, inc: joined.inc } satisfies JoinedMember
    },
  )

  app.patch<{ Params: MemberParams; Body: MemberPatch }>(
    '/groups/:name/members/:member',
    { schema: SCHEMAS.edit },
    async (request, reply) => {
      const { members } = request.operations.catalog.groups
      const { name: group, member } = request.params
      const idempotency = idempotencyOf(request)
      tellWritten(reply, await members.edit({ group, member }, request.body, { idempotency }))
      return reply.code(204).send()
    },
  )

  app.delete<{ Params: MemberParams; Querystring: Static<typeof LeaveQuery> }>(
    '/groups/:name/members/:member',
    { schema: SCHEMAS.leave },
    async ({ operations, params: { name: group, member }, query }, reply) => {
      const returns = query.returns && query.returns === 'true'
      tellWritten(
        reply,
        await operations.catalog.groups.members.leave(
          { group, member, inc: query.inc },
          { returns },
        ),
      )
      return reply.code(204).send()
    },
  )

  await app.register(workRoutes, options)
}

/** The routes that a member calls while it works. */
const workRoutes: FastifyPluginAsync<GroupMemberRoutesOptions> = async (app, options) => {
  const { limits } = options

  app.get<{ Params: MemberParams; Querystring: Static<typeof PollQuery> }>(
    '/groups/:name/members/:member/assignment',
    { schema: SCHEMAS.assignment },
    async (request, reply) => {
      const { catalog } = request.operations
      const { query } = request
      const { name: group, member } = request.params
      const waitMs = parseWait(query.wait, limits.waitMaxMs)
      if (waitMs > 0) waitOnPurpose(reply.raw)
      const { inc, after = -1 } = query
      // An older view would not contain the membership.
      await catalog.readable({ minRevision: inc })
      const poll = { membership: { group, member, inc }, after, waitMs }
      const assignment = await nextAssignment(options.waits, reply, poll)
      return assignment ? reply.send(assignmentView(assignment)) : reply.code(304).send()
    },
  )

  app.post<{ Params: MemberParams; Body: AckBody }>(
    '/groups/:name/members/:member/ack',
    { schema: SCHEMAS.ack },
    async ({ operations, params: { name: group, member }, body: { inc, generation } }, reply) => {
      const { catalog } = operations
      const { reports } = operations.catalog.groups
      await catalog.readable({ minRevision: inc })
      await reports.acknowledge({ group, member, inc }, generation)
      return reply.code(204).send()
    },
  )

  app.put<{ Params: MemberParams; Body: ReportBody }>(
    '/groups/:name/members/:member/report',
    { schema: SCHEMAS.report },
    async ({ operations, params: { name: group, member }, body: { inc, ...report } }, reply) => {
      const { catalog } = operations
      const { reports } = operations.catalog.groups
      await catalog.readable({ minRevision: inc })
      await reports.report({ group, member, inc }, report)
      return reply.code(204).send()
    },
  )
}

interface AssignmentPoll {
  readonly membership: Membership
  readonly waitMs: number
  readonly after: number
}

/** Resolves with a later assignment, or undefined if there is none in time. Throws `lease_lost`. */
async function nextAssignment(
  waits: PollWaits,
  reply: FastifyReply,
  { membership, after, waitMs }: AssignmentPoll,
): Promise<Assignment | undefined> {
  const { groups } = reply.request.operations.catalog
  const look = (): Assignment | undefined => groups.members.assignmentAfter(membership, after)
  const first = look()
  if (first || waitMs === 0) return first
  await waits.wait<true>(reply, waitMs, (tell) =>
    groups.subscribe(membership.group, () => {
      if (isOver(look)) tell(true)
    }),
  )
  return look()
}

/** Whether there is something to answer: an assignment, or the error that `look` throws. */
function isOver(look: () => Assignment | undefined): boolean {
  try {
    return look() !== undefined
  } catch {
    return true
  }
}
