/**
 * The protocol of raftd: keys under `/key`, leases under `/lease`, `/join`.
 * `docs/reference/raftd.md` lists the differences from the original.
 *
 *      request ─┬─▶ key-routes ─────────────────────▶ the catalog's keys
 *               ├─▶ fields ─┬─▶ lease-routes ───────▶ leases with a deadline for each key
 *               │           └─▶ lease-reads ─▶ values
 *               └─▶ /join
 *
 * @module
 */

import { invalidArgument, RegistryError } from '@rollcall/protocol'
import type { Clock } from '@rollcall/runtime'
import type { FastifyInstance, FastifyReply } from 'fastify'
import { toOperate } from '../../operations/index.ts'
import { answerFailures, type FailedRequest } from '../shared/answer-failures.ts'
import { INTERNAL, retryHeader } from '../../http/problem.ts'
import { PLAIN_STATUS_OF } from '../shared/plain-status.ts'
import { takeForms } from '../shared/requests/form-fields.ts'
import type { Routes } from '../shared/front.ts'
import { takeAsJson } from '../shared/requests/body-parsers.ts'
import { notACluster } from '../shared/separate-catalogs.ts'
import { addKeyRoutes } from './key-routes.ts'
import { addLeaseReads } from './lease-reads.ts'
import { addLeaseRoutes, sendJson } from './lease-routes.ts'

/** The original's message for an unknown or expired lease, which clients may compare. */
const NO_LEASE = 'can not find this Lease'

const JOIN_FIELDS = ['httpAddr', 'raftAddr', 'id']

type Join = Readonly<Record<'id' | 'httpAddr' | 'raftAddr', string>>

export const raftdRoutes: Routes = async (app, options) => {
  answerFailures(app, options.readiness, fail)
  await app.register(async (keys) => {
    addKeyRoutes(keys, options.limits.catalogBodyMaxBytes)
  })
  await app.register(async (leases) => {
    takeForms(leases)
    addLeaseRoutes(leases)
    addLeaseReads(leases, options.clock)
  })
  await app.register(async (join) => {
    addJoinRoute(join, options.clock)
  })
}

/**
 * Answers an error like the original: `null` for wrong parameters, otherwise a JSON string. The
 * answer for a missing key has no body, so that scripts that save it get an empty value.
 */
function fail(reply: FastifyReply, { failure = INTERNAL }: FailedRequest): FastifyReply {
  const { code, message } = failure
  const status = PLAIN_STATUS_OF[code]
  void reply.code(status).headers(retryHeader(failure))
  if (code === 'key_not_found') return reply.send()
  if (code === 'lease_not_found') return sendJson(reply, JSON.stringify(NO_LEASE))
  const isOfParameter = status === 400 && failure.details?.['format'] === undefined
  return sendJson(reply, isOfParameter ? 'null' : JSON.stringify(message))
}

/**
 * Adds `/join`, with which the original server's nodes join a cluster. Rollcall nodes join by
 * themselves, so the route only checks that a node has joined. The original misspells the content
 * type, so every body is parsed as JSON.
 */
function addJoinRoute(api: FastifyInstance, clock: Clock): void {
  api.removeAllContentTypeParsers()
  takeAsJson(api, { types: '*', clock })

  api.post('/join', ({ body, operations }, reply) => {
    operations.demand('catalog.status', [toOperate('read')])
    const { catalog, catalogMembers } = operations
    const { id, httpAddr, raftAddr } = readJoin(body)
    if (!catalogMembers) throw notACluster(catalog)
    const { cluster } = catalog.status()
    if (cluster?.members.some(({ name }) => name === id) === true) return reply.send()
    const message = `Start the node with: raftd -id ${id} -haddr ${httpAddr} -raddr ${raftAddr} -join HOST:PORT DATA_DIR; HOST:PORT is the address of this node.`
    throw new RegistryError('member_not_found', message, { details: { id } })
  })
}

/** Throws `invalid_argument` unless the body has exactly these fields, each a string. */
function readJoin(body: unknown): Join {
  const given = typeof body === 'object' && body !== null ? Object.entries(body) : []
  const isJoin =
    given.length === JOIN_FIELDS.length &&
    given.every(([name, value]) => JOIN_FIELDS.includes(name) && typeof value === 'string')
  if (isJoin) return body as Join
  throw invalidArgument(`The body must be an object with the fields ${JOIN_FIELDS.join(', ')}.`)
}
