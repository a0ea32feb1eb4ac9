/**
 * Signs in with a browser on this machine. After the sign-in, the issuer redirects the browser to a
 * loopback port of this process.
 *
 * @module
 */

import { spawn } from 'node:child_process'
import { on, once } from 'node:events'
import { createServer, type IncomingMessage, type ServerResponse } from 'node:http'
import type { AddressInfo } from 'node:net'
import process from 'node:process'
import { isLogin, type Attempt, type Login, type Provider } from '@rollcall/client/sign-in'
import { invalidArgument } from '@rollcall/protocol'

type Exchange = [IncomingMessage, ServerResponse]

const HOST = '127.0.0.1'
const OPENERS: Partial<Record<NodeJS.Platform, readonly string[]>> = {
  darwin: ['open'],
  win32: ['rundll32', 'url.dll,FileProtocolHandler'],
}

export interface BrowserOptions {
  /** 0: any free port. */
  readonly port: number
  readonly show: (url: string) => void
  readonly signal: AbortSignal
}

export async function byBrowser(provider: Provider, options: BrowserOptions): Promise<Login> {
  const { port, show, signal } = options
  const server = createServer().listen(port, HOST)
  try {
    await once(server, 'listening').catch((error: NodeJS.ErrnoException) => {
      throw invalidArgument(`Port ${port} cannot be used (${error.code}); choose another --port.`)
    })
    const redirectUri = `http://${HOST}:${(server.address() as AddressInfo).port}/callback`
    const requests = on(server, 'request', { signal }) as AsyncIterator<Exchange>
    let visit = await provider.begin({ redirectUri, isOffline: true })
    show(visit.url)
    for (;;) {
      const { returned, response } = await returnOf(requests, visit.attempt)
      try {
        const next = await provider.finish(returned, visit.attempt)
        if (isLogin(next)) return next
        visit = next
        response.writeHead(303, { location: visit.url }).end()
      } finally {
        if (!response.headersSent) await sendLastPage(response)
      }
    }
  } finally {
    server.close().closeAllConnections()
  }
}

/**
 * Tries to open a URL in the browser. A failure is ignored, since the user can open the printed
 * address.
 */
export function openBrowser(url: string): void {
  const [program = '', ...args] = OPENERS[process.platform] ?? ['xdg-open']
  spawn(program, [...args, url], { stdio: 'ignore', detached: true })
    .on('error', () => {})
    .unref()
}

/**
 * Waits for the redirect that has the `state` of this sign-in attempt. Other requests, such as for
 * the favicon, get 404.
 */
async function returnOf(
  requests: AsyncIterator<Exchange>,
  { redirectUri, state }: Attempt,
): Promise<{ readonly returned: URL; readonly response: ServerResponse }> {
  for (;;) {
    const [{ url = '' }, response] = (await requests.next()).value as Exchange
    const returned = new URL(redirectUri)
    returned.search = /\?.*/.exec(url)?.[0] ?? ''
    if (returned.searchParams.get('state') === state) return { returned, response }
    response.writeHead(404).end()
  }
}

/** Resolves when the page is sent, or the browser has left. */
async function sendLastPage(response: ServerResponse): Promise<void> {
  response.writeHead(200, { 'content-type': 'text/plain', 'cache-control': 'no-store' })
  response.end('You can close this tab. Your terminal shows the result.\n')
  if (!response.closed) await once(response, 'close')
}
