import type { IncomingMessage } from 'node:http'
import type { Socket } from 'node:net'
import { API_BASE } from '@rollcall/protocol'
import type { Clock } from '@rollcall/runtime'
import { openRequest, type OtherNode } from './open-request.ts'

/**
 * The protocol of the tunnel between nodes: an HTTP upgrade at this path, and then the bytes of one
 * connection to a member of etcd.
 */
export const TUNNEL_PATH = `${API_BASE}/cluster/catalog`
export const TUNNEL_PROTOCOL = 'rollcall-catalog'
/** The token of the cluster. A node that has not joined a cluster omits it. */
export const CLUSTER_HEADER = 'rollcall-cluster'
/** Instances are not replicated between zones, so a cluster has nodes of one zone. */
export const ZONE_HEADER = 'rollcall-zone'

/**
 * A node answers at once, unless it is overloaded or lost. After this time, another node can be
 * tried.
 */
const ANSWER_WITHIN_MS = 3_000

/** The zone and the cluster of a node, which must be the same at both ends of a tunnel. */
export interface TunnelPlace {
  readonly zone: string
  /** The token of the cluster; empty before the node has joined one. */
  readonly cluster: string
}

/**
 * Opens a connection to the etcd member of another node. If the node refuses, rejects with the
 * reason.
 */
export function dialTunnel(
  node: OtherNode,
  { zone, cluster }: TunnelPlace,
  clock: Pick<Clock, 'after'>,
): Promise<Socket> {
  const headers = {
    connection: 'Upgrade',
    upgrade: TUNNEL_PROTOCOL,
    [ZONE_HEADER]: zone,
    ...(cluster !== '' && { [CLUSTER_HEADER]: cluster }),
  }
  const request = openRequest(node, TUNNEL_PATH, { headers })
  const cancel = clock.after(ANSWER_WITHIN_MS, () => {
    request.destroy(new Error(`it did not answer within ${ANSWER_WITHIN_MS} ms`))
  })
  return new Promise<Socket>((resolve, reject) => {
    request.once('upgrade', (_answer: IncomingMessage, socket: Socket, head: Buffer) => {
      if (head.length > 0) socket.unshift(head)
      resolve(socket.setTimeout(0).setNoDelay())
    })
    request.once('response', ({ statusCode = 0 }: IncomingMessage) => {
      request.destroy(
        new Error(REASONS[statusCode] ?? `it answered with HTTP status ${statusCode}`),
      )
    })
    request.once('error', reject).end()
  }).finally(cancel)
}

const REASONS: Readonly<Record<number, string>> = {
  403: 'it refuses nodes without the certificate of its cluster; set the same --cluster-secret on every node',
  404: 'it has no members of etcd, or is an older release',
  412: 'it is in another cluster or site; start all nodes of a cluster with the same --zone',
  503: 'it has no running member of etcd',
}
