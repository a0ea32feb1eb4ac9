/**
 * The protocol of Alibaba Sentinel's dashboard: heartbeats of clients, and the lists of machines for
 * its pages. `docs/reference/sentinel.md` lists the differences from the original.
 *
 * @module
 */

import { isIP } from 'node:net'
import {
  escapeName,
  invalidArgument,
  isName,
  isReserved,
  LIMITS,
  PORT_MAX,
  RegistryError,
} from '@rollcall/protocol'
import type { Clock } from '@rollcall/runtime'
import type { FastifyInstance, FastifyRequest } from 'fastify'
import { URGENT } from '../../http/order/urgent-routes.ts'
import { directAddress, SENTINEL_ENV, toWrite, type Heartbeat } from '../../operations/index.ts'
import { isFromBrowser } from '../../security/index.ts'
import { answerFailures } from '../shared/answer-failures.ts'
import { FormFields, takeForms } from '../shared/requests/form-fields.ts'
import type { Routes } from '../shared/front.ts'
import { faultOfName } from '../shared/requests/foreign-names.ts'
import { appNames, fail, presentMachine, sendApps, succeed } from './answers.ts'

const REMOVE_FAILED = 1

/** Clients use GET or POST. The original accepts any method. */
const ANY_METHOD = ['GET', 'POST', 'PUT', 'PATCH', 'DELETE']

const INTEGER = /^-?\d{1,9}$/
/** The port that a client reports before it has opened its own port. */
const NO_PORT = -1
const IP_MAX_LENGTH = 128

export const sentinelRoutes: Routes = async (api, options) => {
  takeForms(api)
  answerFailures(api, options.readiness, (reply, { failure, refusal }) =>
    fail(reply.code(refusal?.status ?? 200), (refusal ?? failure)?.message ?? 'internal error'),
  )
  addWrites(api)
  addReads(api, options.clock)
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
      const fields = new FormFields(request)
      const ip = fields.text('ip')
      const port = integerOf(fields, 'port')
      const isRemoved = port !== undefined && (await sentinel.remove(app, { ip, port }))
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
 * Rejects writes that a browser sends with GET. Any site can make its visitors send such a request
 * with a link or an image, and browsers do not always mark it as cross-site.
 */
async function refuseLinks({ method, headers }: FastifyRequest): Promise<void> {
  if (!['GET', 'HEAD'].includes(method) || !isFromBrowser(headers)) return
  throw new RegistryError('forbidden', 'Browsers can change machines only with POST.')
}

/** Parses a heartbeat. Throws `invalid_argument` with the messages of Sentinel's dashboard. */
function heartbeatOf(request: FastifyRequest): Heartbeat {
  const fields = new FormFields(request)
  const app = appIn(fields.text('app'))
  const ip = fields.text('ip')
  if (isIP(ip) === 0 || !isName(ip)) {
    const shown = fields.has('ip') ? ip.slice(0, IP_MAX_LENGTH) : 'null'
    throw invalidArgument(`invalid ip: ${shown}`)
  }
  const port = integerOf(fields, 'port')
  if (port === undefined || port < NO_PORT || port > PORT_MAX) throw invalidArgument('invalid port')
  const hostname = fields.text('hostname')
  if (hostname.length > LIMITS.hostnameMaxLength) throw invalidArgument('hostname too long')
  if (port === NO_PORT) throw invalidArgument('your port not set yet')
  const appType = fields.text('app_type') === '' ? 0 : integerOf(fields, 'app_type')
  if (appType === undefined) throw invalidArgument('invalid app_type')
  return { app, ip, port, hostname, appType, version: fields.text('v').trim() || 'unknown' }
}

function appIn(text: string): string {
  const isValid = text.trim() !== '' && faultOfName(text) === undefined
  if (isValid && !isReserved(text)) return escapeName(text)
  throw invalidArgument('invalid appName')
}

function integerOf(fields: FormFields, name: string): number | undefined {
  const text = fields.text(name)
  return INTEGER.test(text) ? Number(text) : undefined
}
