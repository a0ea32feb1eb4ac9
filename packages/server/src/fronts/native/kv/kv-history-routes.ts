/**
 * Routes for the recent versions of a key, and for the retention rules and syntax rules of
 * prefixes.
 *
 * @module
 */

import { base64Of, RegistryError, type KvChange, type KvVersion } from '@rollcall/protocol'
import type { FastifyPluginAsync } from 'fastify'
import { bufferOf, type LastChange, type Version } from '../../../operations/index.ts'
import { NO_CONTENT, route } from '../../shared/declared-routes.ts'
import { readRoute, tellWritten } from '../catalog-reads.ts'

export const kvHistoryRoutes: FastifyPluginAsync = async (app) => {
  readRoute(app, 'GET /kv-history/{key}', ({ operations, params, query: { revision } }) => {
    const key = params['*']
    const { versions, changed, ...facts } = operations.catalog.kvHistory.of(key)
    const history = { ...facts, ...(changed && { changed: presentChange(changed) }) }
    if (revision === undefined) return { key, ...history, versions: versions.map(presentVersion) }
    const version = versions.find((one) => one.revision === revision)
    if (!version) throw versionNotFound(key, revision)
    const value = version.value !== undefined && { valueBase64: base64Of(bufferOf(version.value)) }
    return { key, ...history, versions: [{ ...presentVersion(version), ...value }] }
  })

  readRoute(app, 'GET /kv-retention', ({ operations }) => operations.catalog.kvHistory.retention())

  route(app, 'PUT /kv-retention', async ({ operations, query: { prefix }, body }, reply) => {
    tellWritten(reply, await operations.catalog.kvHistory.keep(prefix, body.versions))
    return { prefix, versions: body.versions }
  })

  route(app, 'DELETE /kv-retention', async ({ operations, query }, reply) => {
    const written = await operations.catalog.kvHistory.forget(query.prefix)
    tellWritten(reply, written)
    return { deleted: Number(written.deleted) }
  })

  readRoute(app, 'GET /kv-syntax', ({ operations }) => {
    const prefixes = operations.catalog.kvSyntax.prefixes()
    const strictPrefixes = operations.catalog.kvSyntax.strictPrefixes()
    return { prefixes, ...(strictPrefixes.length > 0 && { strictPrefixes }) }
  })

  route(app, 'PUT /kv-syntax', async ({ operations, query }, reply) => {
    const isStrict = query.strict === undefined ? undefined : query.strict === '1'
    tellWritten(reply, await operations.catalog.kvSyntax.set(query.prefix, isStrict))
    return NO_CONTENT
  })

  route(app, 'DELETE /kv-syntax', async ({ operations, query }, reply) => {
    const written = await operations.catalog.kvSyntax.delete(query.prefix)
    tellWritten(reply, written)
    return { deleted: Number(written.deleted) }
  })
}

function presentVersion(version: Version): KvVersion {
  const { revision, atMs, principal, bearer, bytes, value, flags } = version
  return {
    revision,
    ...(atMs !== undefined && { at: atMs }),
    ...(principal !== undefined && { principal }),
    ...bearer,
    deleted: bytes === undefined,
    bytes: bytes ?? 0,
    hasValue: value !== undefined,
    ...(flags !== undefined && { flags }),
  }
}

export function presentChange({ atMs, source, principal, bearer }: LastChange): KvChange {
  return { at: atMs, source, ...(principal !== undefined && { principal }), ...bearer }
}

function versionNotFound(key: string, revision: number): RegistryError {
  const message = `The history of "${key}" has no version with the revision ${revision}; list its versions.`
  return new RegistryError('key_not_found', message, { details: { key, revision } })
}
