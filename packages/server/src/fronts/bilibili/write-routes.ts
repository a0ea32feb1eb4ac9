/**
 * Writes by clients and operators: register, renew, cancel and set.
 *
 * The original server's nodes replicate writes with `replication=true`, and inform all other nodes
 * themselves. So such a request is applied but not replicated. It has no effect if it is older than
 * the instance.
 *
 * @module
 */

import { invalidArgument, unlessCode } from '@rollcall/protocol'
import { andThen } from '@rollcall/runtime'
import type { FastifyInstance } from 'fastify'
import { URGENT } from '../../http/order/urgent-routes.ts'
import {
  ownStatus,
  toWrite,
  type InstanceKey,
  type Instances,
  type Patch,
  type ServiceKey,
  type ShownInstance,
  type WriteContext,
} from '../../operations/index.ts'
import { contentTimeOf } from '../shared/discovery-instances.ts'
import { goneFirst } from '../shared/renewal-errors.ts'
import { declareFrequent } from '../../http/frequent-calls.ts'
import { answerOf, checkCallback, CONFLICT, envelope, NOT_FOUND, OK } from './answers.ts'
import {
  encodeNow,
  parseMetadata,
  parseStatus,
  readFacts,
  weightInMetadata,
  type RenewedInstance,
} from './instances.ts'
import { Parameters, type Sources } from './parameters.ts'

const SET_MAX = 1_000

/** The code and the instance of an answer. */
interface Outcome {
  readonly code: number
  readonly found?: RenewedInstance | undefined
}

type Operation = (instances: Instances, parameters: Parameters) => Outcome | Promise<Outcome>

/** The writes by path, each with the name of its row in the table of operations. */
const OPERATIONS: Readonly<Record<string, readonly [string, Operation]>> = {
  '/register': ['instances.register', register],
  '/renew': ['instances.renew', renew],
  '/cancel': ['instances.cancelAnywhere', cancel],
  '/set': ['instances.setAnywhere', set],
}

export function addWriteRoutes(app: FastifyInstance): void {
  const errorHandler = goneFirst((request) =>
    request.operations.instances.instance(keyIn(readableParameters(request))),
  )
  for (const [url, [name, operate]] of Object.entries(OPERATIONS)) {
    declareFrequent(app, {
      method: 'POST',
      url,
      takes: 'form',
      ...(operate === renew && { errorHandler, config: URGENT }),
      handle(request) {
        checkCallback(request)
        const { operations } = request
        const parameters = new Parameters(request)
        // Check the right now, since these requests read first and may be answered without a write.
        if (operate === set || parameters.flag('replication')) {
          operations.demand(name, [toWrite(placeIn(parameters))])
        }
        return andThen(operate(operations.instances, parameters), ({ code, found }) =>
          answerOf(request, code, envelope(code, found && encodeNow(found))),
        )
      },
    })
  }
}

/**
 * Returns the parameters, ignoring a body that is not valid JSON, since the query may still name
 * the instance.
 */
function readableParameters({ url, headers, body }: Sources): Parameters {
  const whole = unlessCode('invalid_json', () => new Parameters({ url, headers, body }))
  return whole ?? new Parameters({ url, headers, body: undefined })
}

function register(instances: Instances, parameters: Parameters): Outcome {
  const key = keyIn(parameters)
  const facts = readFacts(parameters)
  const newer = newerThan(instances, key, peerTime(parameters, 'dirty_timestamp'))
  if (newer) return newer
  const local = parameters.flag('replication')
  instances.register({ ref: key, facts, local, protocol: 'bilibili' })
  return { code: OK }
}

/**
 * Renews an instance. A client's renewal has no version. A replicated renewal has a version, which
 * must equal the instance's version.
 */
function renew(instances: Instances, parameters: Parameters): Outcome {
  const key = keyIn(parameters)
  if (parameters.flag('replication')) {
    const found = instances.instance(key)
    const theirs = parameters.int64('dirty_timestamp')
    const ours = contentTimeOf(found.instance)
    if (theirs > ours) return { code: NOT_FOUND }
    if (theirs < ours) return { code: CONFLICT, found }
  }
  instances.renew(key)
  return { code: OK, found: instances.instance(key) }
}

