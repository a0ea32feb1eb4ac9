/**
 * Writes to `/resource`. Each request is one transaction of the catalog.
 *
 * @module
 */

import { isDeepStrictEqual } from 'node:util'
import { COLLECT, hasCode, invalidArgument, RegistryError, withDerived } from '@rollcall/protocol'
import type { FastifyInstance, FastifyRequest } from 'fastify'
import type { Resource, ResourceOperation, Resources, Transfer } from '../../../operations/index.ts'
import { FormFields } from '../../shared/requests/form-fields.ts'
import { Body } from '../../shared/requests/json-body.ts'
import { sendDone, saying } from '../answers.ts'
import { idsOf, commaItemsOf } from '../bodies.ts'
import { rowsAt } from '../own-records.ts'
import { added, copied, replacing, updating } from './completed.ts'
import { pathOf, resourcePlaceOf, typeOf } from '../ns.ts'
import { resourceOf, storedAt } from './rows.ts'

const WORDS = { already_exists: 'resource pk already in new ns' } as const

const SEPARATOR = '.'

/**
 * Agents derive the name of a measurement from the name of its collect. For each first part of a
 * measurement name, this gives the range of parts that name the collect. `min` is the fewest parts
 * that the measurement name must have.
 */
const PARTS: Readonly<
  Record<string, { readonly from: number; readonly to: number; readonly min: number }>
> = {
  PROC: { from: 0, to: 2, min: 2 },
  PLUGIN: { from: 0, to: 2, min: 2 },
  PORT: { from: 0, to: Infinity, min: 2 },
  RUN: { from: 1, to: 3, min: 4 },
}

/** Adds the routes whose bodies are JSON. */
export function addResourceWrites(api: FastifyInstance, bodyLimit: number): void {
  api.post('/resource', { bodyLimit }, async (request, reply) => {
    const { namespaces, resources } = request.operations.catalog
    const body = new Body(request.body)
    const place = resourcePlaceOf(body.text('ns'), body.text('type'), namespaces)
    const rows = body.propertyLists('resourcelist').map((row) => {
      const { properties, id } = resourceOf(row)
      const stored = id === undefined ? undefined : storedAt(resources, { ...place, id })
      return { id, properties: replacing(place, properties, { stored, tree: namespaces }) }
    })
    if (rows.length === 0) throw invalidArgument('empty resources', { field: 'resourcelist' })
    await resources.replace(place, rows)
    return sendDone(reply)
  })

  api.post('/resource/add', { bodyLimit }, async (request, reply) => {
    const { namespaces, resources, types } = request.operations.catalog
    const body = new Body(request.body)
    const place = resourcePlaceOf(body.text('ns'), body.text('type'), namespaces)
    const { properties: given } = resourceOf(body.properties('resource'))
    const properties = added(place, given)
    const key = types.get(place.type)?.primaryKey
    if (key !== undefined && (properties[key] ?? '') === '') {
      throw invalidArgument(`${key} is missing; every ${place.type} requires it.`, { field: key })
    }
    const written = await resources.add(place, { properties }).catch(inWordsOfAdd)
    return sendDone(reply, { id: written.resources[0]?.id ?? '' })
  })

  api.put('/resource', { bodyLimit }, async (request, reply) => {
    const { namespaces, resources } = request.operations.catalog
    const body = new Body(request.body)
    const place = resourcePlaceOf(body.text('ns'), body.text('type'), namespaces)
    const id = body.required('resourceid')
    const stored = storedAt(resources, { ...place, id })?.properties
    await resources.merge({ ...place, id }, updating(place, body.properties('update'), stored))
    return sendDone(reply)
  })
}

