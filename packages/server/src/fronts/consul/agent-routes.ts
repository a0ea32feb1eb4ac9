/**
 * The writes of the agent API: services, checks and maintenance.
 *
 * @module
 */

import { invalidArgument } from '@rollcall/protocol'
import type { FastifyInstance } from 'fastify'
import { declareFrequent, type PlainAnswer, type PlainRequest } from '../../http/frequent-calls.ts'
import { agentOf, PROXY, type Agent } from './agent.ts'
import { DONE, textAnswer, unsupported } from './answers.ts'
import { checkIn, invalidCheck, statusIn, textIn } from './check-body.ts'
import { MAINTENANCE_CHECK, NODE_MAINTENANCE_CHECK } from './entry.ts'
import { Fields, jsonIn } from './fields.ts'
import { isOfAgent, TRUST_PROXY, UNIQUE_IDS } from './ids.ts'
import { beginMaintenance, endMaintenance, type MaintenanceKey } from './maintenance.ts'
import { HIDDEN } from './options.ts'
import { Query } from './query.ts'
import { demandSome, demandWrite, type Registrar } from './registrar.ts'
import type { Indexed } from './registration-index.ts'
import { MAINTENANCE_KEY, NODE_MAINTENANCE_KEY } from './registration.ts'
import type { CheckStatus, Registration } from './registration.ts'
import { checksIn, refuseNamespaces, serviceIn } from './service-body.ts'

/** The rest of the path is an id, which may contain slashes. */
export interface WithId {
  readonly Params: { readonly '*': string }
}
type Request = PlainRequest<WithId>
type Handler = (registrar: Registrar, request: Request) => PlainAnswer | Promise<PlainAnswer>

/** The limit of Consul for a request. */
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

export function addAgentRoutes(api: FastifyInstance, registrar: Registrar): void {
  for (const [path, handler] of Object.entries(HANDLERS)) {
    declareFrequent<WithId>(api, {
      method: 'PUT',
      url: `/agent/${path}`,
      schema: HIDDEN,
      takes: 'bytes',
      bodyLimit: BODY_MAX_BYTES,
      handle: (request) => handler(registrar, request),
    })
  }
}

async function registerService(registrar: Registrar, request: Request): Promise<PlainAnswer> {
  const replacesChecks = new Query(request).flag('replace-existing-checks')
  const fields = bodyOf(request)
  const { kept, ...service } = serviceIn(fields, 'Name')
  const checks = checksIn(fields, kept.id)
  fields.refuseUnread()
  const registration = { ...kept, ...nodeOf(agentOf(request), kept.address) }
  await registrar.register(request, { ...service, registration, checks, replacesChecks })
  return DONE
}

async function deregisterService(registrar: Registrar, request: Request): Promise<PlainAnswer> {
  const found = registrar.findToWrite(request, 'id', idIn(request))
  if (found) await registrar.deregister(request.operations, found)
  return DONE
}

async function maintainService(registrar: Registrar, request: Request): Promise<PlainAnswer> {
  const reason = reasonIn(request)
  const id = idIn(request)
  const found = registrar.findToWrite(request, 'id', id)
  if (!found) return textAnswer(404, `No service registered with ID ${JSON.stringify(id)}`)
  return await maintain(request, [found], { key: MAINTENANCE_KEY, reason })
}

async function maintainNode(registrar: Registrar, request: Request): Promise<PlainAnswer> {
  const reason = reasonIn(request)
  const { name } = agentOf(request)
  demandSome(request.operations)
  const all = name === PROXY ? [] : [...registrar.index.find('node', name)].filter(isOfAgent)
  if (all.length === 0 && (reason !== undefined || name === PROXY)) {
    const wayOut =
      'send it from the machine of the services, directly or through one of --trusted-proxies, or name a service'
    throw unsupported('maintenance of a node without services', wayOut)
  }
  demandWrite(request.operations, all)
  const isMarked = ({ instance }: Indexed): boolean =>
    NODE_MAINTENANCE_KEY in instance.record.content.metadata
  const affected = reason === undefined ? all.filter(isMarked) : all
  return await maintain(request, affected, { key: NODE_MAINTENANCE_KEY, reason })
}

