/**
 * The reads of the agent API. Its lists have only what the caller's agent has registered, since
 * tools deregister the entries that they do not know.
 *
 * @module
 */

import { originalName } from '@rollcall/protocol'
import type { FastifyInstance, FastifyRequest } from 'fastify'
import { sendPlain, type PlainAnswer } from '../../http/frequent-calls.ts'
import { isMadeByAgent, isNode, NODE_CHECKS, type Indexed } from '../../operations/index.ts'
import { digestOf } from '../../security/index.ts'
import { JSON_TYPE } from '../shared/json-type.ts'
import type { WithId } from './agent-routes.ts'
import { agentOf } from './agent.ts'
import { textAnswer, unsupported } from './answers.ts'
import { entryOf } from './entry.ts'
import type { ConsulCheck, ConsulEntry } from './entry.ts'
import { compileFilter } from './filter.ts'
import { HIDDEN } from './options.ts'
import { DATACENTER, Query } from './query.ts'
import { CHECK_SHAPE, SERVICE_SHAPE } from './shapes.ts'

interface Read {
  readonly request: FastifyRequest<WithId>
  readonly query: Query
}

/** The worst comes first. */
const STATUSES = { maintenance: 503, critical: 503, warning: 429, passing: 200 } as const
type Aggregated = keyof typeof STATUSES

const HANDLERS: Readonly<Record<string, (read: Read) => PlainAnswer>> = {
  services: listServices,
  checks: listChecks,
  'service/*': showService,
  'health/service/id/*': healthById,
  'health/service/name/*': healthByName,
}

export function addAgentReads(api: FastifyInstance): void {
  for (const [path, handler] of Object.entries(HANDLERS)) {
    api.get<WithId>(`/agent/${path}`, { schema: HIDDEN }, (request, reply) => {
      return sendPlain(reply, handler({ request, query: new Query(request) }))
    })
  }
}

function listServices(read: Read): PlainAnswer {
  const filter = compileFilter(read.query.text('filter'), SERVICE_SHAPE)
  const services = servicesOf(read).map((one) => presented(one).Service)
  const pairs = services.filter((one) => filter.matches(one)).map((one) => [one.ID, one])
  return json(Object.fromEntries(pairs))
}

function listChecks(read: Read): PlainAnswer {
  const filter = compileFilter(read.query.text('filter'), CHECK_SHAPE)
  const checks = ownOf(read).flatMap((one) => checksOf(presented(one)))
  const pairs = checks.filter((one) => filter.matches(one)).map((one) => [one.CheckID, one])
  return json(Object.fromEntries(pairs))
}

function showService(read: Read): PlainAnswer {
  if (read.query.text('hash') !== '') {
    throw unsupported('waiting for a hash', 'watch /v1/health/service/NAME')
  }
  const service = entryById(read)?.Service
  const id = read.request.params['*']
  if (!service && /^(?:deregister|maintenance)\//.test(id)) {
    // Consul before 1.0 accepted any method.
    const refused = textAnswer(405, 'This path does not support GET; use PUT.')
    return { ...refused, headers: { ...refused.headers, allow: 'PUT' } }
  }
  if (!service) return textAnswer(404, `unknown service ID: ${id}`)
  const hash = digestOf(service).slice(0, 16)
  const answer = json({ ...service, ContentHash: hash })
  return { ...answer, headers: { ...answer.headers, 'x-consul-contenthash': hash } }
}

function healthById(read: Read): PlainAnswer {
  const entry = entryById(read)
  const unknown = { AggregatedStatus: 'critical', Service: null, Checks: null }
  return healthAnswer(read, entry ? [entry] : [], entry ? healthOf(entry) : unknown)
}

function healthByName(read: Read): PlainAnswer {
  const name = read.request.params['*']
  const named = servicesOf(read).filter(({ key }) => originalName(key.service) === name)
  const entries = named.map(presented)
  return healthAnswer(read, entries, entries.map(healthOf))
}

function healthAnswer(read: Read, entries: readonly ConsulEntry[], value: unknown): PlainAnswer {
  const isKnown = entries.length > 0
  const worst = worstOf(entries.flatMap(checksOf))
  const [status, reason] = isKnown ? [STATUSES[worst], worst] : [404, 'not found']
  const { query, request } = read
  const isText =
    query.text('format') === 'text' || request.headers.accept?.startsWith('text/plain') === true
  const { headers, body = '' } = isText ? textAnswer(status, reason) : json(value)
  return { status, headers: { ...headers, 'x-consul-reason': reason }, body }
}

function healthOf(entry: ConsulEntry): object {
  const checks = checksOf(entry)
  return { AggregatedStatus: worstOf(checks), Service: entry.Service, Checks: checks }
}

function worstOf(checks: readonly ConsulCheck[]): Aggregated {
  const found = checks.map(({ CheckID: id, Status: status }): Aggregated =>
    isMadeByAgent(id) ? 'maintenance' : status,
  )
  return (Object.keys(STATUSES) as Aggregated[]).find((one) => found.includes(one)) ?? 'passing'
}

function entryById({ request }: Read): ConsulEntry | undefined {
  const asked = { agent: agentOf(request), by: 'id', id: request.params['*'] } as const
  const found = request.operations.localIds.resolver.find(asked)
  return found && presented(found)
}

function ownOf({ request }: Read): Indexed[] {
  return request.operations.localIds.resolver.ofAgent(agentOf(request))
}

function servicesOf(read: Read): Indexed[] {
  return ownOf(read).filter(({ registration }) => !isNode(registration))
}

function presented({ instance }: Indexed): ConsulEntry {
  return entryOf(instance, { datacenter: DATACENTER })
}

/** An agent does not list `serfHealth`, which its servers keep. */
function checksOf({ Checks }: ConsulEntry): ConsulCheck[] {
  const own = Checks.filter(({ CheckID }) => CheckID !== NODE_CHECKS.alive)
  return own.map((check) => ({ ...check, CreateIndex: 0, ModifyIndex: 0 }))
}

function json(value: unknown): PlainAnswer {
  return { status: 200, headers: { 'content-type': JSON_TYPE }, body: JSON.stringify(value) }
}