/** Adds the routes whose parameters are in a form or in the query. */
export function addResourceForms(api: FastifyInstance): void {
  api.delete('/resource', async (request, reply) => {
    const { namespaces, resources } = request.operations.catalog
    const fields = new FormFields(request)
    const { type, ns, template } = resourcePlaceOf(
      fields.text('ns'),
      fields.text('type'),
      namespaces,
    )
    const operations = idsOf(fields.text('resourceid')).map((id): ResourceOperation => ({
      delete: { ns, id },
    }))
    await resources.batch(type, operations, { template })
    return sendDone(reply)
  })

  api.put('/resource/move', async (request, reply) => {
    const { resources } = request.operations.catalog
    await resources.move(transferIn(request)).catch(saying(WORDS))
    return sendDone(reply)
  })

  api.put('/resource/copy', async (request, reply) => {
    const { resources } = request.operations.catalog
    await copy(resources, transferIn(request)).catch(saying(WORDS))
    return sendDone(reply)
  })

  api.delete('/resource/collect', async (request, reply) => {
    const { namespaces, resources } = request.operations.catalog
    const fields = new FormFields(request)
    const ns = pathOf(fields.text('ns'), namespaces)
    const names = collectsOf(commaItemsOf(fields.text('measurements')))
    if (names.length === 0) {
      throw invalidArgument('measurements does not name a collect.', { field: 'measurements' })
    }
    request.operations.demand('catalog.resources.batch', [
      { area: 'namespaces', may: 'write', name: ns },
    ])
    const known = [...collectsNamed(resources, ns, new Set(names))]
    const operations = known.map(({ id }): ResourceOperation => ({ delete: { ns, id } }))
    if (operations.length > 0) await resources.batch(COLLECT, operations)
    return sendDone(reply)
  })
}

/**
 * Copies resources. Uses a batch of additions instead if a copy needs defaults that its original
 * lacks.
 */
function copy(resources: Resources, transfer: Transfer): Promise<unknown> {
  const { type, from, to, ids } = transfer
  const originals = ids
    .map((id) => storedAt(resources, { type, ns: from, id })?.properties)
    .filter((row) => row !== undefined)
  const copies = originals.map((original) => copied(type, original))
  if (originals.length < ids.length || isDeepStrictEqual(copies, originals)) {
    return resources.copy(transfer)
  }
  return resources.batch(
    type,
    copies.map((properties) => ({ add: { ns: to, properties } })),
  )
}

function transferIn(request: FastifyRequest): Transfer {
  const { namespaces } = request.operations.catalog
  const fields = new FormFields(request)
  const from = pathOf(fields.text('from'), namespaces, 'from')
  const { type, template } = typeOf(fields.text('type'))
  if (template) throw invalidArgument('Templates cannot be moved or copied.', { field: 'type' })
  const to = pathOf(fields.text('to'), namespaces, 'to')
  return { type, from, to, ids: idsOf(fields.text('resourceid')) }
}

/**
 * Converts `already_exists` to the error in the original server's documentation, which has this
 * message and the status of an invalid parameter.
 */
function inWordsOfAdd(error: unknown): never {
  if (!hasCode(error, 'already_exists')) throw error
  const message = `resource already exist: ${error.message}`
  throw new RegistryError('invalid_argument', message, { details: error.details, cause: error })
}

/**
 * Returns the collects of measurements without duplicates: `PROC.bin` for `PROC.bin.cpu.idle`,
 * `API.ping` for `RUN.API.ping.ms`. Ignores system measurements, whose collects cannot be deleted.
 */
function collectsOf(measurements: readonly string[]): readonly string[] {
  const names = measurements.flatMap((measurement) => {
    const parts = measurement.split(SEPARATOR)
    const which = PARTS[parts[0] ?? '']
    if (!which || parts.length < which.min) return []
    return parts.slice(which.from, which.to).join(SEPARATOR)
  })
  return [...new Set(names)]
}

/** Returns the collects of a leaf that agents receive under these names. The stored name may be shorter. */
function* collectsNamed(
  resources: Resources,
  ns: string,
  names: ReadonlySet<string>,
): Iterable<Resource> {
  for (const collect of rowsAt(resources, { type: COLLECT, ns })) {
    // An inner namespace lists the collects of its leaves, and has none itself.
    if (collect.ns !== ns) return
    if (names.has(withDerived(COLLECT, collect.properties)['name'] ?? '')) yield collect
  }
}
