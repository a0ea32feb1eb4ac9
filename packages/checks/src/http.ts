/**
 * Sends the request of an HTTP check directly on the socket. A check needs only the head of one
 * response, and the Node.js HTTP client would cost as much as the connection itself.
 *
 * @module
 */

import type { Socket } from 'node:net'
import type { Attempt } from './attempt.ts'
import { authorityOf, discard } from './connection.ts'
import type { NetworkSubject } from './plan.ts'

export const USER_AGENT = 'rollcall-check'

/**
 * Headers that a check may not set, because they could make a server read the body as a second
 * request.
 */
const FRAMING = /^(?:connection|content-length|transfer-encoding)$/i

/** Sends the request, and resolves with the head of the response. The body is ignored. */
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

const HEAD_MAX_CHARACTERS = 1_024 * 1_024
/** Longer lines are truncated. `Location` is the only header that is needed in full. */
const LINE_MAX_CHARACTERS = 16_384
const PROTOCOL = 'HTTP/'
const STATUS_LINE = /^HTTP\/1\.\d ([1-9]\d\d)(?![^ \r])/
const LOCATION = /^location:/i

interface HttpAnswer {
  readonly status: number
  readonly location: string | undefined
}

type Outcome = HttpAnswer | 'not HTTP' | 'more than 1 MiB of headers' | undefined

/** Reads the head of an HTTP answer. It keeps one line at a time, so large headers cost no memory. */
class HeadReader {
  #characters = 0
  #line = ''
  /** Undefined before the status line. */
  #answer: HttpAnswer | undefined

  /**
   * Reads the next chunk. Skips 1xx interim responses, and returns undefined while the head is
   * incomplete.
   */
  read(text: string): Outcome {
    for (let from = 0; from < text.length;) {
      const end = text.indexOf('\n', from)
      const to = end === -1 ? text.length : end
      this.#line += text.slice(from, Math.min(to, from + LINE_MAX_CHARACTERS - this.#line.length))
      if (!this.#answer && !PROTOCOL.startsWith(this.#line.slice(0, PROTOCOL.length))) {
        return 'not HTTP'
      }
      const outcome = end === -1 ? undefined : this.#endLine()
      if (outcome !== undefined) return outcome
      from = to + 1
    }
    this.#characters += text.length
    return this.#characters > HEAD_MAX_CHARACTERS ? 'more than 1 MiB of headers' : undefined
  }

  #endLine(): Outcome {
    const line = this.#line
    const answer = this.#answer
    this.#line = ''
    if (!answer) {
      const status = STATUS_LINE.exec(line)?.[1]
      if (status === undefined) return 'not HTTP'
      this.#answer = { status: Number(status), location: undefined }
    } else if (line === '' || line === '\r') {
      if (answer.status >= 200 || answer.status === 101) return answer
      this.#answer = undefined
    } else if (LOCATION.test(line) && line.length < LINE_MAX_CHARACTERS) {
      this.#answer = { ...answer, location: answer.location ?? line.replace(LOCATION, '').trim() }
    }
    return undefined
  }
}
