/**
 * Registration, heartbeat, cancel, status and metadata.
 *
 * @module
 */

import { invalidArgument, reservedName, type InstanceStatus } from '@rollcall/protocol'
import type { FastifyInstance } from 'fastify'
import { queryOf } from '../../http/form-field.ts'
import { URGENT } from '../../http/order/urgent-routes.ts'
import {
  declareFrequent,
  sendPlain,
  type PlainAnswer,
  type PlainRequest,
} from '../../http/frequent-calls.ts'
import { refusal } from '../../http/problem.ts'
import {
  instanceKeyOf,
  ownOverride,
  ownStatus,
  statusOverride,
  toWrite,
  toWriteSome,
  wallMsOf,
  type Instances,
  type ShownInstance,
} from '../../operations/index.ts'
import { dirtyTimeIn, pairsOf, storedFields, timeIn, type EurekaFields } from './fields.ts'
import { isReserved, serviceOf, storedId, nativeStatus, STATUSES } from './names.ts'
import { readRegistration } from './registration.ts'

type Params = { readonly app: string; readonly id: string }
type Request = PlainRequest<{ Params: Params }>
type Change = (target: Target) => Promise<unknown>

interface Target {
  readonly instances: Instances
  readonly found: ShownInstance
  readonly query: URLSearchParams
}

const OK: PlainAnswer = { status: 200, headers: {} }
const REGISTERED: PlainAnswer = { status: 204, headers: {} }
/** Makes a client register again. */
export const NOT_FOUND: PlainAnswer = { status: 404, headers: {} }

/** The routes that change an instance, each with the name of its row in the table of operations. */
const CHANGES: readonly (readonly ['PUT' | 'DELETE', string, string, Change])[] = [
  ['DELETE', '', 'instances.cancelAnywhere', cancel],
  ['PUT', '/status', 'instances.setAnywhere', setStatus],
  ['DELETE', '/status', 'instances.setAnywhere', removeOverride],
  ['PUT', '/metadata', 'instances.setAnywhere', setMetadata],
]

/** Adds the write routes. `end` is appended to each path. */
export function addWriteRoutes(api: FastifyInstance, end: string): void {
  declareFrequent<{ Params: Params }>(api, {
    method: 'POST',
    url: `/apps/:app${end}`,
    takes: 'form',
    handle: (request) => register(request),
  })
  declareFrequent<{ Params: Params }>(api, {
    method: 'PUT',
    url: `/apps/:app/:id${end}`,
    config: URGENT,
    takes: 'bytes',
    handle: (request) => renew(request),
  })
  for (const [method, path, operation, change] of CHANGES) {
    api.route<{ Params: Params }>({
      method,
      url: `/apps/:app/:id${path}${end}`,
      async handler(request, reply) {
        const { operations, params, url } = request
        const found = find(request, params.id)
        const query = new URLSearchParams(queryOf(url))
        if (found) await change({ instances: operations.instances, found, query })
        else demandApp(request, operation)
        return sendPlain(reply, found ? OK : NOT_FOUND)
      },
    })
  }
}

function register(request: Request): PlainAnswer {
  const { instances } = request.operations
  const app = request.params.app.toUpperCase()
  const body = typeof request.body === 'string' ? request.body : ''
  const { id, fields, facts, override } = readRegistration(app, body)
  if (isReserved(app)) throw reservedName(request.params.app)
  const found = find(request, id)
  const own = found?.homeZone ? undefined : found
  if (own && isOlder(fields, own)) {
    instances.renew(instanceKeyOf(own))
    return REGISTERED
  }
  const ref = own
    ? instanceKeyOf(own)
    : { env: instances.place.env, service: serviceOf(app, fields.vipAddress), id: storedId(id) }
  const staysDisabled =
    facts.status === 'out_of_service' && own?.record.content.status === facts.status
  const { instance } = instances.register({ ref, facts, protocol: 'eureka' })
  const before = ownOverride(instance.record)
  // As in Eureka, an override cannot keep an instance up if its client reports a problem. A client
  // that starts out of service and waits for the override only repeats its status.
  if (before === 'up' && facts.status !== 'up' && !staysDisabled)
    instances.set(ref, { statusOverride: null, protocol: 'eureka' })
  // A registration may repeat the override that its sender has read from this registry.
  else if (!statusOverride(instance.record) && override && override !== 'up')
    instances.set(ref, { statusOverride: override, protocol: 'eureka' })
  return REGISTERED
}

