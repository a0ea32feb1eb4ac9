/**
 * Who holds what: the list of leases and sessions, the keys that sessions hold, and one session.
 *
 * @module
 */

import { HolderKind, HolderList, HeldKeyList, Name, Problem, SessionView } from '@rollcall/protocol'
import type { FastifyPluginAsync } from 'fastify'
import { Type, type Static } from 'typebox'
import { sessionNotFound, type HolderPlace } from '../../operations/index.ts'
import { FRESHNESS, readable } from './catalog-reads.ts'
import { foreignCursor, nextOf, pageOf, PAGING } from './cursors.ts'

const closed = { additionalProperties: false } as const

const SessionParams = Type.Object({ id: Name })
type SessionParams = Static<typeof SessionParams>

const HoldersQuery = Type.Object(
  {
    name: Type.Optional(Type.String({ description: 'Only names that start with this text.' })),
    kind: Type.Optional(HolderKind),
    ...PAGING,
    ...FRESHNESS,
  },
  closed,
)
const KeysQuery = Type.Object(
  {
    prefix: Type.Optional(Type.String({ description: 'Default: every key.' })),
    session: Type.Optional(Name),
    ...PAGING,
    ...FRESHNESS,
  },
  closed,
)
const FreshnessQuery = Type.Object(FRESHNESS, closed)

export interface HolderRoutesOptions {
  readonly limits: { readonly pageMax: number }
}

const tags = ['leases']

const SCHEMAS = {
  list: {
    operationId: 'listHolders',
    summary: 'Leases and sessions with what they hold, by name',
    tags,
    querystring: HoldersQuery,
    response: { 200: HolderList, '4xx': Problem },
  },
  keys: {
    operationId: 'listHeldKeys',
    summary: 'The keys that sessions hold',
    tags,
    querystring: KeysQuery,
    response: { 200: HeldKeyList, '4xx': Problem },
  },
  read: {
    operationId: 'getSession',
    summary: 'One session',
    tags,
    params: SessionParams,
    querystring: FreshnessQuery,
    response: { 200: SessionView, '4xx': Problem },
  },
  end: {
    operationId: 'endSession',
    summary: 'End a session, which loses its keys',
    tags,
    params: SessionParams,
    querystring: Type.Object({}, closed),
    response: { 204: Type.Null(), '4xx': Problem },
  },
}

export const holderRoutes: FastifyPluginAsync<HolderRoutesOptions> = async (app, { limits }) => {
  app.get<{ Querystring: Static<typeof HoldersQuery> }>(
    '/holders',
    { schema: SCHEMAS.list },
    async (request, reply): Promise<HolderList> => {
      await readable(request, reply)
      const { name: namePrefix = '', kind } = request.query
      const list = ['holders', namePrefix, kind]
      const { limit, after } = pageOf(request.query, list, limits.pageMax)
      const query = { namePrefix, kind, limit, after: placeIn(after) }
      const { items, more } = await request.operations.catalog.holders.list(query)
      const last = more ? items.at(-1) : undefined
      return { holders: items, next: nextOf(last && textOf(last), list) }
    },
  )

  app.get<{ Querystring: Static<typeof KeysQuery> }>(
    '/held-keys',
    { schema: SCHEMAS.keys },
    async (request, reply): Promise<HeldKeyList> => {
      await readable(request, reply)
      const { prefix = '', session } = request.query
      const list = ['held-keys', prefix, session]
      const query = { prefix, session, ...pageOf(request.query, list, limits.pageMax) }
      const { items, more } = await request.operations.catalog.holders.keys(query)
      return { keys: items, next: nextOf(more ? items.at(-1)?.key : undefined, list) }
    },
  )

  app.get<{ Params: SessionParams; Querystring: Static<typeof FreshnessQuery> }>(
    '/sessions/:id',
    { schema: SCHEMAS.read },
    async (request, reply): Promise<SessionView> => {
      await readable(request, reply)
      return request.operations.catalog.holders.session(request.params.id)
    },
  )

  app.delete<{ Params: SessionParams }>(
    '/sessions/:id',
    { schema: SCHEMAS.end },
    async ({ operations, params: { id } }, reply) => {
      if (!(await operations.catalog.sessions.destroy(id))) throw sessionNotFound(id)
      return reply.code(204).send()
    },
  )
}

const PLACE = /^(?:lease (\d+)|session (\S+)) (.*)$/s

function textOf({ kind, id, name }: HolderPlace): string {
  return `${kind} ${id} ${name}`
}

function placeIn(text: string | undefined): HolderPlace | undefined {
  if (text === undefined) return undefined
  const [, lease, id = lease, name] = PLACE.exec(text) ?? []
  if (id === undefined || name === undefined) throw foreignCursor()
  return { kind: lease === undefined ? 'session' : 'lease', id, name }
}
