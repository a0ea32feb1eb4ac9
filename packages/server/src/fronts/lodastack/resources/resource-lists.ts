/**
 * `/resource/list`: updates or deletes many resources of one type in one transaction. Machines are
 * identified by their hostname in all namespaces.
 *
 * @module
 */

import { invalidArgument } from '@rollcall/protocol'
import type { FastifyInstance, FastifyReply, FastifyRequest } from 'fastify'
import {
  MACHINE,
  machineNotFound,
  toWriteSome,
  type Catalog,
  type Resource,
  type ResourceOperation,
} from '../../../operations/index.ts'
import type { Body } from '../../shared/requests/json-body.ts'
import { sendDone } from '../answers.ts'
import { bodiesOf, idsOf } from '../bodies.ts'
import { updating } from './completed.ts'
import { pathOf, typeOf } from '../ns.ts'
import { storedAt, updateOf } from './rows.ts'

export function addResourceLists(api: FastifyInstance, bodyLimit: number): void {
  const update = async (request: FastifyRequest, reply: FastifyReply) => {
    const catalog = writableCatalog(request)
    const items = bodiesOf(request.body)
    const kind = typeOfAll(items)
    const operations = items.flatMap((item) => updatesOf(catalog, item, kind))
    await catalog.resources.batch(kind.type, operations, { template: kind.template })
    return sendDone(reply)
  }
  api.put('/resource/list', { bodyLimit }, update)
  // The path in the original's documentation.
  api.put('/machine/status', { bodyLimit }, update)

  api.delete('/resource/list', { bodyLimit }, async (request, reply) => {
    const catalog = writableCatalog(request)
    const items = bodiesOf(request.body)
    const { type, template } = typeOfAll(items)
    await catalog.resources.batch(type, deletesOf(catalog, items), { template })
    return sendDone(reply)
  })
}

/**
 * Checks the right to write first. Otherwise a caller without rights would be told that its
 * machines do not exist.
 */
function writableCatalog({ operations }: FastifyRequest): Catalog {
  operations.demand('catalog.resources.batch', [toWriteSome('namespaces')])
  return operations.catalog
}

function typeOfAll(items: readonly Body[]): ReturnType<typeof typeOf> {
  const wanted = new Set(items.map((item) => item.text('type')))
  const [first = ''] = wanted
  if (wanted.size > 1)
    throw invalidArgument('All resources of a list must have the same type.', { field: 'type' })
  return typeOf(first)
}

/** Updates a machine in every namespace that contains it. */
function updatesOf(
  catalog: Catalog,
  item: Body,
  kind: ReturnType<typeof typeOf>,
): readonly ResourceOperation[] {
  const update = updateOf(item.properties('update'))
  return targetsOf(catalog, item, item.text('type') === MACHINE).map((target) => {
    const stored = storedAt(catalog.resources, { ...kind, ...target })?.properties
    return { update: { ...target, properties: updating(kind, update, stored) } }
  })
}

/**
 * Without a namespace, a machine is deleted from every namespace that contains it. Duplicates are
 * removed, since a second delete would fail.
 */
function deletesOf(catalog: Catalog, items: readonly Body[]): readonly ResourceOperation[] {
  const targets = items.flatMap((item) => {
    const isEverywhere = item.text('type') === MACHINE && item.text('ns') === ''
    return targetsOf(catalog, item, isEverywhere)
  })
  const unique = new Map(targets.map((target) => [`${target.ns}.${target.id}`, target]))
  return Array.from(unique.values(), (target) => ({ delete: target }))
}

function targetsOf(
  { machines, namespaces }: Catalog,
  item: Body,
  isHostname: boolean,
): readonly Pick<Resource, 'ns' | 'id'>[] {
  if (!isHostname) {
    const ns = pathOf(item.text('ns'), namespaces)
    return idsOf(item.text('resourceid')).map((id) => ({ ns, id }))
  }
  const name = item.required('resourceid')
  const rows = machines.find(name)
  if (rows.length > 0) return rows.map(({ ns, id }: Resource) => ({ ns, id }))
  throw machineNotFound(name)
}
