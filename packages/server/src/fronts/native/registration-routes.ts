/**
 * Registrations in bulk.
 *
 * @module
 */

import {
  LIMITS,
  Problem,
  RegistrationsAnswer,
  RegistrationsBody,
  RegistryError,
  limitExceeded,
  type RegistrationItem,
  type RegistrationResult,
} from '@rollcall/protocol'
import type { Logger } from '@rollcall/runtime'
import type { FastifyPluginAsync, FastifyRequest } from 'fastify'
import { Type, type Static } from 'typebox'
import { problemOf } from '../../http/problem.ts'
import { logRefusal } from '../../http/refusal-log.ts'
import { toWrite, toWriteSome } from '../../operations/index.ts'
import { presentInstance } from '../shared/present-instance.ts'

const FullQuery = Type.Object(
  { full: Type.Optional(Type.Enum(['0', '1'], { description: '1: also return each instance.' })) },
  { additionalProperties: false },
)

interface Route {
  Body: RegistrationsBody
  Querystring: Static<typeof FullQuery>
}

const schema = {
  operationId: 'registerInstances',
  summary: 'Register up to 1,000 instances at once',
  tags: ['instances'],
  querystring: FullQuery,
  body: RegistrationsBody,
  response: { 200: RegistrationsAnswer, '4xx': Problem },
}

export const registrationRoutes: FastifyPluginAsync<{ readonly log: Logger }> = async (
  app,
  { log },
) => {
  app.put<Route>('/instances', { schema }, (request): RegistrationsAnswer => {
    const items = request.body.instances
    if (items.length > LIMITS.registrationsMax) {
      throw limitExceeded('registrations in one request', LIMITS.registrationsMax, items.length)
    }
    const { operations } = request
    const { place } = operations.instances
    const needs = items.map(({ service, env = place.env }) => toWrite({ service, env }))
    operations.demand('instances.register', needs.length > 0 ? needs : [toWriteSome('services')])
    let refused = 0
    const results = items.map((item) => {
      try {
        return register(request, item)
      } catch (error) {
        if (!(error instanceof RegistryError)) throw error
        logRefusal(log, request.raw, error)
        refused += 1
        const problem = problemOf(error)
        return { status: problem.status, problem }
      }
    })
    return { refused, results }
  })
}

function register(request: FastifyRequest<Route>, item: RegistrationItem): RegistrationResult {
  const { instances } = request.operations
  const { service, id, env = instances.place.env, zone, session } = item
  const ref = { env, service, zone, id }
  const { created, instance } = instances.register({ ref, facts: item, session })
  const status = created ? 201 : 200
  const contentVersion = instance.record.content.contentVersion.at
  if (request.query.full !== '1') return { status, contentVersion }
  return { status, contentVersion, instance: presentInstance(instance) }
}
