/**
 * The recent lines of the audit log of this node.
 *
 * @module
 */

import { AUDIT_LINES_MAX, AuditAnswer, LIMITS, Problem } from '@rollcall/protocol'
import type { FastifyPluginAsync } from 'fastify'
import { Type, type Static } from 'typebox'

const Query = Type.Object(
  {
    principal: Type.Optional(Type.String({ minLength: 1, maxLength: 128 })),
    name: Type.Optional(
      Type.String({
        maxLength: LIMITS.kvKeyMaxBytes,
        description: 'Only lines whose name starts with this text.',
      }),
    ),
    limit: Type.Optional(Type.Integer({ minimum: 1, maximum: AUDIT_LINES_MAX })),
  },
  { additionalProperties: false },
)

const schema = {
  operationId: 'readAuditLog',
  summary: 'Recent changes and refusals on this node',
  tags: ['cluster'],
  querystring: Query,
  response: { 200: AuditAnswer, '4xx': Problem },
}

export const auditRoutes: FastifyPluginAsync = async (app) => {
  app.get<{ Querystring: Static<typeof Query> }>(
    '/audit',
    { schema },
    async ({ operations, query }): Promise<AuditAnswer> => ({
      lines: await operations.audit.recent(query),
    }),
  )
}
