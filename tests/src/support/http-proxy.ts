/**
 * An HTTP proxy in front of a node, for the current test.
 *
 * @module
 */

import { once } from 'node:events'
import { createServer, request, type IncomingMessage } from 'node:http'
import type { AddressInfo } from 'node:net'
import { pipeline } from 'node:stream/promises'
import { onTestFinished } from 'vitest'

export interface HttpProxyOptions {
  /** Returns the URL to which a request goes. The request waits for a promise. */
  readonly route: (incoming: IncomingMessage) => string | Promise<string>
  readonly onAnswer?: (incoming: IncomingMessage) => void
}

/** Returns the URL of the proxy. */
export async function startHttpProxy({ route, onAnswer }: HttpProxyOptions): Promise<string> {
  const proxy = createServer((incoming, outgoing) => {
    const forward = (url: string): void => {
      const { method, headers } = incoming
      const forwarded = request(url, { method, headers }, (answer) => {
        onAnswer?.(incoming)
        outgoing.writeHead(answer.statusCode ?? 502, answer.headers)
        pipeline(answer, outgoing).catch(() => answer.destroy())
      })
      incoming.pipe(forwarded).on('error', () => outgoing.destroy())
    }
    void Promise.resolve(route(incoming)).then(forward)
  }).listen(0, '127.0.0.1')
  await once(proxy, 'listening')
  onTestFinished(() => proxy.close().closeAllConnections())
  return `http://127.0.0.1:${(proxy.address() as AddressInfo).port}`
}
