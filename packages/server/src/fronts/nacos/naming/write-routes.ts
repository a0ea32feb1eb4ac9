/**
 * Registration, heartbeat, update and deregistration over HTTP.
 *
 * @module
 */

import { andThen, type Later } from '@rollcall/runtime'
import type { FastifyInstance, HTTPMethods } from 'fastify'
import {
  declareFrequent,
  sendPlain,
  type PlainAnswer,
  type PlainRequest,
} from '../../../http/frequent-calls.ts'
import { directAddress, toWrite, type Operations } from '../../../operations/index.ts'
import { jsonAnswer } from '../../shared/json-type.ts'
import { resultAnswer, shared, textAnswer } from '../answers.ts'
import { INSTANCE_NOT_FOUND } from '../error-codes.ts'
import type { NacosService } from '../names.ts'
import { Parameters } from '../parameters.ts'
import { fault, isAbsent, objectIn } from '../values.ts'
import { findHost, refAt, type InstanceWithHost } from './find.ts'
import {
  nacosFactsOf,
  instanceIn,
  refOf,
  spotIn,
  type NacosInstance,
  type Spot,
} from './instance.ts'
import { beatsOf, metadataIn, weightIn, type Metadata } from './metadata.ts'
import { previousClusterAfter } from './moves.ts'
import { sentCluster, sentEnabled, sentInstance, sentService, sentSpot } from './sent.ts'
import { deregister, registerPersistent, setHealth, update, type Writer } from './writes.ts'

type Handle = (request: PlainRequest, sent: Parameters) => Later<PlainAnswer>
type Change = (request: PlainRequest, sent: Parameters) => Promise<void>

const OK = shared(textAnswer('ok'))
const OK_RESULT = shared(resultAnswer('ok'))
const USUAL_INTERVAL_MS = beatsOf({}).intervalMs
const RENEWED = shared(beatAnswer(10_200, USUAL_INTERVAL_MS))
/** Makes a client register again. */
const UNKNOWN = shared(beatAnswer(20_404, USUAL_INTERVAL_MS))
const UNKNOWN_RESULT = shared(jsonAnswer({ ...INSTANCE_NOT_FOUND, data: null }))

const FREQUENT: readonly (readonly ['POST' | 'PUT', string, Handle])[] = [
  ['PUT', '/v1/ns/instance/beat', beat],
  ['PUT', '/v2/ns/instance/beat', beat],
  ['POST', '/v1/ns/instance', (request, sent) => andThen(register(request, sent), () => OK)],
  ['POST', '/v2/ns/instance', registerWithResult],
  ['POST', '/v3/admin/ns/instance', registerWithResult],
  ['POST', '/v3/client/ns/instance', registerOrBeat],
]

const CHANGES: readonly (readonly [HTTPMethods[], string, Change])[] = [
  [['DELETE'], '/v3/client/ns/instance', cancel],
  [['PATCH'], '/v1/ns/instance', updateWith(undefined)],
  [['PATCH'], '/v2/ns/instance', updateWith(undefined)],
  [['PUT'], '/v3/admin/ns/instance/partial', updateWith(undefined)],
  ...['/v1', '/v2', '/v3/admin'].flatMap((version): typeof CHANGES => [
    [['DELETE'], `${version}/ns/instance`, cancel],
    [['PUT'], `${version}/ns/instance`, updateWith({})],
    [['PUT'], `${version}/ns/health/instance`, report],
  ]),
]

export function addWriteRoutes(api: FastifyInstance): void {
  for (const [method, url, handle] of FREQUENT) {
    declareFrequent(api, {
      method,
      url,
      config: { isUrgent: handle === beat || handle === registerOrBeat },
      takes: 'form',
      handle: (request) => handle(request, new Parameters(request)),
    })
  }
  for (const [method, url, change] of CHANGES) {
    api.route({
      method,
      url,
      async handler(request, reply) {
        await change(request, new Parameters(request))
        return sendPlain(reply, url.startsWith('/v1/') ? OK : OK_RESULT)
      },
    })
  }
}

function registerWithResult(request: PlainRequest, sent: Parameters): Later<PlainAnswer> {
  return andThen(register(request, sent), () => OK_RESULT)
}

function registerOrBeat(request: PlainRequest, sent: Parameters): Later<PlainAnswer> {
  if (sent.flag('heartBeat') !== true) return registerWithResult(request, sent)
  const { operations } = request
  const intervalMs = renew(operations, sentService(operations, sent), sentSpot(sent))
  return intervalMs === undefined ? UNKNOWN_RESULT : OK_RESULT
}