async function cancel(instances: Instances, parameters: Parameters): Promise<Outcome> {
  const key = keyIn(parameters)
  const newer = newerThan(instances, key, peerTime(parameters, 'latest_timestamp'))
  if (newer) return newer
  await instances.cancelAnywhere(key, undefined, spreadingOf(parameters))
  return { code: OK }
}

/** Changes either all the instances or none, so everything is checked before the first change. */
async function set(instances: Instances, parameters: Parameters): Promise<Outcome> {
  const { env, zone, service } = placeIn(parameters)
  const ids = parameters.names('hostname', SET_MAX)
  const patches = readPatches(parameters, ids.length)
  const time = peerTime(parameters, 'set_timestamp')
  const keys = ids.map((id) => ({ env, zone, service, id }))
  const known = keys.map((key) => {
    const found = lookUp(instances, key)
    if (found) return found
    throw invalidArgument(`hostname "${key.id}" is not registered.`, { field: 'hostname' })
  })
  const newer = known.find(({ instance }) => time !== undefined && time < contentTimeOf(instance))
  if (newer) return { code: CONFLICT, found: newer }
  const writes = known.map(({ instance: shown }, at) => {
    const ref = { env, zone, service, id: shown.id }
    return instances.setAnywhere(ref, overridden(shown, patches[at] ?? {}), spreadingOf(parameters))
  })
  await Promise.all(writes)
  return { code: OK }
}

/** Returns one patch for each of `count` instances. Throws `invalid_argument` for lists of another length. */
function readPatches(parameters: Parameters, count: number): readonly Patch[] {
  const statuses = parameters.list('status').map(parseStatus)
  const metadata = parameters.texts('metadata').map(parseMetadata)
  for (const [field, { length }] of Object.entries({ status: statuses, metadata })) {
    if (length === 0 || length === count) continue
    throw invalidArgument(`Send ${field} either once for each hostname or not at all.`, { field })
  }
  return Array.from({ length: count }, (_, at): Patch => {
    const status = statuses[at]
    const pairs = metadata[at]
    const weight = pairs && weightInMetadata(pairs)
    return {
      ...(status !== undefined && {
        statusOverride: status,
        keepsMachineDrain: true,
        via: 'bilibili',
      }),
      ...(pairs && { metadata: pairs }),
      ...(weight !== undefined && { weight }),
    }
  })
}

/**
 * Adjusts a patch so that setting the status which the client itself has registered removes the
 * override.
 */
function overridden({ record }: ShownInstance, patch: Patch): Patch {
  const isClients = patch.statusOverride === ownStatus(record)
  return isClients ? { ...patch, statusOverride: null } : patch
}

/**
 * Marks a replicated write as local, since a node of the original server informs the other nodes
 * itself.
 */
function spreadingOf(parameters: Parameters): WriteContext {
  return { local: parameters.flag('replication') }
}

/**
 * Returns the version time that a node of the original server has sent; undefined for a client's
 * request.
 */
function peerTime(parameters: Parameters, name: string): bigint | undefined {
  const time = parameters.int64(name)
  return parameters.flag('replication') && time > 0n ? time : undefined
}

/** Returns a conflict with the current instance if that instance is newer than the write. */
function newerThan(
  instances: Instances,
  key: InstanceKey,
  time: bigint | undefined,
): Outcome | undefined {
  const found = time === undefined ? undefined : lookUp(instances, key)
  if (!found || time === undefined || time >= contentTimeOf(found.instance)) return undefined
  return { code: CONFLICT, found }
}

function lookUp(instances: Instances, key: InstanceKey): RenewedInstance | undefined {
  return unlessCode('instance_not_found', () => instances.instance(key))
}

function keyIn(parameters: Parameters): InstanceKey {
  const { env, zone, service } = placeIn(parameters)
  return { env, zone, service, id: parameters.name('hostname') }
}

function placeIn(parameters: Parameters): ServiceKey & { readonly zone: string } {
  return {
    env: parameters.name('env'),
    zone: parameters.name('zone'),
    service: parameters.name('appid'),
  }
}
