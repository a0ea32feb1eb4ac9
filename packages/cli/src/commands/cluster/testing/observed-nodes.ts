/**
 * Stand-ins for the nodes of a cluster, which answer `doctor` with reports that a test can change.
 *
 * @module
 */

import type { NodeObservations, ObservedPeer } from '@rollcall/protocol'
import { systemClock } from '@rollcall/runtime'
import type { StandIn } from '@rollcall/runtime/testing'
import { onTestFinished } from 'vitest'
import { refusal, standIn, type Answer } from '../../../testing/stand-in.ts'

export interface ObservedNode {
  readonly server: StandIn
  readonly report: NodeObservations
  /** What the node has observed of another one. */
  readonly peer: (id: string) => ObservedPeer
  /** The requests so far, without `/registry/v1`. */
  readonly requests: () => string[]
  /** An earlier release sends no observations. */
  isEarlier: boolean
  isClosing: boolean
}

export async function observedNodes(): Promise<Record<'n1' | 'n2' | 'n3', ObservedNode>> {
  const all: ObservedNode[] = []
  const [n1, n2, n3] = [await open('n1', all), await open('n2', all), await open('n3', all)]
  for (const { report } of all) {
    report.peers = all.flatMap(({ report: { node: id, url } }): ObservedPeer[] => {
      const http = { address: new URL(url).host, outcome: 'reached', forMs: 60_000 } as const
      return id === report.node ? [] : [{ id, url, state: 'heard', http, lagMs: 0 }]
    })
  }
  return { n1, n2, n3 }
}

/** Lets a node fail to reach another one, and optionally miss its heartbeats. */
export function cutOff(peer: ObservedPeer, state: ObservedPeer['state'] = 'heard'): void {
  Object.assign(peer, { state, http: { ...peer.http, outcome: 'timed_out' } })
}

async function open(id: string, all: ObservedNode[]): Promise<ObservedNode> {
  const server = await standIn(({ path }) => answerOf(node, path, all))
  onTestFinished(async () => {
    await server[Symbol.asyncDispose]()
  })
  const report = reportOf(id, server.url)
  const node: ObservedNode = {
    server,
    report,
    peer: (other) => report.peers.find((one) => one.id === other) as ObservedPeer,
    requests: () =>
      server.seen.map(({ method, path }) => `${method} ${path.replace('/registry/v1', '')}`),
    isEarlier: false,
    isClosing: false,
  }
  all.push(node)
  return node
}

function answerOf(node: ObservedNode, path: string, all: readonly ObservedNode[]): Answer {
  const { report, isEarlier, isClosing } = node
  if (isClosing) return (response) => response.destroy()
  if (path.includes('/cluster/members/')) return { status: 204 }
  if (path.endsWith('/cluster/doctor')) {
    const reached = all.filter((other) => {
      return (
        other === node ||
        (!other.isEarlier && node.peer(other.report.node).http?.outcome === 'reached')
      )
    })
    return { status: 200, body: { observations: reached.map((other) => other.report) } }
  }
  if (path === '/metrics')
    return (response) => response.writeHead(200, { 'content-type': 'text/plain' }).end()
  if (!path.endsWith('/doctor')) return refusal(404, 'route_not_found')
  const { checks, risks } = report
  const body = { node: report.node, nowMs: systemClock.wallMs(), checks, risks }
  return { status: 200, body: isEarlier ? body : { ...body, observations: report } }
}

export function reportOf(node: string, url: string): NodeObservations {
  return {
    node,
    zone: 'default',
    url,
    startedAt: 0,
    upMs: 600_000,
    kernel: node,
    checks: ['peers'],
    risks: [],
    notes: [],
    seeds: [],
    peers: [],
    mistakes: [],
    unready: [],
    catalog: { engine: 'etcd', voters: ['n1', 'n2', 'n3'], member: 'running' },
    instances: { count: 0, max: 10, unchangedForMs: 0 },
    options: [],
    backups: { everyMs: 60_000, newestAgeMs: 0 },
    refusedClients: [],
  }
}
