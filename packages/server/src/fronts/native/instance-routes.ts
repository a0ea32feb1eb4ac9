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
import type { Instances } from '../../operations/index.ts'
import { presentInstance } from '../shared/present-instance.ts'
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
  readonly instances: Instances
  readonly readiness: Pick<Readiness, 'check'>
}

const tags = ['instances']
const params = InstanceParams

const SCHEMAS = {
  register: {
    summary: 'Register an instance, or update its registration',
    tags,
    params,
    querystring: PlaceQuery,
    body: RegisterBody,
    response: { 200: Instance, 201: Instance, '4xx': Problem },
  },
  renew: {
    summary: 'Renew an instance',
    tags,
    params,
    querystring: HeartbeatQuery,
    response: { 204: Type.Null(), '4xx': Problem },
  },
  read: {
    summary: 'One instance',
    tags,
    params,
    querystring: PlaceQuery,
    response: { 200: Instance, '4xx': Problem },
  },
  set: {
    summary: "Override an instance's status, metadata or weight as an operator",
    tags,
    params,
    querystring: PlaceQuery,
    body: PatchBody,
    response: { 200: Instance, '4xx': Problem },
  },
  cancel: {
    summary: 'Cancel an instance',
    tags,
    params,
    querystring: SessionQuery,
    response: { 204: Type.Null(), '4xx': Problem },
  },
}

export const instanceRoutes: FastifyPluginAsync<InstanceRoutesOptions> = async (app, options) => {
  const { instances, readiness } = options
  const at = ({ params, query }: { params: InstanceParams; query: PlaceQuery }) =>
    refOf(instances.place, params, query)

  app.put<About<PlaceQuery, RegisterBody>>(PATH, { schema: SCHEMAS.register }, (request, reply) => {
    const { session, ...facts } = request.body
    const { created, instance } = instances.register({ ref: at(request), facts, session })
    return reply.code(created ? 201 : 200).send(presentInstance(instance))
  })

  app.post<About<Static<typeof HeartbeatQuery>>>(
    `${PATH}/heartbeat`,
    {
      schema: SCHEMAS.renew,
      errorHandler: goneFirst(({ params, query }) => {
        readiness.check()
        const ref = refOf(instances.place, params as InstanceParams, query as PlaceQuery)
        const { env, service, zone = env, id } = ref
        if ([env, service, zone, id].every(isName)) instances.instance(ref)
      }),
    },
    (request, reply) => {
      const { home } = instances.renew(at(request), request.query)
      return reply.code(204).header(HEADERS.home, home).send()
    },
  )

  app.get<About<PlaceQuery>>(PATH, { schema: SCHEMAS.read }, (request) => {
    const { instance, lastRenewedAtMs } = instances.instance(at(request))
    return presentInstance(instance, lastRenewedAtMs)
  })

  app.patch<About<PlaceQuery, PatchBody>>(PATH, { schema: SCHEMAS.set }, async (request) =>
    presentInstance(await instances.setAnywhere(at(request), request.body)),
  )

  app.delete<About<Static<typeof SessionQuery>>>(
    PATH,
    { schema: SCHEMAS.cancel },
    async (request, reply) => {
      await instances.cancelAnywhere(at(request), request.query.session)
      return reply.code(204).send()
    },
  )
}
