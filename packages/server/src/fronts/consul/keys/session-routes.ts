/**
 * `/v1/session`. A session's `note` stores its Consul fields as JSON.
 *
 * @module
 */

import { invalidArgument } from '@rollcall/protocol'
import type { Steps } from '@rollcall/runtime'
import type { FastifyInstance } from 'fastify'
import { RENEWAL } from '../../../http/order/urgent-routes.ts'
import {
  declareFrequent,
  sendPlain,
  type PlainAnswer,
  type PlainRequest,
} from '../../../http/frequent-calls.ts'
import { NODE_CHECKS } from '../../../consul/index.ts'
import {
  noteFields,
  type NewSession,
  type Operations,
  type Session,
} from '../../../operations/index.ts'
import { collected, jsonListPieces } from '../../shared/answers/long-text.ts'
import { mustShareCatalog } from '../../shared/separate-catalogs.ts'
import { SharedBody, type Slot } from '../../shared/answers/shared-body.ts'
import { viewerOf } from '../../shared/readers.ts'
import { agentOf, ownNodeName } from '../agent.ts'
import { indexedAnswer, jsonAnswer, textAnswer, unsupported, YES } from '../answers.ts'
import { declareRead } from './catalog-reads.ts'
import { textIn } from '../registrations/check-body.ts'
import { BodyFields, jsonIn } from '../fields.ts'
import type { ConsulOptions, NamedRoute } from '../options.ts'
import { Query } from '../query.ts'

const TTL_MIN_MS = 10_000
const TTL_MAX_MS = 86_400_000
/** In Consul, a session expires after twice its TTL, and clients such as Patroni rely on that. */
const TTL_FACTOR = 2
const DELAY_DEFAULT_MS = 15_000
const DELAY_MAX_MS = 60_000
/** A lock delay below this number is read as seconds, not as nanoseconds. */
const DELAY_SECONDS_END = 1_000

type Sessions = Operations['catalog']['sessions']
/** Returns the pieces of a list in JSON. */
type Find = (sessions: Sessions, request: PlainRequest<NamedRoute>) => Iterable<string>

export function addSessionRoutes(api: FastifyInstance, options: ConsulOptions): void {
  const shared = { preHandler: mustShareCatalog }
  api.put('/session/create', shared, async (request, reply) => {
    const { catalog, caller } = checked(request)
    const { principals } = caller
    const { id } = await catalog.sessions.create({ ...newSessionOf(request, options), principals })
    return sendPlain(reply, jsonAnswer({ ID: id }))
  })
  api.put<NamedRoute>('/session/destroy/*', async (request, reply) => {
    await checked(request).catalog.sessions.destroy(nameIn(request, 'session'))
    return sendPlain(reply, YES)
  })
  const url = '/session/renew/*'
  declareFrequent<NamedRoute>(api, {
    method: 'PUT',
    url,
    config: RENEWAL,
    takes: 'bytes',
    handle: renew,
  })

  const addRead = (path: string, find: Find): void => {
    declareRead(api, options, {
      url: `/session/${path}`,
      readOf: (request, query) => {
        if (query.text('filter') !== '') throw unsupported('a filter of sessions', 'omit it')
        const { catalog, caller } = request.operations
        const { sessions } = catalog
        const id = `consul sessions ${viewerOf(request.operations)} ${path} ${request.params['*']}`
        const index = (): number => sessions.changedAt()
        // Whether a limited caller sees a session may depend on the keys that it holds.
        const version = caller.rights.isAll ? index : () => catalog.readNow()?.revision
        function* make(slot: Slot): Steps<SharedBody> {
          const head = indexedAnswer(index(), '')
          return new SharedBody(slot, head, (yield* collected(find(sessions, request))).pieces())
        }
        return {
          index,
          answer: () => options.answers.answer({ id, version, make }, request),
          listen: (wake) => sessions.subscribe(wake),
        }
      },
    })
  }
  addRead('list', (sessions) => jsonListPieces(sessions.list(), encode))
  addRead('info/*', (sessions, request) =>
    jsonListPieces([sessions.get(nameIn(request, 'session'))], encode),
  )
  addRead('node/*', (sessions, request) => {
    const name = nameIn(request, 'node name').toLowerCase()
    return jsonListPieces(sessions.list(), (one) =>
      one?.node.toLowerCase() === name ? encode(one) : '',
    )
  })
}

