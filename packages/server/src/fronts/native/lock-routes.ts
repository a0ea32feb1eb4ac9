/**
 * Locks: acquire, release, read, check.
 *
 * @module
 */

import {
  AcquireBody,
  CheckAnswer,
  CheckBody,
  HeldLock,
  LockList,
  LockView,
  Name,
  Problem,
  QueuedLock,
  ReleaseBody,
  type LockSummary,
  WAIT_PATTERN,
} from '@rollcall/protocol'
import type { FastifyPluginAsync } from 'fastify'
import { Type, type Static } from 'typebox'
import type { QueueSummary } from '../../operations/index.ts'
import { idempotencyOf } from '../shared/idempotency-key.ts'
import { mustShareCatalog } from '../shared/separate-catalogs.ts'
import { waitOnPurpose } from '../../http/request-order.ts'
import { FRESHNESS, readable, tellWritten } from './catalog-reads.ts'
import type { PollWaits } from '../shared/poll-waits.ts'
import { QUEUE_PAGES, queuePageOf } from './queue-pages.ts'
import { pollPosition } from './long-polls.ts'
import { parseWait } from './wait.ts'

const closed = { additionalProperties: false } as const

const LockParams = Type.Object({ name: Name })
type LockParams = Static<typeof LockParams>

const AcquireQuery = Type.Object(
  {
    wait: Type.Optional(
      Type.String({ pattern: WAIT_PATTERN, description: 'How long to wait for the lock: `30s`.' }),
    ),
    queue: Type.Optional(
      Type.Enum(['keep'], {
        description: 'keep: stay in the queue if the lock is not free in time.',
      }),
    ),
  },
  closed,
)
const ListQuery = Type.Object({ ...QUEUE_PAGES, ...FRESHNESS }, closed)
const FreshnessQuery = Type.Object(FRESHNESS, closed)
const NoQuery = Type.Object({}, closed)

export interface LockRoutesOptions {
  readonly waits: PollWaits
  readonly limits: { readonly pageMax: number; readonly waitMaxMs: number }
}

const NO_VALUE = new Uint8Array()
const tags = ['locks']
const params = LockParams

const SCHEMAS = {
  acquire: {
    operationId: 'acquireLock',
    summary: 'Acquire a lock, at once or when it is free',
    tags,
    params,
    querystring: AcquireQuery,
    body: AcquireBody,
    response: { 200: HeldLock, 202: QueuedLock, '4xx': Problem },
  },
  release: {
    operationId: 'releaseLock',
    summary: 'Release a lock, or leave its queue',
    tags,
    params,
    querystring: NoQuery,
    body: ReleaseBody,
    response: { 204: Type.Null(), '4xx': Problem },
  },
  check: {
    operationId: 'checkLock',
    summary: 'Whether a fencing token is that of the holder',
    tags,
    params,
    querystring: NoQuery,
    body: CheckBody,
    response: { 200: CheckAnswer, '4xx': Problem },
  },
  read: {
    operationId: 'getLock',
    summary: 'The holder of a lock',
    tags,
    params,
    querystring: FreshnessQuery,
    response: { 200: LockView, '4xx': Problem },
  },
  list: {
    operationId: 'listLocks',
    summary: 'The locks that are held, by name',
    tags,
    querystring: ListQuery,
    response: { 200: LockList, '4xx': Problem },
  },
}

export const lockRoutes: FastifyPluginAsync<LockRoutesOptions> = async (app, options) => {
  const { limits } = options
  app.addHook('preHandler', mustShareCatalog)

  app.post<{
    Params: LockParams
    Querystring: Static<typeof AcquireQuery>
    Body: AcquireBody
  }>('/locks/:name/acquire', { schema: SCHEMAS.acquire }, async (request, reply) => {
    const { locks } = request.operations.catalog
    const { params, query, body } = request
    const { name } = params
    const { owner, lease } = body
    const waitMs = parseWait(query.wait, limits.waitMaxMs)
    const keepsPlace = query.queue === 'keep'
    if (waitMs > 0) waitOnPurpose(reply.raw)
    const idempotency = idempotencyOf(request)
    const entry = { name, candidate: owner, lease, value: NO_VALUE, idempotency }
    const mayWait = waitMs > 0 || keepsPlace
    const { token } = await (mayWait ? locks.enter(entry) : locks.enterIfFree(entry))
    const place = { name, candidate: owner, lease, token }
    const poll = { queues: locks, place, waitMs, keepsPlace }
    const position = await pollPosition(options.waits, reply, poll)
    if (position === 0) return { name, owner, held: true, token }
    if (!keepsPlace) throw locks.held(name)
    return reply.code(202).send({ held: false, token, position })
  })

  app.post<{ Params: LockParams; Body: ReleaseBody }>(
    '/locks/:name/release',
    { schema: SCHEMAS.release },
    async (request, reply) => {
      const { locks } = request.operations.catalog
      const { owner: candidate, token } = request.body
      const [{ name }, idempotency] = [request.params, idempotencyOf(request)]
      tellWritten(reply, await locks.leave({ name, candidate, token, idempotency }))
      return reply.code(204).send()
    },
  )

  await app.register(lockReads, options)
}

const lockReads: FastifyPluginAsync<LockRoutesOptions> = async (app, { limits }) => {
  app.post<{ Params: LockParams; Body: CheckBody }>(
    '/locks/:name/check',
    { schema: SCHEMAS.check },
    async ({ operations, params, body, headers }, reply): Promise<CheckAnswer> => {
      // An older view could confirm a token whose owner has lost the lock.
      await readable({ operations, query: { consistency: 'linearizable' }, headers }, reply)
      const holder = operations.catalog.locks.first(params.name)
      return { current: holder?.token === body.token, token: holder?.token ?? null }
    },
  )

  app.get<{ Params: LockParams; Querystring: Static<typeof FreshnessQuery> }>(
    '/locks/:name',
    { schema: SCHEMAS.read },
    async (request, reply): Promise<LockView> => {
      const { locks } = request.operations.catalog
      await readable(request, reply)
      const { name } = request.params
      const [holder, ...others] = locks.queue(name)
      if (!holder) return { name, owner: null, waiting: 0 }
      return { name, owner: holder.candidate, token: holder.token, waiting: others.length }
    },
  )

  app.get<{ Querystring: Static<typeof ListQuery> }>(
    '/locks',
    { schema: SCHEMAS.list },
    async (request, reply): Promise<LockList> => {
      const { locks } = request.operations.catalog
      await readable(request, reply)
      const { queues, next } = queuePageOf(locks, request.query, limits.pageMax)
      return { locks: queues.map(presentLock), next }
    },
  )
}

function presentLock({ name, first, waiting }: QueueSummary): LockSummary {
  const { candidate: owner, token, lease, sinceMs: since } = first
  return { name, owner, token, lease, since, waiting }
}
