/**
 * Answers and pushes in their wire format, which any number of connections can share.
 *
 * @module
 */

import { encodePayload } from './payload.ts'

export type MessageFields = Readonly<Record<string, unknown>>
/** An object, or the JSON between its braces, whole or in pieces. */
type Content = MessageFields | string | readonly (string | Buffer)[]

/**
 * The fields of a successful answer. The Python client reads `errorCode` and needs a string in
 * `message`; the other clients read the other fields.
 */
const SUCCESS = { resultCode: 200, errorCode: 0, success: true, message: '' }
const SUCCESS_START = JSON.stringify(SUCCESS).slice(0, -1)
/**
 * Default fields for each answer type. Nacos sends them even in a failed answer, and the Rust and
 * Python clients need them.
 */
const DEFAULTS_OF: Readonly<Record<string, MessageFields>> = {
  ConfigQueryResponse: { lastModified: 0, beta: false },
  ConfigChangeBatchListenResponse: { changedConfigs: [] },
  ServiceListResponse: { count: 0, serviceNames: [] },
}

export class Message {
  readonly bytes: Buffer

  constructor(bytes: Buffer) {
    this.bytes = bytes
  }

  get heldBytes(): number {
    return this.bytes.length
  }
}

export class Push extends Message {
  /** The request id, which the client repeats in its acknowledgement. */
  readonly id: string

  constructor(bytes: Buffer, id: string) {
    super(bytes)
    this.id = id
  }
}

/**
 * Encodes an answer. It reports success, unless `content` is an object whose fields override that.
 */
export function encodeAnswer(type: string, content: Content): Message {
  const json = isFields(content)
    ? [JSON.stringify(Object.assign({}, SUCCESS, DEFAULTS_OF[type], content))]
    : objectOf(SUCCESS_START, content)
  return new Message(encodePayload(type, json))
}

let pushCount = 0

/**
 * Encodes a push with a new id, which all its receivers share. Every push has a `module`; if
 * `content` is an object, the default is `internal`.
 */
export function encodePush(type: string, content: Content): Push {
  const id = String((pushCount += 1))
  const inside = isFields(content)
    ? JSON.stringify({ module: 'internal', ...content }).slice(1, -1)
    : content
  return new Push(encodePayload(type, objectOf(`{"headers":{},"requestId":"${id}"`, inside)), id)
}

function objectOf(start: string, inside: Exclude<Content, MessageFields>): (string | Buffer)[] {
  if (inside.length === 0) return [`${start}}`]
  return typeof inside === 'string' ? [`${start},${inside}}`] : [`${start},`, ...inside, '}']
}

function isFields(content: Content): content is MessageFields {
  return typeof content === 'object' && !Array.isArray(content)
}
