/**
 * The command port of a machine with a client of Sentinel. It listens on loopback.
 *
 * @module
 */

import { createServer, type IncomingMessage, type Server, type ServerResponse } from 'node:http'
import type { AddressInfo } from 'node:net'
import { systemClock } from '../clock.ts'

type Rule = Readonly<Record<string, unknown>>

/** `hang` accepts requests and never answers; `flood` answers without an end. */
export type SentinelBehavior = 'answer' | 'hang' | 'garbage' | 'flood'

/** The calls of one resource in one second. */
export interface SentinelSecond {
  /** Epoch milliseconds. */
  readonly at: number
  readonly resource: string
  readonly passed: number
  readonly blocked?: number
  /** Calls that ended. Default: `passed`. */
  readonly ended?: number
  readonly failed?: number
  readonly responseMs?: number
}

const KINDS = ['flow', 'degrade', 'system', 'authority']
const OF_GATEWAYS = new Map([
  ['gateway/getRules', 'gateway'],
  ['gateway/updateRules', 'gateway'],
  ['gateway/getApiDefinitions', 'api'],
  ['gateway/updateApiDefinitions', 'api'],
])
const FLOOD = Buffer.alloc(65_536, 'x')

export class SentinelStandIn implements AsyncDisposable {
  readonly ip = '127.0.0.1'
  readonly port: number
  /** `IP:PORT`. */
  readonly id: string
  /** By kind. Clear it for a restart. */
  readonly rules = new Map<string, readonly Rule[]>()
  /** The name of each command that has arrived. */
  readonly commands: string[] = []
  seconds: readonly SentinelSecond[] = []
  resources: readonly string[] = []
  /** The caller of a resource in the tree, which precedes it in `resources`. Default: the entrance. */
  readonly parents = new Map<string, string>()
  behavior: SentinelBehavior = 'answer'
  hasParamModule = true
  hasGatewayAdapter = false
  /** Its clock, in epoch milliseconds. */
  now: () => number = () => systemClock.wallMs()
  /** May replace the answer to a command with `[status, body]`. */
  script: (name: string, params: URLSearchParams) => [number, string] | undefined = () => undefined
  onRules: (kind: string, rules: readonly Rule[]) => void = () => {}
  readonly #server: Server

  private constructor(server: Server) {
    this.#server = server
    this.port = (server.address() as AddressInfo).port
    this.id = `${this.ip}:${this.port}`
    server.on('request', (request, response) => {
      let form = ''
      request.on('data', (chunk: Buffer) => (form += chunk.toString()))
      request.on('end', () => this.#serve(request, form, response))
    })
  }

  static async open(port = 0): Promise<SentinelStandIn> {
    const server = createServer()
    await new Promise<void>((resolve, reject) => {
      server.once('error', reject).listen(port, '127.0.0.1', resolve)
    })
    return new SentinelStandIn(server)
  }

  /** The path and query of its heartbeat. */
  heartbeat(app: string): string {
    const fields = { app, ip: this.ip, port: String(this.port), hostname: `host-${this.port}` }
    return `/registry/machine?${new URLSearchParams({ ...fields, v: '1.8.8' }).toString()}`
  }

  async [Symbol.asyncDispose](): Promise<void> {
    const closed = new Promise((resolve) => this.#server.close(resolve))
    this.#server.closeAllConnections()
    await closed
  }

  #serve({ url = '' }: IncomingMessage, form: string, response: ServerResponse): void {
    const { pathname, search } = new URL(url, 'http://machine')
    const name = pathname.slice(1)
    const params = new URLSearchParams(form || search)
    this.commands.push(name)
    if (this.behavior === 'garbage') response.socket?.end('\u0000<b>no HTTP</b>\r\n\r\n')
    if (this.behavior === 'flood') response.on('drain', () => response.write(FLOOD)).write(FLOOD)
    if (this.behavior !== 'answer') return
    const [status, body] = this.script(name, params) ?? this.#answer(name, params)
    response.statusCode = status
    response.setHeader('connection', 'close').end(body)
  }

  #answer(name: string, params: URLSearchParams): [number, string] {
    const isParam = this.hasParamModule && /^[gs]etParamFlowRules$/.test(name)
    const ofGateway = this.hasGatewayAdapter ? OF_GATEWAYS.get(name) : undefined
    const ownKind = isParam ? 'param' : ofGateway
    if (ownKind !== undefined || /^[gs]etRules$/.test(name)) {
      const kind = ownKind ?? params.get('type') ?? ''
      if (ownKind === undefined && !KINDS.includes(kind)) return [400, 'invalid type']
      if (/\bget/.test(name)) return [200, JSON.stringify(this.rules.get(kind) ?? [])]
      // Sentinel decodes the rules a second time.
      const data = new URLSearchParams(`data=${params.get('data')?.replaceAll('&', '%26')}`)
      const rules = JSON.parse(data.get('data') ?? '') as Rule[]
      this.rules.set(kind, rules)
      this.onRules(kind, rules)
      return [200, 'success']
    }
    if (name === 'metric') return [200, this.#metric(params)]
    if (name !== 'clusterNode' && name !== 'jsonTree') return [400, `Unknown command \`${name}\``]
    return [200, JSON.stringify(name === 'jsonTree' ? this.#tree() : this.#counters())]
  }

  /** Has the totals of the last minute and the threads, but no QPS counters. */
  #counters(): { readonly resource: string }[] {
    const timestamp = this.now()
    const idle = {
      timestamp,
      threadNum: 0,
      oneMinutePass: 0,
      oneMinuteBlock: 0,
      oneMinuteException: 0,
    }
    const rows = new Map(this.resources.map((resource) => [resource, { resource, ...idle }]))
    for (const { at, resource, passed, blocked = 0, failed = 0, responseMs = 0 } of this.seconds) {
      const row = rows.get(resource)
      if (!row || at > timestamp || at <= timestamp - 60_000) continue
      row.threadNum = Math.round((passed * responseMs) / 1_000)
      row.oneMinutePass += passed
      row.oneMinuteBlock += blocked
      row.oneMinuteException += failed
    }
    return [...rows.values()]
  }

  #tree(): object[] {
    return [
      { id: 'root', resource: 'machine-root' },
      { id: 'entrance', parentId: 'root', resource: 'sentinel_web_context' },
      ...this.#counters().map((row) => ({
        ...row,
        id: row.resource,
        parentId: this.parents.get(row.resource) ?? 'entrance',
      })),
    ]
  }

  #metric(params: URLSearchParams): string {
    const from = Number(params.get('startTime'))
    const to = Number(params.get('endTime') ?? Infinity)
    const found = this.seconds.filter(({ at }) => at >= from && at <= to)
    // Sentinel completes the second in which it reaches `maxLines`.
    const maxLines = Number(params.get('maxLines') ?? 6_000)
    const last = found[Math.min(maxLines, 12_000) - 1]?.at ?? Infinity
    const lines = found
      .filter(({ at }) => params.has('endTime') || at <= last)
      .map(({ at, resource, passed, blocked = 0, ended = passed, failed = 0, responseMs = 0 }) =>
        [at, resource, passed, blocked, ended, failed, responseMs, 0, 0, '0\n'].join('|'),
      )
    return lines.join('')
  }
}
