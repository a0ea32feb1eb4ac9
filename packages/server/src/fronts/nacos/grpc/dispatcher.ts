/**
 * Answers unary calls: finds the handler and the caller, and reports the outcome in the metrics,
 * the log and the audit log, as for an HTTP request.
 *
 * @module
 */

import { RegistryError } from '@rollcall/protocol'
import { andThen, type Later } from '@rollcall/runtime'
import type { ClientTls } from '../../../http/connections/client-connections.ts'
import { INTERNAL, STATUS_OF } from '../../../http/problem.ts'
import type { Readiness } from '../../../http/readiness.ts'
import { logRefusal } from '../../../http/callers/refusal-log.ts'
import type { ServiceOrder } from '../../../http/order/service-order.ts'
import type { Operations } from '../../../operations/index.ts'
import { attributionOf, isOverLimit, isRefusal, type Audit } from '../../../security/index.ts'
import { sentenceOf } from '../answers.ts'
import { notOffered } from '../refusals.ts'
import { objectIn } from '../values.ts'
import { Callers, type CallersOptions } from './callers.ts'
import type { GrpcCall, GrpcPart, GrpcPartOptions } from './calls.ts'
import { CODES, GrpcStatus } from './channel.ts'
import type { ClientConnection } from './connection.ts'
import { encodeAnswer, Message, type MessageFields } from './messages.ts'
import { decodePayload, type Payload } from './payload.ts'
import type { Pace } from './thread/pace.ts'

const NOT_SET_UP = 301
const UNKNOWN_TYPE = 302
/**
 * Maps HTTP statuses to Nacos error codes; all others become 400 or 500. A client takes 300 and 404
 * to mean that a configuration is missing, and drops its copy.
 */
const CODE_OF_STATUS: Readonly<Record<number, number>> = { 401: 403, 403: 403, 429: 503 }

/**
 * For each request type that Rollcall does not serve: the type of its answer, and the feature that
 * it belongs to.
 */
const NOT_OFFERED: Readonly<Record<string, readonly [answer: string, part: 'fuzzy' | 'locks']>> = {
  NamingFuzzyWatchRequest: ['NamingFuzzyWatchResponse', 'fuzzy'],
  ConfigFuzzyWatchRequest: ['ConfigFuzzyWatchResponse', 'fuzzy'],
  LockOperationRequest: ['LockOperationResponse', 'locks'],
}
const OF_AI = /Mcp|Agent|Prompt|Skill/
const TYPE = /^\w{1,64}$/

const NOT_SET_UP_ANSWER = switchNode(
  'This connection has no stream; send a ConnectionSetupRequest first.',
)

export interface DispatcherOptions extends GrpcPartOptions, Omit<CallersOptions, 'clock'> {
  readonly readiness: Readiness
  readonly order: ServiceOrder
  readonly tls?: ClientTls | undefined
  readonly audit?: Audit | undefined
}

interface Served {
  readonly call: GrpcCall
  readonly route: string
  readonly succeeded: (durationMs: number) => void
}

/** The state of a request while it is being answered. */
interface Exchange {
  readonly connection: ClientConnection
  readonly served: Served
  readonly headers: Payload['headers']
  readonly startMs: number
  operations: Operations | undefined
}

/**
 * Fails a client's server check or health check. It is a gRPC status, since most clients would stay
 * connected after a failed Nacos answer.
 */
const GO_ELSEWHERE = new GrpcStatus(
  CODES.unavailable,
  'This node is not ready, or has no stream on this connection; connect again.',
)
const SWITCH_NODE = switchNode('This node is not ready; use another node.')
const HEALTHY = encodeAnswer('HealthCheckResponse', {}).bytes
const PLAIN = new RegistryError(
  'invalid_argument',
  'This node accepts only TLS; turn it on in the Nacos client, or start the node with --tls-allow-plain.',
)

export class Dispatcher {
  readonly #options: DispatcherOptions
  readonly #pace: Pace
  readonly #callers: Callers
  readonly #served = new Map<string, Served>()
  /**
   * The connections whose token is being verified. Their later calls wait, so that calls stay in
   * order.
   */
  readonly #admitting = new WeakMap<ClientConnection, Promise<unknown>>()

  constructor(options: DispatcherOptions, parts: readonly GrpcPart[], pace: Pace) {
    this.#options = options
    this.#pace = pace
    this.#callers = new Callers(options)
    for (const [type, call] of parts.flatMap(({ calls }) => Object.entries(calls))) {
      const route = `grpc:${type}`
      const succeeded = options.metrics.http.observer({ method: 'POST', route, status: 200 })
      this.#served.set(type, { call, route, succeeded })
    }
  }

