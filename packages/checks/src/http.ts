/**
 * Sends the request of an HTTP check. It needs only the head of one answer, for which the client of
 * Node.js would cost as much as the connection.
 *
 * @module
 */

import type { Socket } from 'node:net'
import type { Attempt } from './attempt.ts'
import { authorityOf, discard } from './connection.ts'
import type { NetworkSubject } from './plan.ts'

export const USER_AGENT = 'rollcall-check'

const HEAD_MAX_CHARACTERS = 16_384
const PROTOCOL = 'HTTP/'
const HEAD_END = /\r?\n\r?\n/
const STATUS_LINE = /^HTTP\/1\.\d (\d{3})(?![^ \r\n])/
const LOCATION = /\nlocation:([^\r\n]*)/i
/** With these, a body could be read as a second request. */
const FRAMING = /^(?:connection|content-length|transfer-encoding)$/i

export interface HttpAnswer {
  readonly status: number
  readonly location: string | undefined
}

/** Resolves with the head of the answer. The body is not looked at. */
export function send(
  socket: Socket,
  subject: NetworkSubject,
  attempt: Attempt,
): Promise<HttpAnswer> {
  return attempt.wait((resolve, reject) => {
    let text = ''
    const onEnd = (): void => reject(Object.assign(new Error('no answer'), { code: 'ECONNRESET' }))
    const onData = (bytes: Buffer): void => {
      text += bytes.toString('latin1', 0, HEAD_MAX_CHARACTERS + 1)
      const answer = answerIn(text)
      if (answer === undefined) return
      socket.off('data', onData).off('end', onEnd)
      discard(socket.end(), socket)
      if (answer === 'not HTTP') reject(new Error(answer))
      else resolve(answer)
    }
    socket.on('data', onData).on('end', onEnd).on('error', reject)
    socket.write(requestText(subject))
  })
}

function requestText(subject: NetworkSubject): string {
  const { method = 'GET', headers = [], body = '' } = subject.http ?? {}
  const host = subject.name ?? authorityOf(subject).replace(subject.isTls ? /:443$/ : /:80$/, '')
  const given = headers.filter(([name]) => !FRAMING.test(name))
  const { authorization: Authorization } = subject
  const usual = { Host: host, 'User-Agent': USER_AGENT, Accept: '*/*' }
  const defaults = Object.entries(Authorization ? { ...usual, Authorization } : usual).filter(
    ([name]) => !given.some(([other]) => other.toLowerCase() === name.toLowerCase()),
  )
  const lines = [...defaults, ...given].map(([name, value]) => `${name}: ${value}\r\n`).join('')
  const hasBody = body !== '' || ['POST', 'PUT', 'PATCH'].includes(method)
  const length = hasBody ? `Content-Length: ${Buffer.byteLength(body)}\r\n` : ''
  return `${method} ${subject.path} HTTP/1.1\r\n${lines}${length}Connection: close\r\n\r\n${body}`
}

/** Skips interim answers. Returns undefined while the head is incomplete. */
function answerIn(text: string): HttpAnswer | 'not HTTP' | undefined {
  let rest = text
  while (PROTOCOL.startsWith(rest.slice(0, PROTOCOL.length))) {
    const end = HEAD_END.exec(rest)
    if (!end) return text.length > HEAD_MAX_CHARACTERS ? 'not HTTP' : undefined
    const head = rest.slice(0, end.index)
    const status = Number(STATUS_LINE.exec(head)?.[1] ?? 0)
    if (status < 100) break
    if (status >= 200 || status === 101)
      return { status, location: LOCATION.exec(head)?.[1]?.trim() }
    rest = rest.slice(end.index + end[0].length)
  }
  return 'not HTTP'
}
