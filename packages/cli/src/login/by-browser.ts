/**
 * Signs in with a browser on this machine, which the issuer sends back to a port on loopback.
 *
 * @module
 */

import { spawn } from 'node:child_process'
import { once } from 'node:events'
import { createServer, type Server } from 'node:http'
import type { AddressInfo } from 'node:net'
import process from 'node:process'
import type { Login, Provider } from '@rollcall/client/sign-in'
import { invalidArgument } from '@rollcall/protocol'
import { reasonOf } from '@rollcall/runtime'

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
    const { url, attempt } = await provider.begin({ redirectUri, isOffline: true })
    const returned = returnOf(server, { redirectUri, state: attempt.state }, signal)
    show(url)
    return await provider.finish(await returned, attempt)
  } finally {
    server.close().closeAllConnections()
  }
}

/** A failure is no error, since the user can open the printed address. */
export function openBrowser(url: string): void {
  const [program = '', ...args] = OPENERS[process.platform] ?? ['xdg-open']
  spawn(program, [...args, url], { stdio: 'ignore', detached: true })
    .on('error', () => {})
    .unref()
}

/** Waits for the request with the state of this attempt. Others, such as that for an icon, get 404. */
function returnOf(
  server: Server,
  { redirectUri, state }: { readonly redirectUri: string; readonly state: string },
  signal: AbortSignal,
): Promise<URL> {
  return new Promise((resolve, reject) => {
    if (signal.aborted) reject(reasonOf(signal))
    signal.addEventListener('abort', () => reject(reasonOf(signal)), { once: true })
    server.on('request', ({ url = '' }, response) => {
      const returned = new URL(redirectUri)
      returned.search = /\?.*/.exec(url)?.[0] ?? ''
      if (returned.searchParams.get('state') !== state) {
        response.writeHead(404).end()
        return
      }
      response.writeHead(200, { 'content-type': 'text/plain', 'cache-control': 'no-store' })
      response.end('You can close this tab. Your terminal shows the result.\n')
      response.on('close', () => resolve(returned))
    })
  })
}
