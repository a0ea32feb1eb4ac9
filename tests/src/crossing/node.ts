/**
 * A node in this process with all its fronts, and callers on any address.
 *
 * @module
 */

import { start } from '@rollcall/runtime'
import { accessText, as, memoryAudit } from '@rollcall/server/testing'
import { setUpDns } from '../../../packages/server/src/fronts/dns/testing/set-up.ts'
import type { NacosClient } from '../../../packages/server/src/testing/protocols/nacos-client.ts'
import { setUpNacosGrpc } from '../../../packages/server/src/testing/protocols/nacos-harness.ts'

export interface Reply {
  readonly status: number
  readonly headers: Readonly<Record<string, unknown>>
  readonly text: string
  /** Of a call of gRPC. */
  readonly connection?: NacosClient
}

export type Client = (
  line: string,
  call?: { readonly body?: unknown; readonly headers?: Readonly<Record<string, string>> },
) => Promise<Reply>

export type CrossingNode = Awaited<ReturnType<typeof startNode>>

/** The token of a principal is its name. `anonymous` has the rights of DNS. */
export async function startNode(...file: Parameters<typeof accessText>) {
  const audit = memoryAudit()
  const dns = await setUpDns({
    fronts: 'all',
    token: 'root',
    access: accessText(...file),
    auditLog: audit,
  })
  const { app } = dns
  app.cluster.hidesOthers = true
  const running = [app.plane, app.persistent, app.sentinel].map((part) => start(part))
  const grpc = await setUpNacosGrpc(app)
  /** Each call has its own connection, which comes from loopback and stays open. */
  const callGrpc = async (token: string, type: string, fields: unknown): Promise<Reply> => {
    const connection = await grpc.connect({ token })
    const { body } = await connection.call(type, fields as Record<string, unknown>)
    const status = Number(body['errorCode']) || 200
    return { status, headers: {}, text: JSON.stringify(body), connection }
  }
  const client =
    (principal: string, remoteAddress = '10.9.0.1'): Client =>
    async (line, { body, headers } = {}) => {
      if (line.startsWith('GRPC ')) return callGrpc(principal, line.slice('GRPC '.length), body)
      const [method, url] = line.split(' ') as ['GET', string]
      const type = body !== undefined && { 'content-type': 'application/json' }
      const answer = await app.app.inject({
        method,
        url,
        remoteAddress,
        headers: { accept: 'application/json', ...type, ...as(principal).headers, ...headers },
        ...(body !== undefined && {
          payload: typeof body === 'string' ? body : JSON.stringify(body),
        }),
      })
      return { status: answer.statusCode, headers: answer.headers, text: answer.payload }
    }
  const { port } = await app.listen()
  return {
    port,
    app,
    dns,
    audit: audit.lines,
    client,
    async pass(ms: number): Promise<void> {
      for (let left = ms; left > 0; left -= 500) {
        await app.clock.advance(Math.min(left, 500))
        await app.catalog.clock.advance(0)
      }
    },
    async [Symbol.asyncDispose](): Promise<void> {
      await grpc[Symbol.asyncDispose]()
      for (const part of running) await part[Symbol.asyncDispose]()
      await dns[Symbol.asyncDispose]()
    },
  }
}
