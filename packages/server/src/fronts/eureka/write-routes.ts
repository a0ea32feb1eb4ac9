/**
 * Registration, heartbeat, cancel, status and metadata.
 *
 * @module
 */

import { hasCode, invalidArgument, type InstanceStatus } from '@rollcall/protocol'
import type { FastifyInstance } from 'fastify'
import { declareFrequent, sendPlain } from '../../http/frequent-calls.ts'
import type { PlainAnswer, PlainRequest } from '../../http/frequent-calls.ts'
import { refusal } from '../../http/problem.ts'
import {
  effectiveStatus,
  statusOverride,
  toWrite,
  toWriteSome,
  wallMsOf,
  type InstanceKey,
  type InstanceRef,
  type Instances,
  type ShownInstance,
} from '../../operations/index.ts'
import type { AnyCase } from '../shared/any-case.ts'
import { dirtyTimeIn, pairsOf, storedFields, timeIn, type Fields } from './fields.ts'
import { isReserved, serviceOf, storedId } from './names.ts'
import { readRegistration } from './registration.ts'
import { nativeStatus, STATUSES } from './statuses.ts'

type Params = { readonly app: string; readonly id: string }
type Request = PlainRequest<{ Params: Params }>
type Change = (
  instances: Instances,
  found: ShownInstance,
  query: URLSearchParams,
) => Promise<unknown>

const OK: PlainAnswer = { status: 200, headers: {} }
const REGISTERED: PlainAnswer = { status: 204, headers: {} }
/** Makes a client register again. */
export const NOT_FOUND: PlainAnswer = { status: 404, headers: {} }

const schema = { hide: true }

/** With the names of their rows in the table of operations. */
const CHANGES: readonly (readonly ['PUT' | 'DELETE', string, string, Change])[] = [
  ['DELETE', '', 'instances.cancelAnywhere', cancel],
  ['PUT', '/status', 'instances.setAnywhere', setStatus],
  ['DELETE', '/status', 'instances.setAnywhere', removeOverride],
  ['PUT', '/metadata', 'instances.setAnywhere', setMetadata],
]

/** `end` follows each path. */
export function addWriteRoutes(api: FastifyInstance, end: string, names: AnyCase): void {
  declareFrequent<{ Params: Params }>(api, {
    method: 'POST',
    url: `/apps/:app${end}`,
    schema,
    takes: 'form',
    handle: (request) => register(request, names),
  })
  declareFrequent<{ Params: Params }>(api, {
    method: 'PUT',
    url: `/apps/:app/:id${end}`,
    schema,
    takes: 'bytes',
    handle: (request) => renew(request, names),
  })
  for (const [method, path, operation, change] of CHANGES) {
    api.route<{ Params: Params }>({
      method,
      url: `/apps/:app/:id${path}${end}`,
      schema,
      async handler(request, reply) {
        const { operations, params, url } = request
        const { env } = operations.instances.place
        const found = find(request, names, params.id)
        const service = found?.service.name ?? serviceOf(params.app.toUpperCase())
        if (!found && writable(request, names).length === 0) {
          operations.demand(operation, [toWrite({ env, service })])
        }
        if (found) await change(operations.instances, found, queryOf(url))
        return sendPlain(reply, found ? OK : NOT_FOUND)
      },
    })
  }
}

function register(request: Request, names: AnyCase): PlainAnswer {
  const { instances } = request.operations
  const app = request.params.app.toUpperCase()
  const body = typeof request.body === 'string' ? request.body : ''
  const { id, fields, facts, override } = readRegistration(app, body)
  if (isReserved(app)) {
    throw refusal(
      'forbidden',
      'Names under "infra." are reserved; choose another application name.',
    )
  }
  const found = find(request, names, id)
  const own = found?.homeZone ? undefined : found
  if (own && isOlder(fields, own)) {
    instances.renew(keyOf(own))
    return REGISTERED
  }
  const ref = own
    ? keyOf(own)
    : { env: instances.place.env, service: serviceOf(app, fields.vipAddress), id: storedId(id) }
  const { instance } = instances.register({ ref, facts, protocol: 'eureka' })
  const before = statusOverride(instance.record)
  // As in the original, no override keeps an instance up whose client reports a problem.
  if (before === 'up' && facts.status !== 'up') instances.set(ref, { statusOverride: null })
  else if (!before && override && override !== 'up')
    instances.set(ref, { statusOverride: override })
  return REGISTERED
}

/** Whether a registration was overtaken by a later one. */
function isOlder({ lastDirtyTimestamp: sent }: Fields, { record }: ShownInstance): boolean {
  return sent !== undefined && sent < (dirtyTimeIn(record.content.foreign) ?? -Infinity)
}

