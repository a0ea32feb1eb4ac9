/**
 * One instance: register, renew, read, patch, cancel.
 *
 * @module
 */

import {
  HEADERS,
  Instance,
  isName,
  PatchBody,
  Problem,
  RegisterBody,
  Session,
} from '@rollcall/protocol'
import type { FastifyPluginAsync } from 'fastify'
import { Type, type Static } from 'typebox'
import {
  declareFrequent,
  sendPlain,
  type PlainAnswer,
  type PlainRequest,
} from '../../http/frequent-calls.ts'
import {
  directAddress,
  isDefinition,
  type InstanceRef,
  type Registered,
} from '../../operations/index.ts'
import { jsonAnswer } from '../shared/json-type.ts'
import { presentInDetail, presentInstance } from '../shared/present-instance.ts'
import type { Readiness } from '../../http/readiness.ts'
import { goneFirst } from '../shared/renewal-errors.ts'
import { InstanceParams, PlaceQuery, refOf } from './places.ts'

const PATH = '/services/:service/instances/:id'

const SessionQuery = Type.Object(
  { ...PlaceQuery.properties, session: Type.Optional(Session) },
  { additionalProperties: false },
)
const HeartbeatQuery = Type.Object(
  {
    ...SessionQuery.properties,
    content: Type.Optional(
      Type.Integer({
        minimum: 0,
        description: 'The contentVersion that the client last received.',
      }),
    ),
  },
  { additionalProperties: false },
)

interface About<Q, B = unknown> {
  Params: InstanceParams
  Querystring: Q
  Body: B
}

export interface InstanceRoutesOptions {
  readonly readiness: Pick<Readiness, 'check'>
}

const tags = ['instances']
const params = InstanceParams

const SCHEMAS = {
  register: {
    operationId: 'registerInstance',
    summary: 'Register an instance, or update its registration',
    tags,
    params,
    querystring: PlaceQuery,
    body: RegisterBody,
    response: { 200: Instance, 201: Instance, '4xx': Problem },
  },
  renew: {
    operationId: 'renewInstance',
    summary: 'Renew an instance',
    tags,
    params,
    querystring: HeartbeatQuery,
    response: { 204: Type.Null(), '4xx': Problem },
  },
  read: {
    operationId: 'getInstance',
    summary: 'One instance',
    tags,
    params,
    querystring: PlaceQuery,
    response: { 200: Instance, '4xx': Problem },
  },
  set: {
    operationId: 'overrideInstance',
    summary: "Override an instance's status, metadata or weight as an operator",
    tags,
    params,
    querystring: PlaceQuery,
    body: PatchBody,
    response: { 200: Instance, '4xx': Problem },
  },
  cancel: {
    operationId: 'cancelInstance',
    summary: 'Cancel an instance',
    tags,
    params,
    querystring: SessionQuery,
    response: { 204: Type.Null(), '4xx': Problem },
  },
}

function at({ operations, params, query }: PlainRequest<About<PlaceQuery>>): InstanceRef {
  return refOf(operations.instances.place, params, query)
}

function answerOf({ created, instance }: Registered): PlainAnswer {
  return jsonAnswer(presentInstance(instance), created ? 201 : 200)
}

export const instanceRoutes: FastifyPluginAsync<InstanceRoutesOptions> = async (app, options) => {
  declareFrequent<About<PlaceQuery, RegisterBody>>(app, {
    method: 'PUT',
    url: PATH,
    schema: SCHEMAS.register,
    handle: (request) => {
      if (isDefinition(request.body)) return undefined
      const { session, ...facts } = request.body
      const { instances } = request.operations
      return answerOf(instances.register({ ref: at(request), facts, session, protocol: 'native' }))
    },
    otherwise: async (request, reply) => {
      const { operations, body, socket, headers } = request
      const from = directAddress(socket.remoteAddress, headers)
      const registered = await operations.persistent.register({
        ref: at(request),
        body,
        from,
        protocol: 'native',
      })
      return sendPlain(reply, answerOf(registered))
    },
  })

  declareFrequent<About<Static<typeof HeartbeatQuery>>>(app, {
    method: 'POST',
    url: `${PATH}/heartbeat`,
    schema: SCHEMAS.renew,
    errorHandler: goneFirst((request) => {
      options.readiness.check()
      const ref = at(request as PlainRequest<About<PlaceQuery>>)
      const { env, service, zone = env, id } = ref
      if ([env, service, zone, id].every(isName)) request.operations.instances.instance(ref)
    }),
    handle: (request) => {
      const { home } = request.operations.instances.renew(at(request), request.query)
      return { status: 204, headers: { [HEADERS.home]: home } }
    },
  })

  app.get<About<PlaceQuery>>(PATH, { schema: SCHEMAS.read }, (request) => {
    const { instance, lastRenewedAtMs } = request.operations.instances.instance(at(request))
    return presentInDetail(instance, lastRenewedAtMs)
  })

  app.patch<About<PlaceQuery, PatchBody>>(PATH, { schema: SCHEMAS.set }, async (request) =>
    presentInstance(await request.operations.instances.setAnywhere(at(request), request.body)),
  )

  app.delete<About<Static<typeof SessionQuery>>>(
    PATH,
    { schema: SCHEMAS.cancel },
    async (request, reply) => {
      await request.operations.instances.cancelAnywhere(at(request), request.query.session)
      return reply.code(204).send()
    },
  )
}
