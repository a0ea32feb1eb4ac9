/**
 * Registers and deregisters instances over gRPC. A connection has one instance or one batch for
 * each service, so a registration replaces the previous one, and a deregistration removes whatever
 * the connection has registered for the service.
 *
 * @module
 */

import { andThen, type Later } from '@rollcall/runtime'
import type { GrpcRequest } from '../grpc/calls.ts'
import { encodeAnswer, type Message, type MessageFields } from '../grpc/messages.ts'
import { serviceIn, type NacosService } from '../names.ts'
import { fault, flagIn, objectIn } from '../values.ts'
import { nacosFactsOf, instanceIn, refOf, spotIn, type NacosInstance } from './instance.ts'
import { deregister, registerPersistent } from './writes.ts'

const REGISTER = 'registerInstance'
const DEREGISTER = 'deregisterInstance'
const BATCH = 'batchRegisterInstance'
const REGISTERED = encodeAnswer('InstanceResponse', { type: REGISTER })

export function changeInstance(request: GrpcRequest): Later<MessageFields | Message> {
  const { body } = request
  const sent = objectIn('instance', body['instance'])
  if (flagIn('ephemeral', sent['ephemeral']) === false) return changePersistent(request)
  const type = typeIn(body, [REGISTER, DEREGISTER])
  if (type === REGISTER) return andThen(replace(request, [instanceIn(sent)]), () => REGISTERED)
  return andThen(cancel(request), () => ({ type }))
}

/**
 * Registers a batch. Clients deregister instances of a batch by sending a shorter batch, which may
 * be empty.
 */
export function changeBatch(request: GrpcRequest): Later<MessageFields> {
  const type = typeIn(request.body, [BATCH])
  const sent = request.body['instances']
  if (!Array.isArray(sent)) throw fault('instances', 'must be a list')
  const instances = sent.map(instanceIn)
  if (instances.some(({ ephemeral }) => !ephemeral))
    throw fault('instances', 'must all be ephemeral; register each persistent one by itself')
  if (instances.length === 0) return andThen(cancel(request), () => ({ type }))
  return andThen(replace(request, instances), () => ({ type }))
}

export async function changePersistent(request: GrpcRequest): Promise<MessageFields> {
  const { body, operations, connection } = request
  const type = typeIn(body, [REGISTER, DEREGISTER])
  const sender = { operations, from: connection.address }
  const service = serviceOf(request)
  const sent = objectIn('instance', body['instance'])
  if (type === REGISTER) await registerPersistent(sender, service, instanceIn(sent))
  else
    await deregister(operations, service, { ...spotIn(sent), namesCluster: !!sent['clusterName'] })
  return { type }
}

function replace(request: GrpcRequest, sent: readonly NacosInstance[]): Later<unknown> {
  const { operations, connection } = request
  const service = serviceOf(request)
  const { env, service: name } = service.key
  const instances = sent.map((one) => ({
    id: refOf(service, one).id,
    facts: nacosFactsOf(service, one),
  }))
  return operations.connected.register({
    env,
    service: name,
    connection,
    instances,
    protocol: 'nacos',
  })
}

function cancel(request: GrpcRequest): Later<unknown> {
  const { operations, connection } = request
  return operations.connected.cancel({ ...serviceOf(request).key, connection, protocol: 'nacos' })
}

function serviceOf({ body, operations }: GrpcRequest): NacosService {
  return serviceIn(operations.instances.place.env, body)
}

function typeIn(body: MessageFields, types: readonly string[]): string {
  const type = types.find((one) => one === body['type'])
  if (type === undefined) throw fault('type', `must be ${types.join(' or ')}`)
  return type
}
