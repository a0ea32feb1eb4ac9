/**
 * The last versions of a key, and the prefixes below which they are kept.
 *
 * @module
 */

import {
  Key,
  KvDeleted,
  KvHistory,
  KvRetention,
  KvRetentionBody,
  KvRetentionRule,
  Problem,
  RegistryError,
  Revision,
  type KvVersion,
} from '@rollcall/protocol'
import type { FastifyPluginAsync } from 'fastify'
import { Type, type Static } from 'typebox'
import type { Version } from '../../operations/index.ts'
import { FRESHNESS, readable, tellWritten } from './catalog-reads.ts'

const closed = { additionalProperties: false } as const
const tags = ['kv']

const KeyParams = Type.Object({ '*': Key })
const FreshQuery = Type.Object(FRESHNESS, closed)
const HistoryQuery = Type.Object(
  {
    revision: Type.Optional(
      Type.Integer({ ...Revision, description: 'Return only this version, with its value.' }),
    ),
    ...FRESHNESS,
  },
  closed,
)
const PrefixQuery = Type.Object(
  { prefix: Type.String({ description: 'Empty: every key.' }) },
  closed,
)

const SCHEMAS = {
  history: {
    operationId: 'getKeyHistory',
    summary: 'The last versions of a key, or one with its value',
    tags,
    params: KeyParams,
    querystring: HistoryQuery,
    response: { 200: KvHistory, '4xx': Problem },
  },
  list: {
    operationId: 'listKeyRetention',
    summary: 'The prefixes whose keys have a history',
    tags,
    querystring: FreshQuery,
    response: { 200: KvRetention, '4xx': Problem },
  },
  put: {
    operationId: 'putKeyRetention',
    summary: 'Keep earlier versions of the keys below a prefix',
    tags,
    querystring: PrefixQuery,
    body: KvRetentionBody,
    response: { 200: KvRetentionRule, '4xx': Problem },
  },
  remove: {
    operationId: 'deleteKeyRetention',
    summary: 'Remove the rule of a prefix, with the versions that it kept',
    tags,
    querystring: PrefixQuery,
    response: { 200: KvDeleted, '4xx': Problem },
  },
}

interface Prefixed {
  Querystring: Static<typeof PrefixQuery>
}

export const kvHistoryRoutes: FastifyPluginAsync = async (app) => {
  app.get<{ Params: Static<typeof KeyParams>; Querystring: Static<typeof HistoryQuery> }>(
    '/kv-history/*',
    { schema: SCHEMAS.history },
    async (request, reply): Promise<KvHistory> => {
      await readable(request, reply)
      const key = request.params['*']
      const { revision } = request.query
      const { versions, ...history } = request.operations.catalog.kvHistory.of(key)
      if (revision === undefined) return { key, ...history, versions: versions.map(present) }
      const version = versions.find((one) => one.revision === revision)
      if (!version) throw versionNotFound(key, revision)
      return { key, ...history, versions: [{ ...present(version), ...valueOf(version) }] }
    },
  )

  app.get<{ Querystring: Static<typeof FreshQuery> }>(
    '/kv-retention',
    { schema: SCHEMAS.list },
    async (request, reply) => {
      await readable(request, reply)
      return request.operations.catalog.kvHistory.retention()
    },
  )

  app.put<Prefixed & { Body: KvRetentionBody }>(
    '/kv-retention',
    { schema: SCHEMAS.put },
    async ({ operations, query: { prefix }, body: { versions } }, reply) => {
      tellWritten(reply, await operations.catalog.kvHistory.keep(prefix, versions))
      return { prefix, versions }
    },
  )

  app.delete<Prefixed>('/kv-retention', { schema: SCHEMAS.remove }, async (request, reply) => {
    const written = await request.operations.catalog.kvHistory.forget(request.query.prefix)
    tellWritten(reply, written)
    return { deleted: Number(written.deleted) }
  })
}

function present({ revision, atMs, principal, bytes, value }: Version): KvVersion {
  return {
    revision,
    ...(atMs !== undefined && { at: atMs }),
    ...(principal !== undefined && { principal }),
    deleted: bytes === undefined,
    bytes: bytes ?? 0,
    hasValue: value !== undefined,
  }
}

function valueOf({ value }: Version): Pick<KvVersion, 'valueBase64'> {
  if (value === undefined) return {}
  const bytes = typeof value === 'string' ? Buffer.from(value, 'latin1') : Buffer.from(value)
  return { valueBase64: bytes.toString('base64') }
}

function versionNotFound(key: string, revision: number): RegistryError {
  const message = `The history of "${key}" has no version with the revision ${revision}; list its versions.`
  return new RegistryError('key_not_found', message, { details: { key, revision } })
}
