/**
 * The HTTP requests that a member serves without a majority. Before etcd 3.6, a member without a
 * majority serves no client requests.
 *
 * @module
 */

import { once } from 'node:events'
import {
  request as requestPlain,
  type Agent,
  type IncomingHttpHeaders,
  type IncomingMessage,
} from 'node:http'
import { request as requestSecure } from 'node:https'
import { text } from 'node:stream/consumers'
import { tryOr } from '@rollcall/runtime'
import type { EtcdMember } from '../client/messages.ts'

const ANSWER_WITHIN_MS = 2_000

/** The certificate of this node, as PEM. */
export interface RaftTls {
  readonly ca: string
  readonly cert: string
  readonly key: string
}

export interface RaftRequest {
  /** `http://host:port`, `https://host:port` or `unix:/path`. */
  readonly url: string
  /** Undefined if the members do not use TLS. */
  readonly tls?: RaftTls | undefined
  /** Without an agent, the request uses a connection of its own. */
  readonly agent?: Agent
  /** Aborts the request. By default, the request times out after two seconds. */
  readonly signal?: AbortSignal
  /** etcd expects the parameters of some GET requests in the body. */
  readonly body?: string
  readonly headers?: Readonly<Record<string, string>>
}

/** etcd omits empty fields. */
type Listed = Pick<EtcdMember, 'ID'> & Partial<EtcdMember>

/** Returns the members that the etcd at a raft port knows; undefined if it does not answer. */
export async function membersAt(request: RaftRequest): Promise<EtcdMember[] | undefined> {
  const body = await bodyOf(request, '/members')
  return tryOr(undefined, () => {
    // The ids have 64 bits, so quote them to keep `JSON.parse` from rounding them.
    const listed = JSON.parse((body ?? '').replaceAll(/"id":(\d+)/g, '"ID":"$1"')) as Listed[]
    return listed.map(({ ID, name = '', peerURLs = [], isLearner = false }) => {
      return { ID, name, peerURLs, clientURLs: [], isLearner }
    })
  })
}

/**
 * Whether the etcd at this member's raft port responds and lists the member. An unrelated etcd may
 * be using the port.
 */
export async function isRunningAt(
  { ID, peerURLs: [url = ''] }: EtcdMember,
  request: Omit<RaftRequest, 'url'>,
): Promise<boolean> {
  const members = url.startsWith('http') ? await membersAt({ ...request, url }) : undefined
  return members?.some((member) => member.ID === ID) === true
}

/** The IP addresses at the two ends of a connection. */
export interface ConnectionEnds {
  readonly local: string
  readonly remote: string
}

/** Returns where a request to a raft port has led; undefined if no etcd answers. */
export async function connectionTo(request: RaftRequest): Promise<ConnectionEnds | undefined> {
  try {
    const response = await get(request, '/members')
    const { localAddress: local = '', remoteAddress: remote = '' } = response.socket
    await text(response)
    return 'x-etcd-cluster-id' in response.headers ? { local, remote } : undefined
  } catch {
    return undefined
  }
}

/** Returns the revision of etcd from the metrics of a member; undefined if it does not answer. */
export async function revisionAt(request: RaftRequest): Promise<number | undefined> {
  const metrics = (await bodyOf(request, '/metrics')) ?? ''
  const revision = /^etcd_debugging_mvcc_current_revision (\S+)$/m.exec(metrics)?.[1]
  return revision === undefined ? undefined : Number(revision)
}

/** How far a member has processed the raft log. */
export interface LogState {
  readonly committedIndex: number
  readonly appliedIndex: number
  readonly databaseBytes: number
  /** The size of all complete messages from other members, including heartbeats. */
  readonly messageBytes: number
}

/** Reads the state of the log from the metrics of a member; undefined if it does not answer. */
export async function logStateAt(request: RaftRequest): Promise<LogState | undefined> {
  const metrics = await bodyOf(request, '/metrics')
  if (metrics === undefined) return undefined
  const valueOf = (line: RegExp): number => Number(line.exec(metrics)?.[1] ?? 0)
  const fromPeers = [...metrics.matchAll(/^etcd_network_peer_received_bytes_total\S* (\S+)$/gm)]
  return {
    messageBytes: fromPeers.reduce((sum, [, bytes]) => sum + Number(bytes), 0),
    committedIndex: valueOf(/^etcd_server_proposals_committed_total (\S+)$/m),
    appliedIndex: valueOf(/^etcd_server_proposals_applied_total (\S+)$/m),
    databaseBytes: valueOf(/^etcd_mvcc_db_total_size_in_bytes (\S+)$/m),
  }
}

/**
 * Returns the memory that a member has taken from the system, or undefined if it does not answer. Its
 * resident size would also count the mapped database, which the system can evict at any time.
 */
export async function memoryAt(request: RaftRequest): Promise<number | undefined> {
  const metrics = (await bodyOf(request, '/metrics')) ?? ''
  const taken = /^go_memstats_sys_bytes (\S+)$/m.exec(metrics)?.[1]
  const returned = /^go_memstats_heap_released_bytes (\S+)$/m.exec(metrics)?.[1]
  return taken === undefined ? undefined : Number(taken) - Number(returned ?? 0)
}

/**
 * Sends a GET request to a member. Returns the body, or undefined unless the member responds with
 * 200.
 */
export async function bodyOf(request: RaftRequest, path: string): Promise<string | undefined> {
  try {
    const response = await get(request, path)
    const body = await text(response)
    return response.statusCode === 200 ? body : undefined
  } catch {
    return undefined
  }
}

/** Like `bodyOf`, but returns the headers, and closes the connection without reading the body. */
export async function headersOf(
  request: RaftRequest,
  path: string,
): Promise<IncomingHttpHeaders | undefined> {
  try {
    const response = await get(request, path)
    response.destroy()
    return response.statusCode === 200 ? response.headers : undefined
  } catch {
    return undefined
  }
}

async function get(request: RaftRequest, path: string): Promise<IncomingMessage> {
  const { url, tls, agent = false, signal = AbortSignal.timeout(ANSWER_WITHIN_MS) } = request
  const plain = {
    agent,
    signal,
    headers: { ...request.headers, 'content-length': Buffer.byteLength(request.body ?? '') },
  }
  // Only the CA matters, not the server name: every node has the secret from which the CA is derived.
  const secure = { ...plain, ...tls, checkServerIdentity: () => undefined }
  const sent = url.startsWith('unix:')
    ? requestPlain({ ...plain, socketPath: url.slice('unix:'.length), path })
    : url.startsWith('https:')
      ? requestSecure(url + path, secure)
      : requestPlain(url + path, plain)
  // A failure after the headers also ends the response, whose reader handles it.
  sent.on('error', () => {}).end(request.body)
  const [response] = (await once(sent, 'response')) as [IncomingMessage]
  return response
}
