/**
 * Registration, heartbeat, update and deregistration over HTTP.
 *
 * @module
 */

import { hasCode } from '@rollcall/protocol'
import { andThen, type Clock, type Later } from '@rollcall/runtime'
import type { FastifyInstance, HTTPMethods } from 'fastify'
import { declareFrequent, sendPlain } from '../../../http/frequent-calls.ts'
import type { PlainAnswer, PlainRequest } from '../../../http/frequent-calls.ts'
import { directAddress, protocolOf, toWrite, type Operations } from '../../../operations/index.ts'
import { jsonAnswer } from '../../shared/json-type.ts'
import { resultAnswer, shared, textAnswer } from '../answers.ts'
import { INSTANCE_NOT_FOUND } from '../errors.ts'
import type { NacosService } from '../names.ts'
import { Parameters } from '../parameters.ts'
import { fault, objectIn } from '../values.ts'
import { findHost, instanceAt, type Found } from './find.ts'
import { factsOf, instanceIn, refOf, spotIn, type NacosInstance, type Spot } from './instance.ts'
import { beatsOf, metadataIn, weightIn } from './metadata.ts'
import { sentCluster, sentEnabled, sentInstance, sentService, sentSpot } from './sent.ts'
import { deregister, registerPersistent, setHealth, update, type Writer } from './writes.ts'

type Handle = (request: PlainRequest, sent: Parameters) => Later<PlainAnswer>
type Change = (request: PlainRequest, sent: Parameters, clock: Clock) => Promise<void>

const schema = { hide: true }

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
  ['POST', '/v3/client/ns/instance', registerOrBeat],
]

const CHANGES: readonly (readonly [HTTPMethods[], string, Change])[] = [
  [['DELETE'], '/v3/client/ns/instance', cancel],
  ...['/v1', '/v2'].flatMap((version): typeof CHANGES => [
    [['DELETE'], `${version}/ns/instance`, cancel],
    [['PUT', 'PATCH'], `${version}/ns/instance`, patch],
    [['PUT'], `${version}/ns/health/instance`, report],
  ]),
]

export function addWriteRoutes(api: FastifyInstance, clock: Clock): void {
  for (const [method, url, handle] of FREQUENT) {
    declareFrequent(api, {
      method,
      url,
      schema,
      config: { isUrgent: handle === beat || handle === registerOrBeat },
      takes: 'form',
      handle: (request) => handle(request, new Parameters(request)),
    })
  }
  for (const [method, url, change] of CHANGES) {
    api.route({
      method,
      url,
      schema,
      async handler(request, reply) {
        await change(request, new Parameters(request), clock)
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
  const [service, instance] = [sentService(operations, sent), sentInstance(sent)]
  if (!instance.ephemeral) return registerPersistent(writerOf(request), service, instance)
  registerEphemeral(operations, service, instance)
}

function writerOf({ operations, socket, headers }: PlainRequest): Writer {
  return { operations, from: directAddress(socket.remoteAddress, headers) }
}

function registerEphemeral(
  { instances }: Operations,
  service: NacosService,
  instance: NacosInstance,
): void {
  const ref = refOf(service, instance)
  instances.register({ ref, facts: factsOf(service, instance), protocol: 'nacos' })
}

/** A full beat describes its instance, and registers an unknown one: some clients never register twice. */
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

/** Returns the time until the next heartbeat; undefined for an unknown instance. */
function renew({ instances }: Operations, service: NacosService, spot: Spot): number | undefined {
  const ref = refOf(service, spot)
  try {
    instances.renew(ref)
  } catch (error) {
    if (hasCode(error, 'instance_not_found')) return undefined
    throw error
  }
  const content = instanceAt(instances, ref)?.record.content
  // As in Nacos, a heartbeat makes an instance healthy. A copy has the health of its original.
  if (
    !spot.copyId &&
    content?.status === 'down' &&
    !content.persistence &&
    protocolOf(content) === 'nacos'
  ) {
    instances.register({ ref, facts: { ...content, status: 'up' }, protocol: 'nacos' })
  }
  return beatsOf(content?.metadata ?? {}).intervalMs
}

function beatAnswerFor(intervalMs: number | undefined): PlainAnswer {
  if (intervalMs === undefined) return UNKNOWN
  return intervalMs === USUAL_INTERVAL_MS ? RENEWED : beatAnswer(10_200, intervalMs)
}

function beatAnswer(code: number, clientBeatInterval: number): PlainAnswer {
  return jsonAnswer({ clientBeatInterval, code, lightBeatEnabled: true })
}

function cancel({ operations }: PlainRequest, sent: Parameters): Promise<void> {
  return deregister(operations, sentService(operations, sent), sentSpot(sent))
}

async function patch({ operations }: PlainRequest, sent: Parameters, clock: Clock): Promise<void> {
  const wanted = {
    weight: weightIn(sent.get('weight')),
    enabled: sentEnabled(sent),
    metadata: metadataIn(sent.get('metadata')),
  }
  const asking = { sent, clock, operation: 'instances.setAnywhere' }
  await update(operations, (await findToWrite(operations, asking)).instance, wanted)
}

async function report(request: PlainRequest, sent: Parameters, clock: Clock): Promise<void> {
  const isHealthy = sent.flag('healthy') ?? sent.flag('valid')
  if (isHealthy === undefined) throw fault('healthy', 'is missing')
  const asking = { sent, clock, operation: 'persistent.register' }
  const { instance } = await findToWrite(request.operations, asking)
  await setHealth(writerOf(request), instance, isHealthy)
}

/** Refuses a caller without the right first, which would otherwise get 404. */
function findToWrite(
  operations: Operations,
  { sent, clock, operation }: { sent: Parameters; clock: Clock; operation: string },
): Later<Found> {
  const [service, spot] = [sentService(operations, sent), sentSpot(sent)]
  const { service: name, env, id } = refOf(service, spot)
  operations.demand(operation, [toWrite(service.key)], { name, env, id })
  return findHost(operations, clock, { service, spot })
}
