/**
 * The writes of the agent API: services, checks and maintenance.
 *
 * @module
 */

import { invalidArgument, type CheckStatus } from '@rollcall/protocol'
import type { FastifyInstance } from 'fastify'
import {
  declareFrequent,
  type PlainAnswer,
  type PlainRequest,
} from '../../../http/frequent-calls.ts'
import {
  isMadeByAgent,
  NODE_CHECKS,
  nodeOfAgent,
  PROXY,
  takenOver,
  TRUST_PROXY,
  UNIQUE_IDS,
  type Agent,
  type NodeFields,
  type Registrar,
  type Registration,
  type ServiceRegistration,
} from '../../../consul/index.ts'
import { agentOf, senderOf } from '../agent.ts'
import { DONE, textAnswer, unsupported } from '../answers.ts'
import { checkIn, invalidCheck, statusIn, textIn } from './check-body.ts'
import { BodyFields, jsonIn } from '../fields.ts'
import type { ConsulOptions } from '../options.ts'
import { Query } from '../query.ts'
import { checksIn, refuseNamespaces, serviceIn } from './service-body.ts'

/** The rest of the path is an id, which may contain slashes. */
export interface WithId {
  readonly Params: { readonly '*': string }
}
type Request = PlainRequest<WithId>
type Handler = (request: Request, registrar: Registrar) => PlainAnswer | Promise<PlainAnswer>

/** Consul's limit for a request body. */
export const BODY_MAX_BYTES = 512 * 1_024

const HANDLERS: Readonly<Record<string, Handler>> = {
  'service/register': registerService,
  'service/deregister/*': deregisterService,
  'service/maintenance/*': maintainService,
  maintenance: maintainNode,
  'check/register': registerCheck,
  'check/deregister/*': deregisterCheck,
  'check/pass/*': reportAs('passing'),
  'check/warn/*': reportAs('warning'),
  'check/fail/*': reportAs('critical'),
  'check/update/*': updateCheck,
}

/**
 * Matches the paths that report a check's status. Such a report is the heartbeat of a TTL check.
 */
const REPORT = /^check\/(?:pass|warn|fail|update)\//

const SIBLING_IS_KEPT =
  'Nothing was changed: this id belongs to a live instance on another machine, and the caller counts as a replica of the same service. An operator can name the Node in /v1/catalog/deregister, or use "rollcall drain" and "rollcall cancel".'

export function addAgentRoutes(api: FastifyInstance, { consul }: ConsulOptions): void {
  for (const [path, handler] of Object.entries(HANDLERS)) {
    declareFrequent<WithId>(api, {
      method: 'PUT',
      url: `/agent/${path}`,
      config: { isUrgent: REPORT.test(path) },
      takes: 'bytes',
      bodyLimit: BODY_MAX_BYTES,
      handle: (request) => handler(request, consul.registrar(request.operations)),
    })
  }
}

async function registerService(request: Request, registrar: Registrar): Promise<PlainAnswer> {
  await registrar.register(serviceRegistrationIn(request))
  return DONE
}

/** A function of its own, so that the parsed body is not kept in memory until the commit. */
function serviceRegistrationIn(request: Request): ServiceRegistration {
  const replacesChecks = new Query(request).flag('replace-existing-checks')
  const fields = bodyOf(request)
  const { kept, service, facts } = serviceIn(fields, 'Name')
  const checks = checksIn(fields, kept.id)
  fields.refuseUnread()
  const registration = Object.assign({}, kept, nodeOf(agentOf(request), kept.address))
  return { service, facts, registration, checks, replacesChecks, from: senderOf(request) }
}

async function deregisterService(request: Request, registrar: Registrar): Promise<PlainAnswer> {
  // Stork uses Vert.x's client.
  const isApplication = request.headers['user-agent']?.startsWith('Vert.x-WebClient') === true
  const agent = { ...agentOf(request), isApplication }
  const outcome = await registrar.deregister({ agent, by: 'id', id: idIn(request) })
  // After an error, a client might stop before it has deregistered its own id.
  return outcome === 'sibling' ? textAnswer(200, SIBLING_IS_KEPT) : DONE
}

async function maintainService(request: Request, registrar: Registrar): Promise<PlainAnswer> {
  const reason = reasonIn(request)
  const id = idIn(request)
  const asked = { agent: agentOf(request), by: 'id', id } as const
  const outcome = await registrar.maintain(asked, reason)
  if (outcome === 'done') return DONE
  if (outcome === 'sibling') return textAnswer(404, SIBLING_IS_KEPT)
  return textAnswer(404, `No service registered with ID ${JSON.stringify(id)}`)
}

