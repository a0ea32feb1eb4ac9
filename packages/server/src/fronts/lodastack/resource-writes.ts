/**
 * Writes to `/resource`. Each request is one transaction of the catalog.
 *
 * @module
 */

import { hasCode, invalidArgument, RegistryError } from '@rollcall/protocol'
import type { FastifyInstance, FastifyRequest } from 'fastify'
import type { ResourceOperation, Transfer } from '../../operations/index.ts'
import { Fields } from '../shared/form-fields.ts'
import { sendDone } from './answers.ts'
import { Body } from './bodies.ts'
import { COLLECT, collectsOf } from './collect-names.ts'
import { idsOf, itemsOf } from './comma-list.ts'
import { added, replacing, updating } from './completed.ts'
import { pathOf, placeOf, typeOf } from './ns.ts'
import { resourceOf } from './rows.ts'
import { saying } from './words.ts'

const WORDS = { already_exists: 'resource pk already in new ns' } as const

const schema = { hide: true }

/** Adds the routes whose bodies are JSON. */
export function addResourceWrites(api: FastifyInstance, bodyLimit: number): void {
  api.post('/resource', { schema, bodyLimit }, async (request, reply) => {
    const { namespaces, resources } = request.operations.catalog
    const body = new Body(request.body)
    const place = placeOf(body.text('ns'), body.text('type'), namespaces)
    const rows = body.propertyLists('resourcelist').map((row) => {
      const { properties, ...rest } = resourceOf(row)
      return { ...rest, properties: replacing(place, properties) }
    })
    if (rows.length === 0) throw invalidArgument('empty resources', { field: 'resourcelist' })
    await resources.replace(place, rows)
    return sendDone(reply)
  })

  api.post('/resource/add', { schema, bodyLimit }, async (request, reply) => {
    const { namespaces, resources, types } = request.operations.catalog
    const body = new Body(request.body)
    const place = placeOf(body.text('ns'), body.text('type'), namespaces)
    const { properties: given } = resourceOf(body.properties('resource'))
    const properties = added(place, given)
    const key = types.get(place.type)?.primaryKey
    if (key !== undefined && (properties[key] ?? '') === '') {
      throw invalidArgument(`${key} is missing; every ${place.type} requires it.`, { field: key })
    }
    const written = await resources.add(place, { properties }).catch(inWordsOfAdd)
    return sendDone(reply, { id: written.resources[0]?.id ?? '' })
  })

  api.put('/resource', { schema, bodyLimit }, async (request, reply) => {
    const { namespaces, resources } = request.operations.catalog
    const body = new Body(request.body)
    const place = placeOf(body.text('ns'), body.text('type'), namespaces)
    const id = body.required('resourceid')
    await resources.merge({ ...place, id }, updating(place, body.properties('update')))
    return sendDone(reply)
  })
}

/** Adds the routes whose parameters are in a form or in the query. */
export function addResourceForms(api: FastifyInstance): void {
  api.delete('/resource', { schema }, async (request, reply) => {
    const { namespaces, resources } = request.operations.catalog
    const fields = new Fields(request)
    const { type, ns, template } = placeOf(fields.text('ns'), fields.text('type'), namespaces)
    const operations = idsOf(fields.text('resourceid')).map((id): ResourceOperation => ({
      delete: { ns, id },
    }))
    await resources.batch(type, operations, { template })
    return sendDone(reply)
  })

  api.put('/resource/move', { schema }, async (request, reply) => {
    const { resources } = request.operations.catalog
    await resources.move(transferIn(request)).catch(saying(WORDS))
    return sendDone(reply)
  })

  api.put('/resource/copy', { schema }, async (request, reply) => {
    const { resources } = request.operations.catalog
    await resources.copy(transferIn(request)).catch(saying(WORDS))
    return sendDone(reply)
  })

  api.delete('/resource/collect', { schema }, async (request, reply) => {
    const { namespaces, resources } = request.operations.catalog
    const fields = new Fields(request)
    const ns = pathOf(fields.text('ns'), namespaces)
    const names = collectsOf(itemsOf(fields.text('measurements')))
    if (names.length === 0) {
      throw invalidArgument('measurements does not name a collect.', { field: 'measurements' })
    }
    request.operations.demand('catalog.resources.batch', [
      { area: 'namespaces', may: 'write', name: ns },
    ])
    const known = names.flatMap((name) => resources.byKey(COLLECT, ns, name) ?? [])
    const operations = known.map(({ id }): ResourceOperation => ({ delete: { ns, id } }))
    if (operations.length > 0) await resources.batch(COLLECT, operations)
    return sendDone(reply)
  })
}

function transferIn(request: FastifyRequest): Transfer {
  const { namespaces } = request.operations.catalog
  const fields = new Fields(request)
  const from = pathOf(fields.text('from'), namespaces, 'from')
  const { type, template } = typeOf(fields.text('type'))
  if (template) throw invalidArgument('Templates cannot be moved or copied.', { field: 'type' })
  const to = pathOf(fields.text('to'), namespaces, 'to')
  return { type, from, to, ids: idsOf(fields.text('resourceid')) }
}

/** The original's documentation has this message, with the status of a wrong parameter. */
function inWordsOfAdd(error: unknown): never {
  if (!hasCode(error, 'already_exists')) throw error
  const message = `resource already exist: ${error.message}`
  throw new RegistryError('invalid_argument', message, { details: error.details, cause: error })
}
