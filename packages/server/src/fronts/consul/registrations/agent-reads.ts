/**
 * The read routes of the agent API. The lists contain only what the caller's agent has registered,
 * since tools deregister the entries that they do not know.
 *
 * @module
 */

import { originalName } from '@rollcall/protocol'
import { awaited, stepwise, type Clock, type Later, type Steps } from '@rollcall/runtime'
import type { FastifyInstance, FastifyRequest } from 'fastify'
import { sendPlain, type PlainAnswer } from '../../../http/frequent-calls.ts'
import {
  type Resolver,
  isMadeByAgent,
  isNode,
  NODE_CHECKS,
  type IndexedRegistration,
} from '../../../consul/index.ts'
import { digestOf } from '../../../security/index.ts'
import { fixedInstance } from '../../../operations/index.ts'
import { acceptsGzip, varyWith } from '../../shared/answers/gzip.ts'
import { jsonListPieces } from '../../shared/answers/long-text.ts'
import { ownAnswer } from '../../shared/answers/shared-body.ts'
import type { WithId } from './agent-routes.ts'
import { agentOf } from '../agent.ts'
import { jsonAnswer, textAnswer, unsupported } from '../answers.ts'
import { consulEntryOf, type ConsulCheck, type ConsulEntry } from '../entry.ts'
import { compileFilter } from '../filter.ts'
import { CONSUL_HEADERS, JSON_HEADERS } from '../headers.ts'
import type { ConsulOptions } from '../options.ts'
import { Query } from '../query.ts'
import { CHECK_SHAPE, SERVICE_SHAPE } from '../filter-shapes.ts'

interface Read {
  readonly request: FastifyRequest<WithId>
  readonly query: Query
  readonly resolver: Resolver
  readonly clock: Clock
}

/** Presenting a registration counts as this many steps. */
const ENTRY_STEPS = 8

/** The HTTP status for each health status, worst first. */
const STATUSES = { maintenance: 503, critical: 503, warning: 429, passing: 200 } as const
type Aggregated = keyof typeof STATUSES

/** Unlike an error, a health status has no charset in Consul. */
const STATUS_TEXT_HEADERS = { 'content-type': 'text/plain', 'x-content-type-options': 'nosniff' }
/** In the health of an agent's service, Consul sends these empty fields instead of `{}`. */
const EMPTY_DEFINITION = {
  Interval: '0s',
  Timeout: '0s',
  DeregisterCriticalServiceAfter: '0s',
  HTTP: '',
  Header: null,
  Method: '',
  Body: '',
  TLSSkipVerify: false,
  TCP: '',
}

interface Health extends Pick<ConsulEntry, 'Service'> {
  readonly Checks: readonly object[]
  readonly AggregatedStatus: Aggregated
}

const HANDLERS: Readonly<Record<string, (read: Read) => Later<PlainAnswer>>> = {
  services: (read) => stepwise(read.clock, listServices(read)),
  checks: (read) => stepwise(read.clock, listChecks(read)),
  'service/*': showService,
  'health/service/id/*': healthById,
  'health/service/name/*': (read) => stepwise(read.clock, healthByName(read)),
}

export function addAgentReads(api: FastifyInstance, { consul, clock }: ConsulOptions): void {
  for (const [path, handler] of Object.entries(HANDLERS)) {
    api.get<WithId>(`/agent/${path}`, async (request, reply) => {
      const resolver = consul.resolver(request.operations)
      return sendPlain(
        reply,
        await handler({ request, query: new Query(request), resolver, clock }),
      )
    })
  }
}

function* listServices(read: Read): Steps<PlainAnswer> {
  const filter = compileFilter(read.query.text('filter'), SERVICE_SHAPE)
  const byId = new Map<string, string>()
  yield* forEachEntry(servicesOf(read), ({ Service }) => {
    if (filter.matches(Service)) byId.set(Service.ID, fieldOf(Service.ID, Service))
  })
  return yield* jsonList(read, '{}', byId.values())
}

function* listChecks(read: Read): Steps<PlainAnswer> {
  const filter = compileFilter(read.query.text('filter'), CHECK_SHAPE)
  const byId = new Map<string, string>()
  yield* forEachEntry(ownOf(read), (entry) => {
    for (const check of checksOf(entry)) {
      if (filter.matches(check)) byId.set(check.CheckID, fieldOf(check.CheckID, check))
    }
  })
  return yield* jsonList(read, '{}', byId.values())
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
  const answer = jsonAnswer({ ...service, ContentHash: hash })
  return { ...answer, headers: { ...answer.headers, [CONSUL_HEADERS.contentHash]: hash } }
}

