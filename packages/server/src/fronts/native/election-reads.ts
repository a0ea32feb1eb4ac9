/**
 * Reads of elections, which can wait for another leader.
 *
 * @module
 */

import {
  ElectionList,
  ElectionView,
  Name,
  Problem,
  Revision,
  WAIT_PATTERN,
} from '@rollcall/protocol'
import type { FastifyPluginAsync } from 'fastify'
import { Type, type Static } from 'typebox'
import { waitOnPurpose } from '../../http/request-order.ts'
import { FRESHNESS, readable, tellRead } from './catalog-reads.ts'
import { pollLeader } from './long-polls.ts'
import { LeaderStreams, type LeaderStreamsOptions } from './leader-streams.ts'
import type { PollWaits } from '../shared/poll-waits.ts'
import { presentElection, presentSummary } from './present-election.ts'
import { QUEUE_PAGES, queuePageOf } from './queue-pages.ts'
import { parseWait } from './wait.ts'

const closed = { additionalProperties: false } as const

export const ElectionParams = Type.Object({ name: Name })
export type ElectionParams = Static<typeof ElectionParams>

const ReadQuery = Type.Object(
  {
    after: Type.Optional(
      Type.Integer({ ...Revision, description: 'The `revision` that the client already has.' }),
    ),
    wait: Type.Optional(
      Type.String({
        pattern: WAIT_PATTERN,
        description: 'How long to wait for another leader or value: `30s`.',
      }),
    ),
    ...FRESHNESS,
  },
  closed,
)
const ListQuery = Type.Object({ ...QUEUE_PAGES, ...FRESHNESS }, closed)

export interface ElectionReadsOptions extends LeaderStreamsOptions {
  readonly waits: PollWaits
  readonly limits: { readonly pageMax: number; readonly waitMaxMs: number }
}

const EVENTS = 'text/event-stream'
const ANSWERS = ['application/json', EVENTS]
const tags = ['elections']

const SCHEMAS = {
  read: {
    operationId: 'getElection',
    summary: 'The leader of an election, at once or when it changes',
    description:
      'With `Accept: text/event-stream`, answers with server-sent events: `leader` for the current and each later leader, `ping`, `bye`.',
    tags,
    params: ElectionParams,
    querystring: ReadQuery,
    response: { 200: ElectionView, 304: Type.Null(), '4xx': Problem },
  },
  list: {
    operationId: 'listElections',
    summary: 'The elections that have a leader, by name',
    tags,
    querystring: ListQuery,
    response: { 200: ElectionList, '4xx': Problem },
  },
}

export const electionReads: FastifyPluginAsync<ElectionReadsOptions> = async (app, options) => {
  const { limits } = options

  app.get<{ Params: ElectionParams; Querystring: Static<typeof ReadQuery> }>(
    '/elections/:name',
    { schema: SCHEMAS.read, config: { answers: ANSWERS } },
    async (request, reply) => {
      const { catalog } = request.operations
      const { leaders } = request.operations.catalog
      const { name } = request.params
      const { after, wait } = request.query
      await readable(request, reply)
      if (request.method === 'GET' && request.accepts().type([...ANSWERS]) === EVENTS) {
        // Before the stream opens, while the request can still be refused.
        request.operations.demand('catalog.leaders.subscribe', [
          { area: 'coordination', may: 'read', name },
        ])
        // The client may have disconnected while we awaited; `whenGone` would not fire for it.
        if (request.raw.socket.destroyed) reply.hijack()
        else new LeaderStreams(leaders, options).open(name, request, reply)
        return reply
      }
      if (after !== undefined || wait !== undefined) {
        waitOnPurpose(reply.raw)
        const waitMs = parseWait(wait, limits.waitMaxMs)
        const isNew = await pollLeader(options.waits, reply, { name, after, waitMs })
        tellRead(reply, await catalog.readable({}))
        if (!isNew) return reply.code(304).send()
      }
      return presentElection(name, leaders.queue(name))
    },
  )

  app.get<{ Querystring: Static<typeof ListQuery> }>(
    '/elections',
    { schema: SCHEMAS.list },
    async (request, reply): Promise<ElectionList> => {
      const { leaders } = request.operations.catalog
      await readable(request, reply)
      const { queues, next } = queuePageOf(leaders, request.query, limits.pageMax)
      return { elections: queues.map(presentSummary), next }
    },
  )
}
