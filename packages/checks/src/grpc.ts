/**
 * Calls `grpc.health.v1.Health/Check`. Its messages have one field each, so no library is needed.
 *
 * @module
 */

import type { IncomingHttpHeaders } from 'node:http2'
import type { Socket } from 'node:net'
import type { Attempt } from './attempt.ts'
import { authorityOf } from './connection.ts'
import { USER_AGENT } from './http.ts'
import type { NetworkSubject } from './plan.ts'

const FRAME_HEAD_BYTES = 5
const ANSWER_MAX_BYTES = 1_024
/** The Protobuf tags of field 1: a string in the request, and a number in the response. */
const SERVICE_FIELD = 0x0a
const STATUS_FIELD = 0x08
const SERVING_STATUSES = ['UNKNOWN', 'SERVING', 'NOT_SERVING', 'SERVICE_UNKNOWN']
const CALL_STATUSES: ReadonlyMap<string, string> = new Map([
  ['5', 'does not know this service'],
  ['12', 'has no gRPC health service'],
])

/**
 * Calls the health service. Returns undefined for `SERVING`, and otherwise a phrase that describes
 * the fault and follows the target's name in a reason.
 */
export async function askHealth(
  socket: Socket,
  subject: NetworkSubject,
  attempt: Attempt,
): Promise<string | undefined> {
  // Imported lazily, because most processes never need HTTP/2.
  const { connect } = await import('node:http2')
  return await attempt.wait((resolve, reject) => {
    const origin = `${subject.isTls ? 'https' : 'http'}://${subject.name ?? authorityOf(subject)}`
    const session = connect(origin, { createConnection: () => socket }).on('error', reject)
    attempt.own(session, () => session.destroy())
    const call = session.request({
      ':method': 'POST',
      ':path': '/grpc.health.v1.Health/Check',
      'content-type': 'application/grpc',
      'user-agent': USER_AGENT,
      te: 'trailers',
    })
    const headers: IncomingHttpHeaders = {}
    let body = Buffer.alloc(0)
    const note = (more: IncomingHttpHeaders) => Object.assign(headers, more)
    call.on('error', reject).on('response', note).on('trailers', note)
    call.on('data', (chunk: Buffer) => {
      body = Buffer.concat([body, chunk])
      if (body.length > ANSWER_MAX_BYTES) call.destroy()
    })
    call.on('close', () => {
      resolve(faultOf(headers, body))
      session.close()
    })
    call.end(requestFor(subject.path))
  })
}

function requestFor(service: string): Buffer {
  const name = Buffer.from(service)
  // A varint of two bytes is enough for the length of the longest target.
  const length = name.length < 0x80 ? [name.length] : [name.length | 0x80, name.length >> 7]
  const message = Buffer.concat([Buffer.from([SERVICE_FIELD, ...length]), name])
  const head = Buffer.alloc(FRAME_HEAD_BYTES)
  head.writeUInt32BE(message.length, 1)
  return Buffer.concat([head, message])
}

function faultOf(headers: IncomingHttpHeaders, body: Buffer): string | undefined {
  const code = String(headers['grpc-status'])
  if (!/^\d{1,2}$/.test(code)) return 'does not answer in gRPC'
  if (code !== '0') return CALL_STATUSES.get(code) ?? `answers the gRPC status ${code}`
  const [field, value = 0] = body.subarray(FRAME_HEAD_BYTES)
  const status = SERVING_STATUSES[field === STATUS_FIELD ? value : 0] ?? 'UNKNOWN'
  return status === 'SERVING' ? undefined : `answers ${status}`
}
