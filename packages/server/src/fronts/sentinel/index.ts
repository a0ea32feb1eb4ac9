/**
 * The protocol of Alibaba Sentinel's dashboard: heartbeats of clients, and the lists of machines for
 * its pages. `docs/reference/sentinel.md` lists the differences from the original.
 *
 * @module
 */

import { escapeName, RegistryError } from '@rollcall/protocol'
import type { Clock } from '@rollcall/runtime'
import type { FastifyInstance, FastifyPluginAsync, FastifyRequest } from 'fastify'
import { URGENT } from '../../http/order/urgent-routes.ts'
import { directAddress, SENTINEL_ENV, toWrite } from '../../operations/index.ts'
import { isFromBrowser } from '../../security/index.ts'
import type { Readiness } from '../../http/readiness.ts'
import { answerFailures } from '../shared/answer-failures.ts'
import { takeForms } from '../shared/requests/form-fields.ts'
import { appNames, fail, presentMachine, refuse, sendApps, succeed } from './answers.ts'
import { removedMachineOf, heartbeatOf } from './requests.ts'

export interface SentinelOptions {
  readonly readiness: Readiness
  readonly clock: Clock
}

const REMOVE_FAILED = 1

/** Clients use GET or POST. The original accepts any method. */
const ANY_METHOD = ['GET', 'POST', 'PUT', 'PATCH', 'DELETE']

export const sentinelRoutes: FastifyPluginAsync<SentinelOptions> = async (app, options) => {
  await app.register(async (api) => {
    takeForms(api)
    answerFailures(api, {
      ...options,
      answer: (reply, { failure, refusal }) =>
        refusal ? refuse(reply, refusal) : fail(reply, failure?.message ?? 'internal error'),
    })
    addWrites(api)
    addReads(api, options.clock)
  })
}

function addWrites(api: FastifyInstance): void {
  const write = { method: ANY_METHOD, preHandler: refuseLinks }

  api.route({
    ...write,
    url: '/registry/machine',
    config: URGENT,
    handler: (request, reply) => {
      const { sentinel } = request.operations
      const from = directAddress(request.socket.remoteAddress, request.headers)
      sentinel.beat(heartbeatOf(request), from)
      return succeed(reply)
    },
  })

  api.route<{ Params: { readonly app: string } }>({
    ...write,
    url: '/app/:app/machine/remove.json',
    handler: async (request, reply) => {
      const { sentinel } = request.operations
      const app = escapeName(request.params.app)
      request.operations.demand('sentinel.remove', [toWrite({ env: SENTINEL_ENV, service: app })])
      if (!sentinel.find(app)) return succeed(reply)
      const address = removedMachineOf(request)
      const isRemoved = address !== undefined && (await sentinel.remove(app, address))
      return isRemoved ? succeed(reply) : fail(reply, 'remove failed', REMOVE_FAILED)
    },
  })
}

function addReads(api: FastifyInstance, clock: Clock): void {
  api.get('/app/names.json', ({ operations }, reply) =>
    succeed(reply, appNames(operations.sentinel)),
  )

  api.get('/app/briefinfos.json', ({ operations }, reply) =>
    sendApps(reply, operations.sentinel, clock),
  )

  api.get<{ Params: { readonly app: string } }>(
    '/app/:app/machines.json',
    ({ operations, params }, reply) => {
      const app = operations.sentinel.find(escapeName(params.app))
      return succeed(reply, app?.machines.map(presentMachine) ?? null)
    },
  )
}

/**
 * Rejects writes with GET from browsers. Any site can make its visitors send them, with a link or an
 * image, and a browser does not always mark them.
 */
async function refuseLinks({ method, headers }: FastifyRequest): Promise<void> {
  if (!['GET', 'HEAD'].includes(method) || !isFromBrowser(headers)) return
  throw new RegistryError('forbidden', 'Browsers can change machines only with POST.')
}