function renew(request: Request, names: AnyCase): PlainAnswer {
  const { operations, params, url } = request
  const found = find(request, names, params.id)
  if (!found) {
    // Only the registration tells in which case the name is written.
    operations.demand('instances.renew', [
      { ...toWriteSome('services'), env: operations.instances.place.env },
    ])
    return NOT_FOUND
  }
  const { content } = found.record
  const sent = timeIn(
    { lastDirtyTimestamp: queryOf(url).get('lastDirtyTimestamp') },
    'lastDirtyTimestamp',
  )
  if (content.persistence || found.homeZone) return NOT_FOUND
  operations.instances.renew(keyOf(found))
  const { foreign, status, clientVersion } = content
  if (status === 'down' && storedFields(foreign)?.status === 'UNKNOWN') return NOT_FOUND
  if (sent === undefined) return OK
  const stored =
    dirtyTimeIn(foreign) ?? (storedFields(foreign) ? wallMsOf(clientVersion) : -Infinity)
  return sent > stored ? NOT_FOUND : OK
}

/** Ends the override too: a deployment takes an instance out of service, and then restarts it. */
function cancel(instances: Instances, found: ShownInstance): Promise<void> {
  const key = keyOf(found)
  if (found.record.content.persistence) {
    const message = `Instance "${key.id}" of "${key.service}" is persistent. Remove it with "rollcall cancel".`
    throw refusal('already_exists', message)
  }
  if (!found.homeZone && statusOverride(found.record)) instances.set(key, { statusOverride: null })
  return instances.cancelAnywhere(key)
}

async function setStatus(
  instances: Instances,
  found: ShownInstance,
  query: URLSearchParams,
): Promise<void> {
  const status = statusIn(query.get('value'))
  if (status === effectiveStatus(found.record)) return
  // Scripts end an override with `UP`. An override `up` would hide the next problem of the instance.
  const isEnd = status === 'up' && found.record.content.status === 'up'
  await instances.setAnywhere(keyOf(found), { statusOverride: isEnd ? null : status })
}

async function removeOverride(
  instances: Instances,
  found: ShownInstance,
  query: URLSearchParams,
): Promise<void> {
  statusIn(query.get('value') ?? 'UNKNOWN')
  await instances.setAnywhere(keyOf(found), { statusOverride: null })
}

function setMetadata(
  instances: Instances,
  found: ShownInstance,
  query: URLSearchParams,
): Promise<unknown> {
  const firstValues = Object.fromEntries([...query].reverse())
  return instances.setAnywhere(keyOf(found), { metadata: pairsOf(firstValues) })
}

function statusIn(value: string | null): InstanceStatus {
  if (STATUSES.some((status) => status === value)) return nativeStatus(value ?? '') ?? 'down'
  throw invalidArgument(`value must be one of ${STATUSES.join(', ')}.`, { field: 'value' })
}

function queryOf(url: string): URLSearchParams {
  const at = url.indexOf('?')
  return new URLSearchParams(at < 0 ? '' : url.slice(at + 1))
}

/** Returns the services of an application that the caller may write. */
function writable({ operations, params }: Request, names: AnyCase): readonly string[] {
  const app = params.app.toUpperCase()
  const spellings = isReserved(app) ? [] : names.spellingsOf(serviceOf(app))
  const { rights } = operations.caller
  if (rights.isAll) return spellings
  const { env } = operations.instances.place
  return spellings.filter((service) => rights.allows(toWrite({ env, service })))
}

function find(request: Request, names: AnyCase, id: string): ShownInstance | undefined {
  const { instances } = request.operations
  const { env } = instances.place
  for (const service of writable(request, names)) {
    const found = lookUp(instances, { env, service, id: storedId(id) })
    if (found) return found
  }
  return undefined
}

/** Eureka has no zones. Nodes of two zones may accept the same registration at once. */
function lookUp(instances: Instances, ref: InstanceRef): ShownInstance | undefined {
  try {
    return instances.instance(ref).instance
  } catch (error) {
    if (hasCode(error, 'instance_not_found')) return undefined
    if (!hasCode(error, 'ambiguous_zone') || ref.zone !== undefined) throw error
    const zones = error.details['zones'] as readonly string[]
    const { zone } = instances.place
    return lookUp(instances, { ...ref, zone: zones.includes(zone) ? zone : (zones[0] ?? zone) })
  }
}

function keyOf({ service, zone, id }: ShownInstance): InstanceKey {
  return { env: service.env, service: service.name, zone, id }
}
