/**
 * Leases: grant, read, keep alive, revoke.
 *
 * @module
 */

import {
  GrantAnswer,
  GrantBody,
  KeepAliveAnswer,
  KeepAliveBody,
  LIMITS,
  LeaseList,
  LeaseView,
  Problem,
  RenewedLease,
  invalidArgument,
  limitExceeded,
  LEASE_ID_PATTERN,
} from '@rollcall/protocol'
import type { FastifyPluginAsync } from 'fastify'
import { Type, type Static } from 'typebox'
import { leaseNotFound } from '../../operations/index.ts'
import { declareFrequent } from '../../http/frequent-calls.ts'
import { goneFirst } from '../shared/renewal-errors.ts'
import { catalogAnswer, FRESHNESS, readable, tellWritten } from './catalog-reads.ts'
import { idempotencyOf } from '../shared/idempotency-key.ts'
import { leasePageOf } from './lease-pages.ts'

const closed = { additionalProperties: false } as const

const ID = new RegExp(LEASE_ID_PATTERN)
const LeaseParams = Type.Object({
  id: Type.String({ pattern: LEASE_ID_PATTERN, description: 'A whole number.' }),
})
type LeaseParams = Static<typeof LeaseParams>

const ListQuery = Type.Object(
  {
    name: Type.Optional(
      Type.String({ description: 'Only leases whose name starts with this text.' }),
    ),
    limit: Type.Optional(Type.Integer({ minimum: 1 })),
    cursor: Type.Optional(Type.String({ minLength: 1, maxLength: 1_024 })),
    ...FRESHNESS,
  },
  closed,
)
const FreshnessQuery = Type.Object(FRESHNESS, closed)
const NoQuery = Type.Object({}, closed)

export interface LeaseRoutesOptions {
  readonly limits: { readonly pageMax: number }
}

const tags = ['leases']
const params = LeaseParams
const querystring = NoQuery

const SCHEMAS = {
  grant: {
    operationId: 'grantLease',
    summary: 'Grant a lease',
    tags,
    querystring,
    body: GrantBody,
    response: { 201: GrantAnswer, '4xx': Problem },
  },
  list: {
    operationId: 'listLeases',
    summary: 'Leases, by name',
    tags,
    querystring: ListQuery,
    response: { 200: LeaseList, '4xx': Problem },
  },
  read: {
    operationId: 'getLease',
    summary: 'One lease, with its keys',
    tags,
    params,
    querystring: FreshnessQuery,
    response: { 200: LeaseView, '4xx': Problem },
  },
  keepAlive: {
    operationId: 'keepLeaseAlive',
    summary: 'Keep a lease alive for another ttl',
    tags,
    params,
    querystring,
    response: { 200: RenewedLease, '4xx': Problem },
  },
  keepAllAlive: {
    operationId: 'keepLeasesAlive',
    summary: 'Keep up to 10,000 leases alive at once',
    tags,
    querystring,
    body: KeepAliveBody,
    response: { 200: KeepAliveAnswer, '4xx': Problem },
  },
  revoke: {
    operationId: 'revokeLease',
    summary: 'Revoke a lease and delete its keys',
    tags,
    params,
    querystring,
    response: { 204: Type.Null(), '4xx': Problem },
  },
}

export const leaseRoutes: FastifyPluginAsync<LeaseRoutesOptions> = async (app, options) => {
  const { limits } = options

  app.post<{ Body: GrantBody }>('/leases', { schema: SCHEMAS.grant }, async (request, reply) => {
    const idempotency = idempotencyOf(request)
    const { catalog, caller } = request.operations
    const granted = await catalog.leases.grant({
      ...request.body,
      owner: caller.principal,
      idempotency,
    })
    tellWritten(reply, granted)
    const { id, name, ttlMs, state } = granted
    return reply.code(201).send({ id, name, ttlMs, state } satisfies GrantAnswer)
  })

  app.get<{ Querystring: Static<typeof ListQuery> }>(
    '/leases',
    { schema: SCHEMAS.list },
    async (request, reply) => {
      await readable(request, reply)
      return leasePageOf(request.operations.catalog.leases, request.query, limits.pageMax)
    },
  )

  app.get<{ Params: LeaseParams; Querystring: Static<typeof FreshnessQuery> }>(
    '/leases/:id',
    { schema: SCHEMAS.read },
    async (request, reply): Promise<LeaseView> => {
      await readable(request, reply)
      const { leases } = request.operations.catalog
      const { id, name, kind, ttlMs, remainingMs, state, keys } = await leases.get(idOf(request))
      return { id, name, kind, ttlMs, remainingMs, state, keys: [...keys] }
    },
  )

  declareFrequent<{ Params: LeaseParams }>(app, {
    method: 'POST',
    url: '/leases/:id/keepalive',
    schema: SCHEMAS.keepAlive,
    errorHandler: goneFirst(async ({ params, operations: { catalog } }) => {
      await catalog.readable({ consistency: 'linearizable' })
      await catalog.leases.get(idOf({ params: params as LeaseParams }))
    }),
    handle: async (request) => {
      const id = idOf(request)
      const { renewed } = await request.operations.catalog.leases.keepAlive([id])
      const [lease] = renewed
      if (!lease) throw leaseNotFound(id)
      return catalogAnswer(request.operations, lease satisfies RenewedLease)
    },
  })

  declareFrequent<{ Body: KeepAliveBody }>(app, {
    method: 'POST',
    url: '/leases/keepalive',
    schema: SCHEMAS.keepAllAlive,
    handle: async ({ operations, body: { ids } }) => {
      if (ids.length > LIMITS.keepAliveMax) {
        throw limitExceeded('leases in one request', LIMITS.keepAliveMax, ids.length)
      }
      return catalogAnswer(operations, await operations.catalog.leases.keepAlive(ids))
    },
  })

  app.delete<{ Params: LeaseParams }>(
    '/leases/:id',
    { schema: SCHEMAS.revoke },
    async (request, reply) => {
      tellWritten(reply, await request.operations.catalog.leases.revoke(idOf(request)))
      return reply.code(204).send()
    },
  )
}

function idOf({ params }: { readonly params: LeaseParams }): number {
  const id = ID.test(params.id) ? Number(params.id) : NaN
  if (Number.isSafeInteger(id)) return id
  throw invalidArgument('The id of a lease must be below 2^53.', { field: 'path.id' })
}