async function maintainNode(request: Request, registrar: Registrar): Promise<PlainAnswer> {
  const reason = reasonIn(request)
  await registrar.maintainNode(ownNode(request), reason)
  return DONE
}

async function registerCheck(request: Request, registrar: Registrar): Promise<PlainAnswer> {
  const fields = bodyOf(request)
  refuseNamespaces(fields)
  const name = textIn(fields, 'Name')
  const serviceId = textIn(fields, 'ServiceID')
  if (name === undefined) throw invalidArgument('Missing check name; set Name.')
  const check = checkIn(fields, textIn(fields, 'ID') ?? name)
  if (!check) throw invalidCheck('set HTTP, TCP, GRPC or TTL')
  const change = { added: [check], from: senderOf(request) }
  if (serviceId === undefined) {
    if (isMadeByAgent(check.kept.id)) throw invalidCheck('its ID is reserved; choose another')
    const node = ownNode(request)
    await registrar.changeNode(node, { ...change, edit: (old) => takenOver(old, node) })
    return DONE
  }
  const asked = { agent: agentOf(request), by: 'id', id: serviceId } as const
  if (await registrar.change(asked, change)) return DONE
  return textAnswer(404, `ServiceID ${JSON.stringify(serviceId)} does not exist`)
}

async function deregisterCheck(request: Request, registrar: Registrar): Promise<PlainAnswer> {
  const id = idIn(request)
  if (isMadeByAgent(id) && id !== NODE_CHECKS.alive) {
    throw unsupported('the removal of a check of maintenance', 'end it with ?enable=false')
  }
  const asked = { agent: agentOf(request), by: 'check', id } as const
  await registrar.change(asked, { removed: id, from: senderOf(request) })
  return DONE
}

function reportAs(status: CheckStatus): Handler {
  return (request, registrar) =>
    report(request, registrar, { status, note: new Query(request).text('note') })
}

function updateCheck(request: Request, registrar: Registrar): PlainAnswer {
  const fields = bodyOf(request)
  const status = statusIn(fields)
  if (!status) throw invalidArgument('Invalid check status; use passing, warning or critical.')
  return report(request, registrar, { status, note: fields.text('Output') ?? '' })
}

/**
 * Records the status of a TTL check. An unknown check gets 500 with Consul's wording: every Spring
 * release registers again after 500, and some clients look for these words.
 */
function report(
  request: Request,
  registrar: Registrar,
  { status, note }: { status: CheckStatus; note: string },
): PlainAnswer {
  const key = request.params['*']
  const outcome = registrar.report(agentOf(request), { key, status, note })
  if (outcome === 'done') return DONE
  const why = outcome === 'ambiguous' ? `Several instances have or had this id. ${UNIQUE_IDS} ` : ''
  return textAnswer(500, `${why}CheckID ${JSON.stringify(key)} does not have associated TTL`)
}

function ownNode(request: Request): NodeFields {
  const agent = agentOf(request)
  if (agent.name !== PROXY) return nodeOfAgent(agent)
  throw invalidArgument(
    `Behind a proxy, the node of the caller is unknown; name a service, or ${TRUST_PROXY}.`,
  )
}

function nodeOf(
  agent: Agent,
  ofService: string | undefined,
): NodeFields & Pick<Registration, 'via'> {
  if (agent.address !== undefined) return nodeOfAgent(agent)
  if (ofService !== undefined) return { node: ofService, via: 'proxy' }
  throw invalidArgument(
    `Behind a proxy, the address of the caller is unknown; set Address, or ${TRUST_PROXY}.`,
  )
}

function bodyOf({ body }: Request): BodyFields {
  const fields = new BodyFields(jsonIn(body))
  // Accept and ignore `Token`. A Consul agent uses it to repeat the registration at its servers.
  fields.raw('Token')
  return fields
}

function idIn({ params }: Request): string {
  if (params['*'] === '') throw invalidArgument('Missing ID; append it to the path.')
  return params['*']
}

/** Returns the reason for maintenance, or undefined if the request ends maintenance. */
function reasonIn(request: Request): string | undefined {
  const query = new Query(request)
  if (query.text('enable') === '')
    throw invalidArgument('Missing value for enable; add true or false.')
  return query.flag('enable') ? query.text('reason') : undefined
}
