/**
 * `/perm/group`: the groups of a namespace.
 *
 * @module
 */

import { invalidArgument, RegistryError } from '@rollcall/protocol'
import type { FastifyInstance, FastifyRequest } from 'fastify'
import {
  OWN_TYPES,
  toReadSome,
  toWriteSome,
  type Operations,
  type Properties,
  type Resource,
} from '../../../operations/index.ts'
import { FormFields } from '../../shared/requests/form-fields.ts'
import { sendData, sendDone } from '../answers.ts'
import { commaItemsOf } from '../bodies.ts'
import { peopleGroupOf, STANDARD_GROUPS, usersIn } from './groups.ts'
import { groupName, nsOf, pathOf } from '../ns.ts'
import { everyRecord, OwnRecords, type May } from '../own-records.ts'

const type = OWN_TYPES.group
/** A group's name has no dash, since a dash separates it from the namespace. */
const NAME = /^[a-z]{1,64}$/

export function addGroupRoutes(api: FastifyInstance): void {
  for (const url of ['/perm/group', '/event/group']) {
    api.get(url, (request, reply) => {
      const { gname, stored } = groupIn(request, 'read')
      return sendData(reply, peopleGroupOf(gname, stored?.properties))
    })
  }

  api.get('/perm/group/list', (request, reply) => {
    const { ns, records } = namespaceIn(request, 'read')
    const stored = new Map(
      records.all().map(({ properties }) => [properties['name'] ?? '', properties]),
    )
    const names = [...new Set([...STANDARD_GROUPS, ...stored.keys()])].sort()
    return sendData(
      reply,
      names.map((name) => peopleGroupOf(groupName(ns, name), stored.get(name))),
    )
  })

  api.post('/perm/group', async (request, reply) => {
    const fields = new FormFields(request)
    const name = fields.required('gname').toLowerCase()
    if (!NAME.test(name))
      throw invalidArgument('gname must be 1 to 64 letters.', { field: 'gname' })
    const { ns, records } = namespaceIn(request, 'write')
    const gname = groupName(ns, name)
    if (records.named(name)) {
      throw new RegistryError('already_exists', `group already exist: change "${gname}" instead.`)
    }
    await records.add(name, {
      gname,
      ...peopleIn(fields),
      items: commaItemsOf(fields.text('items')).join(','),
    })
    return sendDone(reply)
  })

  api.put('/perm/group/member', async (request, reply) => {
    const { records, name, gname } = groupIn(request, 'write')
    await records.put(name, peopleIn(new FormFields(request)), { gname })
    return sendDone(reply)
  })

  api.put('/perm/group/item', async (request, reply) => {
    const { records, name, gname } = groupIn(request, 'write')
    const items = commaItemsOf(new FormFields(request).required('items')).join(',')
    await records.put(name, { items }, { gname })
    return sendDone(reply)
  })

  api.delete('/perm/group', async (request, reply) => {
    const { records, stored } = groupIn(request, 'write')
    if (stored) await records.delete(stored)
    return sendData(reply, 'success')
  })
}

function peopleIn(fields: FormFields): Properties {
  return { managers: usersIn(fields, 'managers'), members: usersIn(fields, 'members') }
}

function namespaceIn(request: FastifyRequest, may: May): { ns: string; records: OwnRecords } {
  const { operations } = request
  const ns = new FormFields(request).text('ns')
  const path = pathOf(ns, operations.catalog.namespaces)
  return { ns, records: new OwnRecords(operations, { type, ns: path, may }) }
}

interface Found {
  readonly records: OwnRecords
  readonly name: string
  readonly gname: string
  /** Undefined for a standard group that is empty. */
  readonly stored: Resource | undefined
}

/** Finds the group that `gname` names. Throws `resource_not_found`. */
function groupIn(request: FastifyRequest, may: May): Found {
  const { operations } = request
  const given = new FormFields(request).required('gname').toLowerCase()
  const need = may === 'read' ? toReadSome('namespaces') : toWriteSome('namespaces')
  operations.demand('catalog.namespaces.find', [need])
  const place = byPath(operations, given) ?? byFirstName(operations, given)
  if (place) {
    const { ns, name } = place
    const records = new OwnRecords(operations, { type, ns, may })
    const stored = records.named(name)
    const gname = groupName(nsOf(ns, operations.catalog.namespaces), name)
    if (stored || STANDARD_GROUPS.includes(name)) return { records, name, gname, stored }
  }
  throw new RegistryError('resource_not_found', `group not found: there is no group "${given}".`)
}

type GroupName = { readonly ns: string; readonly name: string } | undefined

function byPath({ catalog: { namespaces } }: Operations, gname: string): GroupName {
  const [, line = '', name = ''] = /^([^/]+)-([^-]+)$/.exec(gname) ?? []
  const [root, ...names] = line.split('.')
  if (root !== namespaces.rootName.toLowerCase() || names.includes('')) return undefined
  const ns = names.join('/')
  return namespaces.find(ns) && { ns, name }
}

/**
 * Finds a group by the full name under which it was created. Alarms keep that name when the group's
 * namespace is renamed or moved.
 */
function byFirstName({ catalog }: Operations, gname: string): GroupName {
  for (const { ns, properties } of everyRecord(catalog, type)) {
    if (properties['gname'] === gname) return { ns, name: properties['name'] ?? '' }
  }
  return undefined
}