function encode(session: Session | undefined): string {
  return session ? JSON.stringify(present(session)) : ''
}

async function renew(request: PlainRequest<NamedRoute>): Promise<PlainAnswer> {
  const id = nameIn(request, 'session')
  const session = await checked(request).catalog.sessions.renew(id)
  return session ? jsonAnswer([present(session)]) : textAnswer(404, `Session id '${id}' not found`)
}

/** Returns the request's operations. Throws if the query names another data centre or namespace. */
function checked(request: PlainRequest): Operations {
  // oxlint-disable-next-line no-new -- The constructor checks the query.
  new Query(request)
  return request.operations
}

function nameIn({ params }: PlainRequest<NamedRoute>, what: string): string {
  const name = params['*'] ?? ''
  if (name === '') throw invalidArgument(`Missing ${what}`)
  return name
}

function present({ id, note, createRevision }: Session): Readonly<Record<string, unknown>> {
  return { ID: id, ...noteFields(note), CreateIndex: createRevision, ModifyIndex: createRevision }
}

function newSessionOf(request: PlainRequest, { consul }: ConsulOptions): NewSession {
  const fields = new BodyFields(jsonIn(request.body))
  const atEnd = fields.text('Behavior') || 'release'
  if (atEnd !== 'release' && atEnd !== 'delete') {
    throw invalidArgument('Invalid Behavior setting; use "release" or "delete".')
  }
  const TTL = fields.text('TTL') ?? ''
  const ttlMs = fields.durationMs('TTL') ?? 0
  if (ttlMs !== 0 && (ttlMs < TTL_MIN_MS || ttlMs > TTL_MAX_MS)) {
    throw invalidArgument(`Invalid Session TTL '${TTL}', must be between [10s=24h0m0s]`)
  }
  const delayMs = delayMsOf(fields)
  const node = textIn(fields, 'Node')
  const { ids: checks, ...ofChecks } = checksOf(fields)
  const shown = {
    Name: fields.text('Name') ?? '',
    Node: node ?? ownNodeName(request),
    LockDelay: delayMs * 1e6,
    Behavior: atEnd,
    TTL,
    ...ofChecks,
  }
  return {
    atEnd,
    ttlMs: ttlMs === 0 ? undefined : ttlMs * TTL_FACTOR,
    lockDelayMs: Math.min(delayMs, DELAY_MAX_MS),
    note: JSON.stringify(shown),
    ties: consul.tiesFor(request.operations, { agent: agentOf(request), node, checks }),
  }
}

function delayMsOf(fields: BodyFields): number {
  const given = fields.raw('LockDelay')
  const isSeconds = typeof given === 'number' && given >= 0 && given < DELAY_SECONDS_END
  return isSeconds ? given * 1_000 : (fields.durationMs('LockDelay') ?? DELAY_DEFAULT_MS)
}

/** Returns the fields to show, and the `ids` of all checks. Clients before Consul 1.7 send `Checks`. */
function checksOf(fields: BodyFields): {
  readonly ids: string[]
  readonly [field: string]: unknown
} {
  const old = fields.texts('Checks')
  const NodeChecks = fields.texts('NodeChecks') ?? (old?.length === 0 ? [] : [NODE_CHECKS.alive])
  const ofServices = (fields.objects('ServiceChecks') ?? []).map((one) => one.text('ID') ?? '')
  const hasOld = old?.some((id) => id !== NODE_CHECKS.alive) === true
  return {
    ids: [...(old ?? []), ...NodeChecks, ...ofServices],
    ...(hasOld && { Checks: old }),
    NodeChecks,
    ServiceChecks: ofServices.length > 0 ? ofServices.map((ID) => ({ ID, Namespace: '' })) : null,
  }
}
