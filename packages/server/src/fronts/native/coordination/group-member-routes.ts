/**
 * The members of worker groups: join, leave, and the shards that they work on.
 *
 * @module
 */

import { tryOr } from '@rollcall/runtime'
import type { FastifyReply } from 'fastify'
import { waitOnPurpose } from '../../../http/order/request-order.ts'
import { waitingOf } from '../../../http/waiting.ts'
import type { Assignment, WorkerMembership } from '../../../operations/index.ts'
import { NO_CONTENT, NOT_MODIFIED, route, WithStatus } from '../../shared/declared-routes.ts'
import type { Routes } from '../../shared/front.ts'
import type { PollWaits } from '../../shared/poll-waits.ts'
import { commit, tellWritten } from '../catalog-reads.ts'
import { assignmentView } from './group-answers.ts'
import { parseWait } from '../long-polls.ts'

const NEW_MEMBER = { weight: 1, capacity: 1_000, labels: {} } as const

export const groupMemberRoutes: Routes = async (app, options) => {
  route(app, 'PUT /groups/{name}/members/{member}', async ({ operations, params, body }, reply) => {
    const { members } = operations.catalog.groups
    const { name: group, member } = params
    const joining = { ...NEW_MEMBER, ...body, group, member }
    const { inc, created } = await commit(reply, (how) => members.join({ ...joining, ...how }))
    const joined = { group, member, inc }
    return created ? new WithStatus(201, joined) : joined
  })

  route(app, 'PATCH /groups/{name}/members/{member}', async (request, reply) => {
    const { members } = request.operations.catalog.groups
    const { name: group, member } = request.params
    await commit(reply, (how) => members.edit({ group, member }, request.body, how))
    return NO_CONTENT
  })

  route(app, 'DELETE /groups/{name}/members/{member}', async (request, reply) => {
    const { members } = request.operations.catalog.groups
    const { name: group, member } = request.params
    const { inc, returns } = request.query
    const how = { returns: returns && returns === 'true' }
    tellWritten(reply, await members.leave({ group, member, inc }, how))
    return NO_CONTENT
  })

  route(app, 'GET /groups/{name}/members/{member}/assignment', async (request, reply) => {
    const { name: group, member } = request.params
    const { inc, after = -1, wait } = request.query
    const waitMs = parseWait(wait, options.limits.waitMaxMs)
    if (waitMs > 0) waitOnPurpose(reply.raw)
    // An older view would not contain the membership.
    await request.operations.catalog.readable({ minRevision: inc })
    const poll = { membership: { group, member, inc }, after, waitMs }
    const assignment = await nextAssignment(options.waits, reply, poll)
    return assignment ? assignmentView(assignment) : NOT_MODIFIED
  })

  route(app, 'POST /groups/{name}/members/{member}/ack', async ({ operations, params, body }) => {
    const { name: group, member } = params
    const { inc, generation } = body
    await operations.catalog.readable({ minRevision: inc })
    await operations.catalog.groups.reports.acknowledge({ group, member, inc }, generation)
    return NO_CONTENT
  })

  route(app, 'PUT /groups/{name}/members/{member}/report', async ({ operations, params, body }) => {
    const { name: group, member } = params
    const { inc, ...report } = body
    await operations.catalog.readable({ minRevision: inc })
    await operations.catalog.groups.reports.report({ group, member, inc }, report)
    return NO_CONTENT
  })
}

interface AssignmentPoll {
  readonly membership: WorkerMembership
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
  await waits.wait<true>(waitingOf(reply), waitMs, (tell) =>
    groups.subscribe(membership.group, () => {
      // If `look` throws, end the wait too, so that the client gets the error.
      if (tryOr(true, () => look() !== undefined)) tell(true)
    }),
  )
  return look()
}
