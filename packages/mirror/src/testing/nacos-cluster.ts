/**
 * A model of two Nacos 3 servers, without sockets. Server `a` owns the even ports and `b` the odd
 * ones. Only the owner replicates a write, and only v1 writes are forwarded to it.
 *
 * @module
 */

import type { HttpRequest, Sender } from '@rollcall/client/http'
import type { Clock } from '@rollcall/runtime'
import { Endpoint } from '../endpoint.ts'

type Reply = readonly [status: number, body: unknown]

interface ModelServer {
  /** The instances of `SHOP@@orders`, by their ports. */
  readonly hosts: Map<number, object>
  readonly asked: string[]
  /** Returns a status to refuse the request, or `hang` to leave it without an answer. */
  interfere: (request: HttpRequest) => number | 'hang' | undefined
}

export class NacosCluster {
  readonly a: ModelServer = { hosts: new Map(), asked: [], interfere: () => undefined }
  readonly b: ModelServer = { hosts: new Map(), asked: [], interfere: () => undefined }
  /** The answer to all v1 requests, if that API is off. */
  v1Status: number | undefined
  isSplit = false

  endpointOf(urls: readonly string[], clock: Clock): Endpoint {
    const send = async (request: HttpRequest): Promise<object> => {
      const [status, body] = await this.#answer(request)
      const bytes = (): Promise<Buffer> => Promise.resolve(Buffer.from(JSON.stringify(body)))
      return { status, header: () => {}, bytes }
    }
    return new Endpoint({
      servers: urls.map((url) => ({ url, headers: {} })),
      secrets: [],
      tlsAdvice: '',
      sender: { send } as unknown as Sender,
      timeoutMs: 10_000,
      clock,
      signal: new AbortController().signal,
    })
  }

  async #answer(request: HttpRequest): Promise<Reply> {
    const { method, origin, path, signal } = request
    const server = origin === 'http://a' ? this.a : this.b
    server.asked.push(`${method} ${path.split('?')[0]}`)
    const status = server.interfere(request) ?? (path.startsWith('/v1') ? this.v1Status : undefined)
    if (status === 'hang') {
      await new Promise((resolve) => {
        signal?.addEventListener('abort', resolve)
      })
      throw new Error('no answer in time')
    }
    if (status !== undefined) return [status, {}]
    if (method !== 'GET') return this.#write(server, request)
    const hosts = [...server.hosts.values()]
    const service = { groupName: 'SHOP', serviceName: 'orders', clusterMap: { east: { hosts } } }
    return [
      200,
      path.startsWith('/v1') ? { doms: ['orders'], hosts } : { data: { pageItems: [service] } },
    ]
  }

  #write(asked: ModelServer, { method, path, body }: HttpRequest): Reply {
    const form = new URLSearchParams(typeof body === 'string' ? body : path.split('?')[1])
    const port = Number(form.get('port'))
    const owner = this.isSplit ? undefined : [this.a, this.b][port % 2]
    const server = owner && path.startsWith('/v1') ? owner : asked
    if (method === 'PUT' || form.has('heartBeat')) {
      return [200, { code: server.hosts.has(port) ? 0 : 21_003 }]
    }
    const metadata: unknown = JSON.parse(form.get('metadata') ?? '{}')
    for (const { hosts } of server === owner ? [this.a, this.b] : [server]) {
      if (method === 'DELETE') hosts.delete(port)
      else hosts.set(port, { ip: form.get('ip'), port, metadata })
    }
    return [200, 'ok']
  }
}
