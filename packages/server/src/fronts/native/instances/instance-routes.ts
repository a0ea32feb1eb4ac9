/**
 * One instance: register, renew, read, patch, cancel.
 *
 * @module
 */

import { HEADERS, invalidArgument, isName, type Instance, type PatchBody } from '@rollcall/protocol'
import { URGENT } from '../../../http/order/urgent-routes.ts'
import { sendPlain, type PlainAnswer } from '../../../http/frequent-calls.ts'
import {
  directAddress,
  isDefinition,
  type InstanceRef,
  type RegisteredInstance,
} from '../../../operations/index.ts'
import { jsonAnswer } from '../../shared/json-type.ts'
import { presentInDetail, presentInstance } from '../../shared/answers/present-instance.ts'
import { goneFirst } from '../../shared/renewal-errors.ts'
import {
  frequentRoute,
  NO_CONTENT,
  route,
  type PlainRequestTo,
} from '../../shared/declared-routes.ts'
import type { Routes } from '../../shared/front.ts'

type AboutInstance = Omit<PlainRequestTo<'GET /services/{service}/instances/{id}'>, 'body'>

/** Returns the instance that a request refers to. The env defaults to the node's env. */
export function at({ operations, params: { service, id }, query }: AboutInstance): InstanceRef {
  return { env: query.env ?? operations.instances.place.env, service, zone: query.zone, id }
}

function answerOf({ created, instance }: RegisteredInstance): PlainAnswer<Instance> {
  return jsonAnswer(presentInstance(instance), created ? 201 : 200)
}

export const instanceRoutes: Routes = async (app, options) => {
  frequentRoute(app, 'PUT /services/{service}/instances/{id}', {
    handle: (request) => {
      if (isDefinition(request.body)) return undefined
      const facts = request.body
      const { session, discovery } = facts
      const { instances } = request.operations
      return answerOf(
        instances.register({ ref: at(request), facts, session, discovery, protocol: 'native' }),
      )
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

  frequentRoute(app, 'POST /services/{service}/instances/{id}/heartbeat', {
    config: URGENT,
    errorHandler: goneFirst((request) => {
      options.readiness.check()
      const ref = at(request as AboutInstance)
      const { env, service, zone = env, id } = ref
      if ([env, service, zone, id].every(isName)) request.operations.instances.instance(ref)
    }),
    handle: (request) => {
      const { home } = request.operations.instances.renew(at(request), request.query)
      return { status: 204, headers: { [HEADERS.home]: home } }
    },
  })

  route(app, 'GET /services/{service}/instances/{id}', (request) => {
    const { instance, lastRenewedAtMs } = request.operations.instances.instance(at(request))
    return presentInDetail(instance, lastRenewedAtMs)
  })

  route(app, 'PATCH /services/{service}/instances/{id}', async (request) =>
    presentInstance(
      await request.operations.instances.setAnywhere(at(request), patchOf(request.body)),
    ),
  )

  route(app, 'DELETE /services/{service}/instances/{id}', async (request) => {
    await request.operations.instances.cancelAnywhere(at(request), request.query.session)
    return NO_CONTENT
  })
}

/**
 * Converts a patch for the instance plane, which has a single `weight` field. That weight may be
 * fractional, and null restores the client's own weight.
 */
function patchOf({ weight, exactWeight, resetWeight, ...patch }: PatchBody): PatchBody {
  const given = [weight === null ? 1 : weight, exactWeight, resetWeight ? null : undefined]
  const [wanted, another] = given.filter((one) => one !== undefined)
  if (another === undefined) return wanted === undefined ? patch : { ...patch, weight: wanted }
  const message = 'Give only one of "weight", "exactWeight" and "resetWeight".'
  throw invalidArgument(message, { field: 'weight' })
}