  answer(connection: ClientConnection, message: Buffer): Later<Buffer | GrpcStatus> {
    const { tls, readiness } = this.#options
    if (tls?.allowsPlain === false && !connection.peer.hasTls) {
      this.#logRefusal(connection, PLAIN)
      return new GrpcStatus(CODES.unavailable, PLAIN.message)
    }
    const payload = this.#decode(connection, message)
    if (Buffer.isBuffer(payload)) return payload
    const { type } = payload
    if (type === 'ServerCheckRequest') return readiness.isReady ? welcome(connection) : GO_ELSEWHERE
    if (!readiness.isReady) connection.reset()
    if (type === 'HealthCheckRequest')
      return connection.isSetUp && !connection.isReset ? HEALTHY : GO_ELSEWHERE
    if (!connection.isSetUp) return NOT_SET_UP_ANSWER
    if (this.#pace.hasRoom) return this.#serveInOrder(connection, payload)
    return new Promise((resolve) => {
      const serve = (): void => resolve(this.#serveInOrder(connection, payload))
      this.#pace.queueCall(serve, connection.openedMs)
    })
  }

  /** Serves a call for whose answer the transport has room, as soon as this thread has time. */
  #serveInOrder(connection: ClientConnection, payload: Payload): Later<Buffer> {
    const { order } = this.#options
    this.#pace.count(1)
    if (order.hasTime()) return this.#serve(connection, payload)
    return new Promise((resolve) => {
      order.queue(() => resolve(this.#serve(connection, payload)), 'ordinary', connection.openedMs)
    })
  }

  #serve(connection: ClientConnection, { type, headers, json }: Payload): Later<Buffer> {
    const { readiness, clock, metrics } = this.#options
    if (!readiness.isReady) return SWITCH_NODE
    const served = this.#served.get(type)
    if (!served) {
      metrics.http.observe({ method: 'POST', route: undefined, status: 404, durationMs: undefined })
      return refuseType(type)
    }
    const startMs = clock.monotonicMs()
    const exchange = { connection, served, headers, startMs, operations: undefined }
    try {
      const answer = this.#run(exchange, json)
      if (!(answer instanceof Promise)) return this.#succeed(exchange, answer)
      const fail = (error: unknown): Later<Buffer> => this.#fail(exchange, error)
      return answer.then((later) => this.#succeed(exchange, later)).catch(fail)
    } catch (error) {
      return this.#fail(exchange, error)
    }
  }

  /** Decodes a message. If it is not a valid payload, returns the encoded error answer instead. */
  #decode(connection: ClientConnection, message: Buffer): Payload | Buffer {
    try {
      return decodePayload(message)
    } catch (error) {
      if (!(error instanceof RegistryError)) throw error
      this.#logRefusal(connection, error)
      return encodeFailure('ErrorResponse', error)
    }
  }

  #run(exchange: Exchange, json: Buffer): Later<MessageFields | Message> {
    const { connection, headers } = exchange
    const admit = (): Later<Operations> => this.#callers.admit(connection, headers)
    const earlier = this.#admitting.get(connection)
    const admitted = earlier ? earlier.then(admit, admit) : admit()
    if (admitted instanceof Promise) this.#queueBehind(connection, admitted)
    return andThen(admitted, (operations) => {
      exchange.operations = operations
      const body = objectIn('body', json.toString())
      return exchange.served.call.handle({ body, headers, operations, connection })
    })
  }

  #queueBehind(connection: ClientConnection, admitted: Promise<unknown>): void {
    const release = (): void => {
      if (this.#admitting.get(connection) === admitted) this.#admitting.delete(connection)
    }
    this.#admitting.set(connection, admitted)
    admitted.then(release, release)
  }

  #succeed({ served, startMs }: Exchange, answer: MessageFields | Message): Buffer {
    const { bytes } = answer instanceof Message ? answer : encodeAnswer(served.call.answer, answer)
    served.succeeded(this.#options.clock.monotonicMs() - startMs)
    return bytes
  }

  #fail(exchange: Exchange, error: unknown): Later<Buffer> {
    const { connection, served, headers, operations, startMs } = exchange
    const { audit, metrics, clock, log } = this.#options
    const { route } = served
    const failure = error instanceof RegistryError ? error : INTERNAL
    if (failure === error) this.#logRefusal(connection, failure)
    else log.error({ err: error, route }, 'a request failed; this is a bug')
    if (audit && isRefusal(error)) {
      const caller = operations?.caller ?? this.#callers.senderOf(connection, headers, error)
      audit.refused(error, { ...attributionOf(caller), operation: `POST ${route}` })
    }
    const durationMs = clock.monotonicMs() - startMs
    metrics.http.observe({ method: 'POST', route, status: STATUS_OF[failure.code], durationMs })
    const answer = encodeFailure(served.call.answer, failure)
    if (!operations || !isOverLimit(error)) return answer
    return operations.ownLimits.delayRefusal().then(() => answer)
  }

  #logRefusal({ address, clientVersion }: ClientConnection, error: RegistryError): void {
    const socket = { remoteAddress: address }
    logRefusal(this.#options.log, { socket, headers: { 'user-agent': clientVersion } }, error)
  }
}

function welcome({ id }: ClientConnection): Buffer {
  const fields = { connectionId: id, supportAbilityNegotiation: true }
  return encodeAnswer('ServerCheckResponse', fields).bytes
}

/** Returns an answer that makes the client reconnect and repeat its call on the new connection. */
function switchNode(message: string): Buffer {
  return failure('ErrorResponse', { errorCode: NOT_SET_UP, message })
}

/**
 * Encodes a failure. A failed call should get its own answer type: only then does the Java client
 * log in again after 403 and show the message. After an `ErrorResponse`, clients repeat the call
 * and check their connection.
 */
function encodeFailure(answer: string, error: RegistryError): Buffer {
  const status = STATUS_OF[error.code]
  const errorCode = CODE_OF_STATUS[status] ?? (status < 500 ? 400 : 500)
  return failure(answer, { errorCode, message: sentenceOf(error) })
}

/** Returns the answer to a request type that no part handles. */
function refuseType(type: string): Buffer {
  const ofAi = OF_AI.test(type) ? 'ai' : undefined
  const known = Object.hasOwn(NOT_OFFERED, type) ? NOT_OFFERED[type] : undefined
  const [answer = 'ErrorResponse', part = ofAi] = known ?? []
  const name = TYPE.test(type) ? type : 'this type of request'
  const message = part ? notOffered(part).message : `Rollcall does not offer ${name}.`
  return failure(answer, { errorCode: UNKNOWN_TYPE, message })
}

function failure(type: string, fields: MessageFields): Buffer {
  return encodeAnswer(type, { resultCode: 500, success: false, ...fields }).bytes
}