function healthById(read: Read): PlainAnswer {
  const entry = entryById(read)
  const unknown = { AggregatedStatus: 'critical', Service: null, Checks: null }
  const health = entry && healthOf(entry)
  return healthAnswer(read, health ? [health.AggregatedStatus] : [], jsonAnswer(health ?? unknown))
}

function* healthByName(read: Read): Steps<PlainAnswer> {
  const name = read.request.params['*']
  const named = servicesOf(read).filter(({ key }) => originalName(key.service) === name)
  const [found, items]: [Aggregated[], string[]] = [[], []]
  yield* forEachEntry(named, (entry) => {
    const health = healthOf(entry)
    found.push(health.AggregatedStatus)
    items.push(JSON.stringify(health))
  })
  return healthAnswer(read, found, yield* jsonList(read, '[]', items))
}

/** `found` has the status of each service. */
function healthAnswer(read: Read, found: readonly Aggregated[], asJson: PlainAnswer): PlainAnswer {
  const worst = worstOf(found)
  const [status, reason] = found.length > 0 ? [STATUSES[worst], worst] : [404, 'not found']
  const { query, request } = read
  const isText =
    query.text('format') === 'text' || request.headers.accept?.startsWith('text/plain') === true
  const answer = isText ? { headers: STATUS_TEXT_HEADERS, body: reason } : asJson
  const headers = { ...answer.headers, [CONSUL_HEADERS.reason]: reason, vary: varyWith('accept') }
  return { ...answer, status, headers }
}

function healthOf(entry: ConsulEntry): Health {
  const checks = checksOf(entry)
  const found = checks.map(({ CheckID, Status }) =>
    isMadeByAgent(CheckID) ? 'maintenance' : Status,
  )
  const Checks = checks.map((check) => ({ ...check, Definition: EMPTY_DEFINITION }))
  return { AggregatedStatus: worstOf(found), Service: entry.Service, Checks }
}

function worstOf(found: readonly Aggregated[]): Aggregated {
  return (Object.keys(STATUSES) as Aggregated[]).find((one) => found.includes(one)) ?? 'passing'
}

function entryById({ request, resolver }: Read): ConsulEntry | undefined {
  const asked = { agent: agentOf(request), by: 'id', id: request.params['*'] } as const
  const found = resolver.find(asked)
  return found && consulEntryOf(found.instance)
}

function ownOf({ request, resolver }: Read): IndexedRegistration[] {
  return resolver.ofAgent(agentOf(request))
}

function servicesOf(read: Read): IndexedRegistration[] {
  return ownOf(read).filter(({ registration }) => !isNode(registration))
}

/**
 * Calls `act` with the entry of each registration as it was at the start, even if the registration
 * changes between two time slices.
 */
function* forEachEntry(
  all: readonly IndexedRegistration[],
  act: (entry: ConsulEntry) => void,
): Steps {
  for (const instance of all.map((one) => fixedInstance(one.instance))) {
    act(consulEntryOf(instance))
    yield ENTRY_STEPS
  }
}

/**
 * Returns an entry's checks without `serfHealth`. In Consul, the servers keep that check and an
 * agent does not list it.
 */
function checksOf({ Checks }: ConsulEntry): ConsulCheck[] {
  const own = Checks.filter(({ CheckID }) => CheckID !== NODE_CHECKS.alive)
  return own.map((check) => Object.assign(check, { CreateIndex: 0, ModifyIndex: 0 }))
}

function fieldOf(name: string, value: object): string {
  return `${JSON.stringify(name)}:${JSON.stringify(value)}`
}

/**
 * Encodes a JSON array or object in time slices. A single address, such as that of a proxy or a
 * mirror, may have registered thousands of services.
 */
function jsonList(read: Read, brackets: '{}' | '[]', items: Iterable<string>): Steps<PlainAnswer> {
  const texts = jsonListPieces(items, (item) => item, [brackets.charAt(0), brackets.charAt(1)])
  const client = { clock: read.clock, takesGzip: acceptsGzip(read.request) }
  return awaited(ownAnswer(client, { status: 200, headers: JSON_HEADERS }, texts))
}
