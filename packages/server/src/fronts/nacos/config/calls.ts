/**
 * The gRPC calls for configuration.
 *
 * @module
 */

import { hasCode, invalidArgument } from '@rollcall/protocol'
import { andThen, stepwise, type Later } from '@rollcall/runtime'
import { oncePerRights } from '../../../operations/index.ts'
import type { Connection, GrpcPart, GrpcPartOptions, GrpcRequest } from '../grpc/calls.ts'
import { encodeAnswer, type Message, type MessageFields } from '../grpc/messages.ts'
import { anyTextIn, objectIn } from '../values.ts'
import {
  MISSING_TEXT,
  configNameIn,
  Publisher,
  readConfig,
  removeConfig,
  type ConfigFields,
} from './configs.ts'
import { checkListeners, copiesOf, isStale, type SentCopy } from './copies.ts'
import { Listeners } from './listeners.ts'
import { Notices } from './notices.ts'

const QUERY_ANSWER = 'ConfigQueryResponse'
const FAILED = { resultCode: 500, success: false }
const MISSING = { ...FAILED, errorCode: 300, message: MISSING_TEXT }

export function configCalls(options: GrpcPartOptions): GrpcPart {
  const encode = (fields: ConfigFields): Message => encodeAnswer(QUERY_ANSWER, { ...fields })
  const form = { answers: options.answers, id: 'grpc', encode }
  const publisher = new Publisher(options.log)
  const known = new WeakMap<Connection, Listeners>()
  return {
    calls: {
      ConfigQueryRequest: {
        answer: QUERY_ANSWER,
        handle: (request) =>
          andThen(readConfig(request.operations, request.body, form), (found) => {
            known.get(request.connection)?.noteSent(request)
            return found ?? MISSING
          }),
      },
      ConfigPublishRequest: {
        answer: 'ConfigPublishResponse',
        handle: async ({ operations, body }) => {
          const sent = { ...objectIn('additionMap', body['additionMap'] ?? {}), ...body }
          try {
            await publisher.publish(operations, sent)
            return {}
          } catch (error) {
            if (!hasCode(error, 'revision_conflict')) throw error
            return { ...FAILED, errorCode: 500, message: (error as Error).message }
          }
        },
      },
      ConfigRemoveRequest: {
        answer: 'ConfigRemoveResponse',
        handle: async ({ operations, body }) => {
          await removeConfig(operations, body)
          return {}
        },
      },
      ConfigBatchListenRequest: {
        answer: 'ConfigChangeBatchListenResponse',
        handle: batchListen(options, known),
      },
    },
  }
}

function batchListen(
  { clock, log, waiters }: GrpcPartOptions,
  known: WeakMap<Connection, Listeners>,
): (request: GrpcRequest) => Later<MessageFields> {
  const noticesOf = oncePerRights(({ catalog }) => new Notices(catalog, clock))
  const open = (connection: Connection): Listeners => {
    const listeners = new Listeners(waiters, connection)
    known.set(connection, listeners)
    connection.onClose(() => listeners.close())
    return listeners
  }
  return (request) => {
    const { operations, body, connection } = request
    const sent = sentCopiesIn(body['configListenContexts'] ?? [])
    if (body['listen'] === false || sent.length === 0) {
      known.get(connection)?.remove(sent.map(({ name }) => name))
      return { changedConfigs: [] }
    }
    return andThen(stepwise(clock, copiesOf(operations, sent, log)), (copies) => {
      if (!connection.isOpen) return { changedConfigs: [] }
      const listeners = known.get(connection) ?? open(connection)
      listeners.add(request, copies, noticesOf(operations))
      return { changedConfigs: copies.filter(isStale).map(({ name }) => name) }
    })
  }
}

function sentCopiesIn(contexts: unknown): SentCopy[] {
  if (!Array.isArray(contexts)) throw invalidArgument('configListenContexts must be a list.')
  checkListeners(contexts.length)
  return contexts.map((context) => {
    const sent = objectIn('each of configListenContexts', context)
    return { name: configNameIn(sent), md5: anyTextIn('md5', sent['md5']) }
  })
}
