/**
 * `/perm/user`: how alarms reach a person. Users are records in the root namespace. A member of a
 * group counts as a user even without a record, since the event service skips the receivers that it
 * cannot look up.
 *
 * @module
 */

import { invalidArgument, RegistryError } from '@rollcall/protocol'
import type { FastifyInstance } from 'fastify'
import {
  OWN_TYPES,
  type Catalog,
  type Operations,
  type Properties,
} from '../../../operations/index.ts'
import { FormFields } from '../../shared/requests/form-fields.ts'
import { sendData, sendDone } from '../answers.ts'
import { commaItemsOf } from '../bodies.ts'
import { usernameOf } from './groups.ts'
import { groupName, nsOf } from '../ns.ts'
import { everyRecord, OwnRecords, repeatOnConflict } from '../own-records.ts'
import { principalsOf } from '../../../security/index.ts'

const USERS = { type: OWN_TYPES.user, ns: '' } as const

interface User {
  readonly username: string
  readonly mobile: string
  readonly alert: string
  /** Always empty: tokens are in the access file. */
  readonly accesstoken: ''
  readonly groups: readonly string[]
}

export function addUserRoutes(api: FastifyInstance): void {
  api.get('/perm/user', (request, reply) => {
    const name = usernameOf(new FormFields(request).required('username'), 'username')
    return sendData(reply, userNamed(request.operations, name))
  })

  for (const url of ['/perm/user/list', '/event/user/list']) {
    api.get(url, (request, reply) => {
      const names = commaItemsOf(new FormFields(request).text('usernames').toLowerCase())
      return sendData(reply, Object.fromEntries(usersOf(request.operations, names)))
    })
  }

  api.put('/perm/user', async (request, reply) => {
    const fields = new FormFields(request)
    const name = usernameOf(fields.required('username'), 'username')
    const records = new OwnRecords(request.operations, { ...USERS, may: 'write' })
    await records.put(name, changeIn(fields))
    return sendDone(reply)
  })

  api.delete('/perm/user', async (request, reply) => {
    const { operations } = request
    const name = usernameOf(new FormFields(request).required('username'), 'username')
    operations.demand('catalog.resources.merge', [
      { area: 'namespaces', may: 'write', name: '', below: 'all' },
    ])
    const records = new OwnRecords(operations, { ...USERS, may: 'write' })
    userNamed(operations, name)
    // Delete the record last, so that a user who has disabled alarms gets none in between.
    await repeatOnConflict(() => leaveGroups(operations.catalog, name))
    const stored = records.named(name)
    if (stored) await records.delete(stored)
    return sendData(reply, 'success')
  })
}

function changeIn(fields: FormFields): Properties {
  if (fields.text('accesstoken') !== '') {
    const message =
      'accesstoken cannot be set; add the hash of a token to the access file of the nodes.'
    throw invalidArgument(message, { field: 'accesstoken' })
  }
  const mobile = fields.text('mobile')
  const alert = fields.text('alert')
  if (!['', 'enable', 'disable'].includes(alert)) {
    throw invalidArgument('alert must be enable or disable.', { field: 'alert' })
  }
  return { ...(mobile !== '' && { mobile }), ...(alert !== '' && { alert }) }
}

/**
 * Returns a user, or throws `resource_not_found`. The caller's principal counts as a user too,
 * since the web page reads its own user after signing in.
 */
function userNamed(operations: Operations, name: string): User {
  const user = usersOf(operations, [name]).get(name)
  if (user) return user
  if (principalsOf(operations.caller).some((own) => own.toLowerCase() === name))
    return userOf(name, [])
  throw new RegistryError('resource_not_found', `user not found: there is no user "${name}".`)
}

/** Returns the users with these names. Omits unknown names. */
function usersOf(operations: Operations, names: readonly string[]): ReadonlyMap<string, User> {
  const { catalog } = operations
  const records = new OwnRecords(operations, { ...USERS, may: 'read' }).all()
  const stored = new Map(records.map(({ properties }) => [properties['name'], properties]))
  const groups = new Map(names.map((name) => [name, [] as string[]]))
  for (const { ns, properties } of everyRecord(catalog, OWN_TYPES.group)) {
    const { name = '', managers = '', members = '' } = properties
    for (const user of commaItemsOf(`${managers},${members}`)) {
      groups.get(user)?.push(groupName(nsOf(ns, catalog.namespaces), name))
    }
  }
  const known = [...groups].filter(([name, own]) => own.length > 0 || stored.has(name))
  return new Map(known.map(([name, own]) => [name, userOf(name, own.sort(), stored.get(name))]))
}

function userOf(
  username: string,
  groups: readonly string[],
  { mobile = '', alert = 'enable' }: Properties = {},
): User {
  return { username, mobile, alert, accesstoken: '', groups }
}

async function leaveGroups(catalog: Catalog, user: string): Promise<void> {
  const without = (list: string) =>
    commaItemsOf(list)
      .filter((name) => name !== user)
      .join(',')
  const groups = Array.from(everyRecord(catalog, OWN_TYPES.group))
  for (const { type, id, ns, template, properties, revision } of groups) {
    const { managers = '', members = '' } = properties
    if (!commaItemsOf(`${managers},${members}`).includes(user)) continue
    const patch = { managers: without(managers), members: without(members) }
    await catalog.resources.merge({ type, id, ns, template }, patch, { ifRevision: revision })
  }
}
