/**
 * An HTTP server that gives scripted answers in place of a registry.
 *
 * @module
 */

import {
  createServer,
  type IncomingHttpHeaders,
  type Server as HttpServer,
  type ServerResponse,
} from 'node:http'
import type { AddressInfo } from 'node:net'
import type { Instance } from '@rollcall/protocol'
import { freePort } from './free-port.ts'

/** A received request. */
export interface Seen {
  readonly method: string
  /** The path with its query, still percent-encoded. */
  readonly target: string
  /** Also still percent-encoded. */
  readonly path: string
  readonly query: Readonly<Record<string, string>>
  readonly headers: IncomingHttpHeaders
  /** Parsed JSON, bytes for other types, or undefined without a body. */
  readonly body: unknown
}

export type Script = (seen: Seen, response: ServerResponse) => void

/** Listens on loopback. */
export class StandIn implements AsyncDisposable {
  readonly seen: Seen[] = []
  readonly port: number
  /** Answers each request; may be replaced at any time. */
  script: Script
  readonly #server: HttpServer

  private constructor(server: HttpServer, script: Script) {
    this.#server = server
    this.script = script
    this.port = (server.address() as AddressInfo).port
    server.on('request', (request, response) => {
      const chunks: Buffer[] = []
      request.on('data', (chunk: Buffer) => chunks.push(chunk))
      request.on('end', () => {
        const { method = '', url = '', headers } = request
        const query = Object.fromEntries(new URL(url, 'http://registry').searchParams)
        const body = bodyOf(Buffer.concat(chunks), headers)
        const seen = { method, target: url, path: url.split('?')[0] ?? '', query, headers, body }
        this.seen.push(seen)
        this.script(seen, response)
      })
    })
  }

  /** The port stays reserved, so a test can use it as a dead address, or open it again. Port 0 does not. */
  static async open(script: Script, at?: number): Promise<StandIn> {
    const port = at ?? (await freePort())
    const server = createServer()
    await new Promise<void>((resolve, reject) => {
      server.once('error', reject)
      server.listen(port, '127.0.0.1', resolve)
    })
    return new StandIn(server, script)
  }

  get url(): string {
    return `http://127.0.0.1:${this.port}`
  }

  /** Returns the requests with this method and path, in order. */
  asked(method: string, path: string): readonly Seen[] {
    return this.seen.filter((seen) => seen.method === method && seen.path === path)
  }

  /** Closes all connections, but accepts new ones. */
  cut(): void {
    this.#server.closeAllConnections()
  }

  async [Symbol.asyncDispose](): Promise<void> {
    const closed = new Promise((resolve) => {
      this.#server.close(resolve)
    })
    this.#server.closeAllConnections()
    await closed
  }
}

function bodyOf(bytes: Buffer, headers: IncomingHttpHeaders): unknown {
  if (/octet-stream|ndjson|urlencoded/.test(headers['content-type'] ?? '')) return bytes
  return bytes.length === 0 ? undefined : JSON.parse(bytes.toString())
}

export function instanceOf(given: Partial<Instance> = {}): Instance {
  return {
    service: 'orders',
    env: 'prod',
    zone: 'z1',
    id: 'a',
    hostname: 'h',
    addresses: ['http://h:80'],
    version: '',
    weight: 1,
    tags: [],
    metadata: {},
    status: 'up',
    ttlMs: 90_000,
    registeredAt: 1,
    upSince: 1,
    home: 'n1',
    contentVersion: 7,
    revision: 1,
    ...given,
  }
}
