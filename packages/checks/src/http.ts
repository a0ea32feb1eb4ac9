/**
 * Sends the request of an HTTP check.
 *
 * @module
 */

import { request } from 'node:http'
import type { Socket } from 'node:net'
import type { Attempt } from './attempt.ts'
import { authorityOf, discard } from './connection.ts'
import type { NetworkSubject } from './plan.ts'

export const USER_AGENT = 'rollcall-check'

export interface HttpAnswer {
  readonly status: number
  readonly location: string | undefined
}

/** Resolves with the head of the answer. The body is not looked at. */
export function get(
  socket: Socket,
  subject: NetworkSubject,
  attempt: Attempt,
): Promise<HttpAnswer> {
  const host = subject.name ?? authorityOf(subject).replace(subject.isTls ? /:443$/ : /:80$/, '')
  return attempt.wait((resolve, reject) => {
    const headers = { Host: host, 'User-Agent': USER_AGENT, Accept: '*/*', Connection: 'close' }
    request({ path: subject.path, headers, setHost: false, createConnection: () => socket })
      .on('error', reject)
      .on('response', (answer) => {
        discard(answer, socket)
        resolve({ status: answer.statusCode ?? 0, location: answer.headers.location })
      })
      .end()
  })
}
