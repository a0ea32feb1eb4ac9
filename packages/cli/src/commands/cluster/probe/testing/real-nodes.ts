/**
 * Real nodes in this process, and an HTTP proxy in front of one of them.
 *
 * @module
 */

import { once } from 'node:events'
import { mkdtempSync, rmSync, writeFileSync } from 'node:fs'
import { createServer, type IncomingMessage, type ServerResponse } from 'node:http'
import type { AddressInfo } from 'node:net'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { buffer } from 'node:stream/consumers'
import { RollcallClient } from '@rollcall/client'
import { silentLog, systemClock, systemRandom } from '@rollcall/runtime'
import { until } from '@rollcall/runtime/testing'
import { loadConfig, RegistryNode } from '@rollcall/server'
import { onTestFinished } from 'vitest'

export interface RealNode {
  readonly url: string
  readonly address: string
  readonly client: RollcallClient
}

interface ProxiedRequest {
  readonly method: string
  readonly path: string
  readonly body: Buffer
}

export interface ProxiedAnswer {
  readonly status: number
  readonly headers?: Readonly<Record<string, string>>
  readonly body?: Buffer
}

/** Answers a request, usually with the result of `forward`. */
export type ProxyRule = (
  request: ProxiedRequest,
  forward: () => Promise<ProxiedAnswer>,
) => Promise<ProxiedAnswer>

/** `access` is the content of an access file. */
export async function startNode(
  id: string,
  { access, ...flags }: Readonly<Record<string, string>> = {},
): Promise<RealNode> {
  const folder = mkdtempSync(join(tmpdir(), 'rollcall-probe-'))
  const accessFile = join(folder, 'access.yaml')
  if (access !== undefined) writeFileSync(accessFile, access)
  const own = { id, data: join(folder, 'data'), http: '127.0.0.1:0', engine: 'memory' }
  const { config } = loadConfig({
    flags: { ...own, ...flags, ...(access !== undefined && { access: accessFile }) },
    env: {},
    readFile: () => '',
    hostname: id,
  })
  const stopping = new AbortController()
  const url = await new Promise<string>((onReady, reject) => {
    const options = { config, clock: systemClock, random: systemRandom, log: silentLog, onReady }
    const ended = new RegistryNode(options).run(stopping.signal).catch(reject)
    onTestFinished(async () => {
      stopping.abort()
      await ended
      rmSync(folder, { recursive: true, force: true })
    })
  })
  const client = new RollcallClient({ servers: [url], observer: true })
  onTestFinished(() => client.close())
  return { url, address: new URL(url).host, client }
}

/** Starts two nodes that share their instances, but not their catalogs. `flags` apply to the second. */
export async function startEquals(
  flags: Readonly<Record<string, string>> = {},
): Promise<readonly [RealNode, RealNode]> {
  const n1 = await startNode('n1')
  const n2 = await startNode('n2', { peers: n1.address, ...flags })
  for (const { client } of [n1, n2]) {
    await until('the nodes hear each other', async () => {
      const { members } = await client.members()
      const heard = members.filter(({ http, planes }) => http && planes.instances.state === 'alive')
      return heard.length === 2 || undefined
    })
  }
  return [n1, n2]
}

/** Returns the URL of the proxy. */
export async function startProxy({ url }: RealNode, rule: ProxyRule): Promise<string> {
  const serve = async (request: IncomingMessage, response: ServerResponse): Promise<void> => {
    const { method = '', url: path = '' } = request
    const body = await buffer(request)
    const answer = await rule({ method, path, body }, async () => {
      const type = request.headers['content-type']
      const sent = type === undefined ? {} : { headers: { 'content-type': type }, body }
      const got = await fetch(url + path, { method, ...sent })
      const kept = [...got.headers].filter(([name]) => /^(content-type|etag|x-)/.test(name))
      const bytes = Buffer.from(await got.arrayBuffer())
      return { status: got.status, headers: Object.fromEntries(kept), body: bytes }
    })
    response.writeHead(answer.status, answer.headers).end(answer.body)
  }
  const server = createServer((request, response) => {
    serve(request, response).catch(() => response.destroy())
  })
  await once(server.listen(0, '127.0.0.1'), 'listening')
  onTestFinished(() => {
    server.close().closeAllConnections()
  })
  return `http://127.0.0.1:${(server.address() as AddressInfo).port}`
}