/** Whether a registration is older than the stored registration. */
function isOlder({ lastDirtyTimestamp: sent }: EurekaFields, { record }: ShownInstance): boolean {
  return sent !== undefined && sent < (dirtyTimeIn(record.content.foreign) ?? -Infinity)
}

function renew(request: Request): PlainAnswer {
  const { operations, params, url } = request
  const found = find(request, params.id)
  if (!found) {
    // Eureka ignores case, so without the instance, the spelling of its service is unknown.
    const { env } = operations.instances.place
    const subject = { name: params.app.toLowerCase(), env, id: params.id }
    operations.demand('instances.renew', [{ ...toWriteSome('services'), env }], subject)
    return NOT_FOUND
  }
  const { content } = found.record
  const sent = timeIn(
    { lastDirtyTimestamp: new URLSearchParams(queryOf(url)).get('lastDirtyTimestamp') },
    'lastDirtyTimestamp',
  )
  if (content.persistence || found.homeZone) return NOT_FOUND
  operations.instances.renew(instanceKeyOf(found))
  const { foreign, status, clientVersion } = content
  if (status === 'down' && storedFields(foreign)?.status === 'UNKNOWN') return NOT_FOUND
  if (sent === undefined) return OK
  const stored =
    dirtyTimeIn(foreign) ?? (storedFields(foreign) ? wallMsOf(clientVersion) : -Infinity)
  return sent > stored ? NOT_FOUND : OK
}

/**
 * Cancels an instance, and removes any override that was set through this protocol, since a
 * deployment takes an instance out of service and then restarts it. An operator's drain stays in
 * effect.
 */
async function cancel({ instances, found }: Target): Promise<void> {
  const key = instanceKeyOf(found)
  if (found.record.content.persistence) {
    const message = `Instance "${key.id}" of "${key.service}" is persistent. Remove it with "rollcall cancel".`
    throw refusal('already_exists', message)
  }
  await instances.cancelAnywhere(key, undefined, { protocol: 'eureka' })
}

async function setStatus({ instances, found, query }: Target): Promise<void> {
  const status = statusIn(query.get('value'))
  await instances.setAnywhere(instanceKeyOf(found), {
    statusOverride: overrideFor(found, status),
    protocol: 'eureka',
  })
}

/** Returns the override that gives an instance this status, or null if it needs none. */
function overrideFor({ record }: ShownInstance, status: InstanceStatus): InstanceStatus | null {
  const override = ownOverride(record)
  if (status === (override ?? record.content.status)) return override ?? null
  // Scripts remove an override by setting `UP`. Storing an `up` override would hide the instance's
  // next problem.
  return status === 'up' && ownStatus(record) === 'up' ? null : status
}

async function removeOverride({ instances, found, query }: Target): Promise<void> {
  statusIn(query.get('value') ?? 'UNKNOWN')
  await instances.setAnywhere(instanceKeyOf(found), { statusOverride: null, protocol: 'eureka' })
}

function setMetadata({ instances, found, query }: Target): Promise<unknown> {
  const firstValues = Object.fromEntries([...query].reverse())
  return instances.setAnywhere(instanceKeyOf(found), { metadata: pairsOf(firstValues) })
}

function statusIn(value: string | null): InstanceStatus {
  if (STATUSES.some((status) => status === value)) return nativeStatus(value ?? '') ?? 'down'
  throw invalidArgument(`value must be one of ${STATUSES.join(', ')}.`, { field: 'value' })
}

/** Finds an instance, but only if the caller may write it. */
function find(
  { operations: { instances }, params }: Request,
  id: string,
): ShownInstance | undefined {
  const app = params.app.toUpperCase()
  if (isReserved(app)) return undefined
  const { env } = instances.place
  return instances.names.instance({ env, service: serviceOf(app), id: storedId(id) })
}

/**
 * Throws if the caller lacks the right to write the application. Such a caller would otherwise get
 * 404.
 */
function demandApp({ operations, params }: Request, operation: string): void {
  const { place, names } = operations.instances
  const asked = { env: place.env, service: serviceOf(params.app.toUpperCase()) }
  const [key = asked] = names.inAnyCase(asked)
  const subject = { name: key.service, env: key.env, id: params.id }
  operations.demand(operation, [toWrite(key)], subject)
}
