/**
 * The HTTP routes for configuration, in all three versions of the API.
 *
 * @module
 */

import { invalidArgument } from '@rollcall/protocol'
import { andThen, type Later } from '@rollcall/runtime'
import type { FastifyInstance } from 'fastify'
import {
  declareFrequent,
  sendPlain,
  type PlainAnswer,
  type PlainRequest,
} from '../../../http/frequent-calls.ts'
import { acceptsGzip } from '../../shared/answers/gzip.ts'
import { JSON_HEADERS, jsonAnswer } from '../../shared/json-type.ts'
import { piecesOf } from '../../shared/answers/pieces.ts'
import { SharedBody, type AnswerHead, type Slot } from '../../shared/answers/shared-body.ts'
import type { FrontOptions } from '../../shared/front.ts'
import { NOT_CACHED, resultAnswer, TEXT_HEADERS, textAnswer } from '../answers.ts'
import { Parameters } from '../parameters.ts'
import { notOffered } from '../refusals.ts'
import {
  MISSING_TEXT,
  Publisher,
  readConfig,
  removeConfig,
  type ConfigFields,
  type Sent,
} from './configs.ts'
import { pollConfigs } from './long-poll.ts'

const V1 = '/v1/cs/configs'
const V2 = '/v2/cs/config'
const V3 = '/v3/client/cs/config'
const ADMIN = '/v3/admin/cs/config'

const FIELDS = ['dataId', 'content', 'type', 'tag', 'grayName', 'encryptedDataKey']
/** These parameters turn a request to the version 1 path into a request of the Nacos console. */
const OF_CONSOLE = ['search', 'show', 'export', 'exportV2', 'import', 'clone', 'delType']

const NOT_FOUND = { code: 20_004, message: 'resource not found', data: MISSING_TEXT }

type AnswerOf = (fields: ConfigFields, key: string) => PlainAnswer

/** For each path, the answers for a configuration and for a missing one. */
const READS: readonly (readonly [string, AnswerOf, PlainAnswer])[] = [
  [V1, rawAnswer, { ...textAnswer(MISSING_TEXT), status: 404 }],
  [V2, wrappedAnswer, { ...jsonAnswer(NOT_FOUND), status: 404 }],
  [
    V3,
    (fields) => resultAnswer({ resultCode: 200, errorCode: 0, success: true, ...fields }),
    jsonAnswer(NOT_FOUND),
  ],
  [ADMIN, detailAnswer, { ...jsonAnswer(NOT_FOUND), status: 404 }],
]

export function addConfigRoutes(api: FastifyInstance, options: FrontOptions): void {
  for (const [url, answerOf, missing] of READS) {
    const encode = (fields: ConfigFields, slot: Slot, key: string): SharedBody => {
      const { body = '', ...head } = answerOf(fields, key)
      return new SharedBody(slot, head, piecesOf(body))
    }
    const form = { answers: options.answers, id: url, encode }
    const handle = (request: PlainRequest): Later<PlainAnswer> =>
      andThen(
        readConfig(request.operations, sentIn(request), form),
        (found) => found?.answer(acceptsGzip(request)) ?? missing,
      )
    declareFrequent(api, { method: 'GET', url, handle })
  }
  const publisher = new Publisher(options.log)
  const withForm = { bodyLimit: options.limits.catalogBodyMaxBytes }
  for (const url of [V1, V2, ADMIN]) {
    const done = url === V1 ? jsonAnswer(true) : resultAnswer(true)
    api.post(url, withForm, async (request, reply) => {
      await publisher.publish(request.operations, sentIn(request))
      return sendPlain(reply, done)
    })
    api.delete(url, async (request, reply) => {
      await removeConfig(request.operations, sentIn(request))
      return sendPlain(reply, done)
    })
  }
  api.post(`${V1}/listener`, withForm, async (_request, reply) =>
    sendPlain(reply.headers(NOT_CACHED), textAnswer(await pollConfigs(reply, options))),
  )
}

/** Returns the parameters of a request in any API version, under their gRPC names. */
function sentIn(request: PlainRequest): Sent {
  const { url, body, headers } = request
  const parameters = new Parameters(request)
  if (OF_CONSOLE.some((name) => parameters.get(name) !== undefined)) throw notOffered('console')
  if (parameters.flag('beta') === true) throw notOffered('gray')
  const fields = Object.fromEntries(FIELDS.map((name) => [name, parameters.text(name)]))
  // Decoding puts this character in place of invalid bytes.
  const isReplaced = fields['content']?.includes('\uFFFD') === true
  if (isReplaced && ![url, body].some((text) => /%EF%BF%BD/i.test(String(text)))) {
    const message = 'The content is not valid UTF-8; set the encoding of the client to UTF-8.'
    throw invalidArgument(message, { field: 'content' })
  }
  return {
    ...fields,
    tenant: parameters.text('tenant') || parameters.text('namespaceId'),
    group: parameters.text('group') || parameters.text('groupName'),
    betaIps: headers['betaips'] ?? parameters.get('betaIps'),
    casMd5: headers['casmd5'] ?? parameters.get('casMd5'),
  }
}

function rawAnswer(fields: ConfigFields): PlainAnswer & AnswerHead {
  // A browser must not run a configuration as a page, so HTML and XML are sent as text.
  const type = fields.contentType === 'json' ? JSON_HEADERS : TEXT_HEADERS
  const headers = { ...type, ...headersOf(fields), 'x-content-type-options': 'nosniff' }
  return { status: 200, headers, body: Buffer.from(fields.content), gzipMinBytes: Infinity }
}

function wrappedAnswer(fields: ConfigFields): PlainAnswer {
  const answer = resultAnswer(fields.content)
  return { ...answer, headers: { ...answer.headers, ...headersOf(fields) } }
}

/** Omits the fields that Rollcall does not store, such as `id`, `desc` and `createTime`. */
function detailAnswer(fields: ConfigFields, key: string): PlainAnswer {
  const { content, md5, contentType: type, lastModified: modifyTime, encryptedDataKey } = fields
  const [, namespaceId, groupName, ...rest] = key.split('/')
  const name = { namespaceId, groupName, dataId: rest.join('/') }
  return resultAnswer({ ...name, content, md5, type, modifyTime, encryptedDataKey })
}

function headersOf({ md5, contentType, lastModified }: ConfigFields): PlainAnswer['headers'] {
  return {
    ...NOT_CACHED,
    'content-md5': md5,
    'config-type': contentType,
    'last-modified': new Date(lastModified).toUTCString(),
  }
}
