/**
 * Lets an operator control the protection of a service.
 *
 * @module
 */

import { Problem, ProtectionAnswer, ProtectionBody } from '@rollcall/protocol'
import type { FastifyPluginAsync } from 'fastify'
import { Type, type Static } from 'typebox'
import { presentProtection } from '../shared/present-instance.ts'
import { ENV, ServiceParams } from './places.ts'

const EnvQuery = Type.Object({ env: ENV }, { additionalProperties: false })

export const protectionRoutes: FastifyPluginAsync = async (app) => {
  app.post<{
    Params: ServiceParams
    Querystring: Static<typeof EnvQuery>
    Body: ProtectionBody
  }>(
    '/services/:service/protection',
    {
      schema: {
        operationId: 'setProtection',
        summary: 'End, forbid or allow the protection of lapsed instances of a service',
        tags: ['services'],
        params: ServiceParams,
        querystring: EnvQuery,
        body: ProtectionBody,
        response: { 200: ProtectionAnswer, '4xx': Problem },
      },
    },
    (request) => {
      const { instances } = request.operations
      const env = request.query.env ?? instances.place.env
      const key = { env, service: request.params.service }
      const { forbidden, ...state } = instances.protect(key, request.body.action)
      return { protected: presentProtection(state.protected), forbidden }
    },
  )
}
