/**
 * The protocol of raftd: keys under `/key`, leases under `/lease`, `/join`.
 * `docs/reference/raftd.md` lists the differences from the original.
 *
 *      request ─┬─▶ key-routes ─────────────────────▶ the catalog's keys
 *               ├─▶ fields ─┬─▶ lease-routes ───────▶ leases with a deadline for each key
 *               │           └─▶ lease-reads ─▶ values
 *               └─▶ join-route
 *
 * @module
 */

import type { Clock } from '@rollcall/runtime'
import type { FastifyPluginAsync, FastifyReply } from 'fastify'
import { answerFailures, type Failed } from '../shared/answer-failures.ts'
import { INTERNAL, retryHeader } from '../../http/problem.ts'
import type { Readiness } from '../../http/readiness.ts'
import { PLAIN_STATUS_OF } from '../shared/plain-status.ts'
import { takeForms } from '../shared/requests/form-fields.ts'
import { addJoinRoute } from './join-route.ts'
import { addKeyRoutes } from './key-routes.ts'
import { addLeaseReads } from './lease-reads.ts'
import { addLeaseRoutes, sendJson } from './lease-routes.ts'

/** The original's message for an unknown or expired lease, which clients may compare. */
const NO_LEASE = 'can not find this Lease'

export interface RaftdOptions {
  readonly readiness: Readiness
  readonly limits: { readonly catalogBodyMaxBytes: number }
  readonly clock: Clock
}

export const raftdRoutes: FastifyPluginAsync<RaftdOptions> = async (app, options) => {
  answerFailures(app, { ...options, answer: fail })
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
function fail(reply: FastifyReply, { failure = INTERNAL }: Failed): FastifyReply {
  const { code, message } = failure
  const status = PLAIN_STATUS_OF[code]
  void reply.code(status).headers(retryHeader(failure))
  if (code === 'key_not_found') return reply.send()
  if (code === 'lease_not_found') return sendJson(reply, JSON.stringify(NO_LEASE))
  const isOfParameter = status === 400 && failure.details?.['format'] === undefined
  return sendJson(reply, isOfParameter ? 'null' : JSON.stringify(message))
}
