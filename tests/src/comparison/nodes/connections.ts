/**
 * Sends requests to a node by HTTP, gRPC and DNS, and returns the answers in one form.
 *
 * @module
 */

import { createSocket } from 'node:dgram'
import { once } from 'node:events'
import { Agent, request as httpRequest, type IncomingMessage } from 'node:http'
import { decode, encode, type RecordType } from 'dns-packet'
import { NacosClient } from '../../../../packages/server/src/testing/protocols/nacos-client.ts'
import type { Answer, Json, JsonObject } from '../judge/answer.ts'
import { parseBody } from '../judge/parse-body.ts'
import { DNS_HOST, type RunningNode } from './node.ts'

export interface Request {
  /** `GET /path?query`, `GRPC InstanceRequest` or `DNS SRV web.service.rollcall`. */
  readonly line: string
  /** Sent as JSON, unless it is a string. */
  readonly body?: unknown
  readonly headers?: Readonly<Record<string, string>> | undefined
}

/** Detects a node that hangs. A busy machine may take ten times as long as an idle one. */
const ANSWER_WITHIN_MS = 60_000

export class Connections implements AsyncDisposable {
  readonly #ports: RunningNode['ports']
  readonly #agent = new Agent({ keepAlive: true, maxSockets: 32 })
  #grpc: Promise<NacosClient> | undefined

  constructor(ports: RunningNode['ports']) {
    this.#ports = ports
  }

  async send(request: Request): Promise<Answer> {
    const [method = '', target = '', name = ''] = request.line.split(' ')
    try {
      if (method === 'GRPC') return await this.#callGrpc(target, request)
      if (method === 'DNS') return await this.#queryDns(target, name)
      return await this.#callHttp(method, target, request)
    } catch (error) {
      throw new Error(`${request.line.slice(0, 200)} got no answer.`, { cause: error })
    }
  }

  /** Returns the connection of the gRPC calls, which owns the instances that they register. */
  grpc(): Promise<NacosClient> {
    this.#grpc ??= NacosClient.connect({ port: this.#ports.grpc })
    return this.#grpc
  }

  async [Symbol.asyncDispose](): Promise<void> {
    this.#agent.destroy()
    const client = await this.#grpc
    client?.destroy()
  }

  async #callGrpc(type: string, { body = {}, headers }: Request): Promise<Answer> {
    const client = await this.grpc()
    const answer = await client.call(type, body as Record<string, unknown>, headers)
    const status = Number(answer.body['resultCode'])
    return { status, headers: { type: answer.type }, body: answer.body as Json }
  }

  async #queryDns(type: string, name: string): Promise<Answer> {
    const socket = createSocket('udp4')
    try {
      const query = encode({
        id: 1,
        type: 'query',
        questions: [{ name, type: type as RecordType }],
      })
      socket.send(query, this.#ports.dns, DNS_HOST)
      const signal = AbortSignal.timeout(ANSWER_WITHIN_MS)
      const [message] = (await once(socket, 'message', { signal })) as [Buffer]
      const body = JSON.parse(JSON.stringify(decode(message))) as JsonObject
      return { status: body['rcode'] as string, headers: {}, body }
    } finally {
      socket.close()
    }
  }

  async #callHttp(method: string, path: string, { body, headers }: Request): Promise<Answer> {
    const payload = typeof body === 'string' ? body : (JSON.stringify(body) ?? '')
    const request = httpRequest({
      host: '127.0.0.1',
      port: this.#ports.http,
      agent: this.#agent,
      method,
      path,
      timeout: ANSWER_WITHIN_MS,
      headers: {
        ...(body !== undefined && { 'content-type': 'application/json' }),
        ...((body !== undefined || method !== 'GET') && {
          'content-length': Buffer.byteLength(payload),
        }),
        ...headers,
      },
    })
    request.on('timeout', () => request.destroy(new Error('The node is silent.')))
    // A node that refuses a large body may close the connection after its answer.
    request.on('error', () => {}).end(payload)
    const [response] = (await once(request, 'response')) as [IncomingMessage]
    return readResponse(response)
  }
}

/** Reads a whole body, or the first event of a stream. */
async function readResponse(response: IncomingMessage): Promise<Answer> {
  const contentType = response.headers['content-type'] ?? ''
  let text = ''
  for await (const chunk of response.setEncoding('utf8')) {
    text += chunk as string
    const firstEvent = contentType.includes('event-stream') && /^[^]*?^data:[^]*?\n\n/m.exec(text)
    if (firstEvent) {
      text = firstEvent[0]
      break
    }
  }
  const headers = Object.entries(response.headers).map(([name, value]) => [name, String(value)])
  return {
    status: response.statusCode ?? 0,
    headers: Object.fromEntries(headers),
    body: parseBody(text, contentType),
  }
}
