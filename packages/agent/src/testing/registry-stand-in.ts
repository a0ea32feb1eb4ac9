/**
 * The routes of a registry that the agent uses, for the tests of this package. The process tests use
 * the real registry.
 *
 * @module
 */

import { StandIn, type Seen } from '@rollcall/runtime/testing'
import type { HeartbeatsBody, Instance, RegisterBody } from '@rollcall/protocol'

export class RegistryStandIn implements AsyncDisposable {
  /** By `<service> <id>`. */
  readonly instances = new Map<string, Instance>()
  isReady = true
  /** The number of requests for its readiness. */
  readyAsked = 0
  readonly #http: StandIn

  private constructor(http: StandIn) {
    this.#http = http
    http.script = (seen, response) => {
      const [status, body] = this.#answer(seen)
      response.writeHead(status, { 'content-type': 'application/json' })
      response.end(body === undefined ? '' : JSON.stringify(body))
    }
  }

  static async open(): Promise<RegistryStandIn> {
    return new RegistryStandIn(await StandIn.open(() => {}, 0))
  }

  get port(): number {
    return this.#http.port
  }

  get url(): string {
    return `http://127.0.0.1:${this.port}`
  }

  async [Symbol.asyncDispose](): Promise<void> {
    await this.#http[Symbol.asyncDispose]()
  }

  #answer(request: Seen): [status: number, body?: unknown] {
    const { path: pathname, body = {} } = request
    if (pathname === '/readyz') {
      this.readyAsked += 1
      return [this.isReady ? 200 : 503, {}]
    }
    if (pathname === '/registry/v1/heartbeats') {
      const { instances } = body as HeartbeatsBody
      return [200, { renewed: instances.length, missing: [], superseded: [] }]
    }
    // Like a node without rules for agents.
    if (pathname === '/registry/v1/agent-rules') return [404, { code: 'route_not_found' }]
    // Like a node without registration in bulk.
    if (pathname === '/registry/v1/instances') return [405]
    const [, service = '', id = ''] =
      /^\/registry\/v1\/services\/([^/]+)\/instances\/([^/]+)$/
        .exec(pathname)
        ?.map((part) => decodeURIComponent(part)) ?? []
    const key = `${service} ${id}`
    if (request.method === 'GET' || pathname.endsWith('/heartbeat')) return notFound(pathname)
    if (request.method === 'DELETE') return [this.instances.delete(key) ? 204 : 404]
    const created = !this.instances.has(key)
    const instance = asInstance({ service, id, body: body as RegisterBody })
    this.instances.set(key, instance)
    return [created ? 201 : 200, instance]
  }
}

function notFound(path: string): [number, unknown] {
  return [404, { code: path.includes('/instances/') ? 'instance_not_found' : 'service_not_found' }]
}

function asInstance(sent: { service: string; id: string; body: RegisterBody }): Instance {
  const { service, id, body } = sent
  return {
    service,
    id,
    env: 'default',
    zone: 'default',
    hostname: body.hostname ?? '',
    addresses: body.addresses,
    version: '',
    weight: 1,
    tags: body.tags ?? [],
    metadata: body.metadata ?? {},
    status: 'up',
    ttlMs: body.ttlMs ?? 90_000,
    registeredAt: 1,
    upSince: 1,
    home: 'n1',
    contentVersion: 1,
    revision: 1,
  }
}