function register(request: PlainRequest, sent: Parameters): Later<void> {
  const { operations } = request
  const service = sentService(operations, sent)
  const instance = sentInstance(sent)
  if (!instance.ephemeral) return registerPersistent(writerOf(request), service, instance)
  registerEphemeral(operations, service, instance)
}

function writerOf({ operations, socket, headers }: PlainRequest): Writer {
  return { operations, from: directAddress(socket.remoteAddress, headers) }
}

function registerEphemeral(
  operations: Operations,
  service: NacosService,
  instance: NacosInstance,
): void {
  const ref = refAt(operations, { service, spot: instance }, false)
  const previousCluster = previousClusterAfter(operations, ref, instance.cluster)
  const facts = nacosFactsOf(service, instance, previousCluster)
  operations.instances.register({ ref, facts, protocol: 'nacos' })
}

/**
 * Handles a heartbeat. A full beat describes its instance, and registers the instance if it is
 * unknown, since some clients never register twice.
 */
function beat({ operations }: PlainRequest, sent: Parameters): PlainAnswer {
  const service = sentService(operations, sent)
  const text = sent.text('beat')
  if (text === '') return beatAnswerFor(renew(operations, service, sentSpot(sent)))
  const { ip, port, cluster, weight, metadata } = objectIn('beat', text)
  const fields = { ip, port, clusterName: cluster || sentCluster(sent), weight, metadata }
  const intervalMs = renew(operations, service, spotIn(fields))
  if (intervalMs !== undefined) return beatAnswerFor(intervalMs)
  const instance = instanceIn(fields)
  registerEphemeral(operations, service, instance)
  return beatAnswerFor(beatsOf(instance.metadata).intervalMs)
}

/**
 * Renews an instance. Returns the time until the next heartbeat; undefined for an unknown instance.
 */
function renew(operations: Operations, service: NacosService, spot: Spot): number | undefined {
  const ref = refAt(operations, { service, spot })
  // A mirror's copy has the health of its original, so a heartbeat must not change it.
  const renewed = operations.instances.beat(ref, spot.copyId ? undefined : 'nacos')
  return renewed && beatsOf(renewed.metadata).intervalMs
}

function beatAnswerFor(intervalMs: number | undefined): PlainAnswer {
  if (intervalMs === undefined) return UNKNOWN
  return intervalMs === USUAL_INTERVAL_MS ? RENEWED : beatAnswer(10_200, intervalMs)
}

function beatAnswer(code: number, clientBeatInterval: number): PlainAnswer {
  return jsonAnswer({ clientBeatInterval, code, lightBeatEnabled: true })
}

function cancel({ operations }: PlainRequest, sent: Parameters): Promise<void> {
  const service = sentService(operations, sent)
  return deregister(operations, service, { ...sentSpot(sent), namesCluster: !!sentCluster(sent) })
}

/**
 * Returns an update handler that uses `defaultMetadata` if the request omits metadata. As in Nacos, a `PUT`
 * without metadata removes the metadata of the last update.
 */
function updateWith(defaultMetadata: Metadata | undefined): Change {
  return async ({ operations }, sent) => {
    const wanted = {
      weight: weightIn(sent.get('weight')),
      enabled: sentEnabled(sent),
      metadata: isAbsent(sent.get('metadata')) ? undefined : metadataIn(sent.get('metadata')),
      defaultMetadata,
    }
    const { instance } = await findToWrite(operations, sent, 'instances.setAnywhere')
    await update(operations, instance, wanted)
  }
}

async function report(request: PlainRequest, sent: Parameters): Promise<void> {
  const isHealthy = sent.flag('healthy') ?? sent.flag('valid')
  if (isHealthy === undefined) throw fault('healthy', 'is missing')
  const { instance } = await findToWrite(request.operations, sent, 'persistent.register')
  await setHealth(writerOf(request), instance, isHealthy)
}

/**
 * Finds the instance to change. Checks the right first, since a caller without it would otherwise
 * get 404.
 */
function findToWrite(
  operations: Operations,
  sent: Parameters,
  operation: string,
): Later<InstanceWithHost> {
  const service = sentService(operations, sent)
  const spot = sentSpot(sent)
  const { service: name, env, id } = refOf(service, spot)
  operations.demand(operation, [toWrite(service.key)], { name, env, id })
  return findHost(operations, { service, spot })
}
