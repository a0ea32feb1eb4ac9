/**
 * Sends the request of an HTTP check. It needs only the head of one answer, for which the client of
 * Node.js would cost as much as the connection.
 *
 * @module
 */

import type { Socket } from 'node:net'
import type { Attempt } from './attempt.ts'
import { authorityOf, discard } from './connection.ts'
import { HeadReader, type HttpAnswer } from './http-head.ts'
import type { NetworkSubject } from './plan.ts'

export const USER_AGENT = 'rollcall-check'

/** With these, a body could be read as a second request. */
const FRAMING = /^(?:connection|content-length|transfer-encoding)$/i

/** Resolves with the head of the answer. The body is not looked at. */
export function send(
  socket: Socket,
  subject: NetworkSubject,
  attempt: Attempt,
): Promise<HttpAnswer> {
  return attempt.wait((resolve, reject) => {
    const head = new HeadReader()
    const onEnd = (): void => reject(Object.assign(new Error('no answer'), { code: 'ECONNRESET' }))
    const onData = (bytes: Buffer): void => {
      const answer = head.read(bytes.toString('latin1'))
      if (answer === undefined) return
      socket.off('data', onData).off('end', onEnd)
      discard(socket.end(), socket)
      if (typeof answer === 'string') reject(new Error(answer))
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