/** Without a reason, it ends the maintenance. */
async function maintain(
  { operations: { instances } }: Request,
  all: readonly Indexed[],
  { key: kind, reason }: { key: MaintenanceKey; reason: string | undefined },
): Promise<PlainAnswer> {
  for (const { key, instance } of all) {
    const isOver = reason === undefined
    instances.set(key, isOver ? endMaintenance(kind, instance) : beginMaintenance(kind, reason))
  }
  await Promise.all(all.map(({ key }) => instances.shipped(key)))
  return DONE
}

async function registerCheck(registrar: Registrar, request: Request): Promise<PlainAnswer> {
  const fields = bodyOf(request)
  refuseNamespaces(fields)
  const [name, serviceId] = [textIn(fields, 'Name'), textIn(fields, 'ServiceID')]
  if (name === undefined) throw invalidArgument('Missing check name; set Name.')
  const check = checkIn(fields, textIn(fields, 'ID') ?? name)
  if (!check) throw invalidCheck('set HTTP, TCP, GRPC or TTL')
  if (serviceId === undefined) throw unsupported('checks of a node', 'set ServiceID')
  const found = registrar.findToWrite(request, 'id', serviceId)
  if (found && (await registrar.changeChecks(request, found, { added: [check] }))) return DONE
  return textAnswer(404, `ServiceID ${JSON.stringify(serviceId)} does not exist`)
}

async function deregisterCheck(registrar: Registrar, request: Request): Promise<PlainAnswer> {
  const id = idIn(request)
  if (id === NODE_MAINTENANCE_CHECK || id.startsWith(MAINTENANCE_CHECK)) {
    throw unsupported('the removal of a check of maintenance', 'end it with ?enable=false')
  }
  const found = registrar.findToWrite(request, 'check', id)
  if (found) await registrar.changeChecks(request, found, { removed: id })
  return DONE
}

function reportAs(status: CheckStatus): Handler {
  return (registrar, request) =>
    report(registrar, request, { status, note: new Query(request).text('note') })
}

function updateCheck(registrar: Registrar, request: Request): PlainAnswer {
  const fields = bodyOf(request)
  const status = statusIn(fields)
  if (!status) throw invalidArgument('Invalid check status; use passing, warning or critical.')
  return report(registrar, request, { status, note: fields.text('Output') ?? '' })
}

/** Every release of Spring registers again after 500, and some clients look for these words. */
function report(
  registrar: Registrar,
  request: Request,
  { status, note }: { status: CheckStatus; note: string },
): PlainAnswer {
  const { operations } = request
  const key = request.params['*']
  const meant = registrar.find(request, 'check', key)
  if (typeof meant === 'string') demandSome(operations)
  else {
    demandWrite(operations, [meant])
    const outcome = operations.persistent.report(meant.key, { key, status, note })
    if (outcome !== 'unknown' && outcome !== 'called') return DONE
  }
  const why = meant === 'ambiguous' ? `Several instances have or had this id. ${UNIQUE_IDS} ` : ''
  return textAnswer(500, `${why}CheckID ${JSON.stringify(key)} does not have associated TTL`)
}

function nodeOf(
  { name, address }: Agent,
  ofService: string | undefined,
): Pick<Registration, 'node' | 'nodeAddress' | 'via'> {
  if (address !== undefined)
    return { node: name, ...(address !== name && { nodeAddress: address }) }
  if (ofService !== undefined) return { node: ofService, via: 'proxy' }
  throw invalidArgument(
    `Behind a proxy, the address of the caller is unknown; set Address, or ${TRUST_PROXY}.`,
  )
}

function bodyOf({ body }: Request): Fields {
  const fields = new Fields(jsonIn(body))
  // An agent uses this token to repeat the registration at its servers.
  fields.raw('Token')
  return fields
}

function idIn({ params }: Request): string {
  if (params['*'] === '') throw invalidArgument('Missing ID; append it to the path.')
  return params['*']
}

/** Returns undefined if the maintenance shall end. */
function reasonIn(request: Request): string | undefined {
  const query = new Query(request)
  if (query.text('enable') === '')
    throw invalidArgument('Missing value for enable; add true or false.')
  return query.flag('enable') ? query.text('reason') : undefined
}
