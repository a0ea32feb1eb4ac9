/**
 * The gRPC calls for naming (service discovery).
 *
 * @module
 */

import { andThen, getOrAdd, type Later } from '@rollcall/runtime'
import { checkStarted } from '../../../operations/index.ts'
import { lookUpsOfCall } from '../consumers.ts'
import type { GrpcPart, GrpcPartOptions, GrpcRequest } from '../grpc/calls.ts'
import { encodeAnswer, type Message } from '../grpc/messages.ts'
import { serviceIn } from '../names.ts'
import { flagIn } from '../values.ts'
import { changeBatch, changeInstance, changePersistent } from './instance-calls.ts'
import { clustersIn, NacosLists, type InstanceListQuery, type NacosList } from './lists.ts'
import { serviceNames, type ServiceNamePage } from './service-list.ts'
import { Subscriptions } from './subscriptions.ts'

const QUERY_ANSWER = 'QueryServiceResponse'
const SUBSCRIBE_ANSWER = 'SubscribeServiceResponse'
const LIST_ANSWER = 'ServiceListResponse'

export function namingCalls({ answers, clock, waiters }: GrpcPartOptions): GrpcPart {
  const lists = new NacosLists({ answers, clock })
  const subscriptions = new Subscriptions({ lists, clock, waiters })
  const queryAnswer = encoderOf(QUERY_ANSWER)
  const subscribeAnswer = encoderOf(SUBSCRIBE_ANSWER)
  const listAnswer = encodedOnce(({ count, names }: ServiceNamePage) =>
    encodeAnswer(LIST_ANSWER, { count, serviceNames: names }),
  )

  function query(request: GrpcRequest): Later<Message> {
    const { body, operations } = request
    // The Python client calls this field `healthOnly`.
    const healthyOnly = flagIn('healthyOnly', body['healthyOnly'] ?? body['healthOnly']) ?? false
    const asked = queryOf(request, body['cluster'], healthyOnly)
    lookUpsOfCall(request).service(asked.service.key)
    checkStarted(operations.instances)
    return andThen(lists.get(operations, asked), queryAnswer)
  }

  function subscribe(request: GrpcRequest): Later<Message> {
    const { body, operations, connection } = request
    const asked = { ...queryOf(request, body['clusters'], false), isSubscribed: true }
    if (flagIn('subscribe', body['subscribe']) === true) {
      // Some clients never repeat a subscription, so it is kept even if the answer is an error.
      subscriptions.add(request, asked)
      checkStarted(operations.instances)
    } else subscriptions.remove(connection, asked)
    return andThen(lists.get(operations, asked), subscribeAnswer)
  }

  /**
   * Lists the service names, but only once the node has started: gateways remove the routes of
   * services that are missing from the list.
   */
  function listServices({ body, operations }: GrpcRequest): Later<Message> {
    checkStarted(operations.instances)
    return andThen(serviceNames(operations, answers, body), listAnswer)
  }

  return {
    calls: {
      InstanceRequest: { answer: 'InstanceResponse', handle: changeInstance },
      BatchInstanceRequest: { answer: 'BatchInstanceResponse', handle: changeBatch },
      PersistentInstanceRequest: { answer: 'InstanceResponse', handle: changePersistent },
      ServiceQueryRequest: { answer: QUERY_ANSWER, handle: query },
      SubscribeServiceRequest: { answer: SUBSCRIBE_ANSWER, handle: subscribe },
      ServiceListRequest: { answer: LIST_ANSWER, handle: listServices },
    },
  }
}

function queryOf(
  { body, operations }: GrpcRequest,
  clusters: unknown,
  healthyOnly: boolean,
): InstanceListQuery {
  const service = serviceIn(operations.instances.place.env, body)
  return { service, clusters: clustersIn(clusters), healthyOnly, form: 'grpc' }
}

function encoderOf(type: string): (list: NacosList) => Message {
  return encodedOnce((list) => encodeAnswer(type, ['"serviceInfo":', list.content, list.end]))
}

/** Returns a function that gives all callers the same message for the same content. */
function encodedOnce<Content extends object>(
  encode: (content: Content) => Message,
): (content: Content) => Message {
  const known = new WeakMap<Content, Message>()
  return (content) => getOrAdd(known, content, () => encode(content))
}
