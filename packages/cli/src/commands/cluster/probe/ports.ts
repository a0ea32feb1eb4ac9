/**
 * Queries the DNS and gRPC ports of the nodes, at the nodes and at the other given addresses.
 *
 * @module
 */

import {
  inBrackets,
  isLoopback,
  isWildcard,
  PORT_MAX,
  withoutBrackets,
  type NodeObservations,
} from '@rollcall/protocol'
import type { FaultKind, Place } from './faults.ts'
import { askOverTcp, askOverUdp, checkGrpc, type PortCall, type PortResult } from './port-calls.ts'
import type { ProbeRun } from './probe-run.ts'
import type { Target } from './targets.ts'

/** A port as its node listens on it. */
interface Listener {
  readonly kind: 'dns' | 'grpc'
  readonly host: string
  readonly port: number
  /** The calls that a client makes, by the name of their protocol. */
  readonly calls: Readonly<Record<string, (call: PortCall) => Promise<PortResult>>>
}

/** A port as this machine calls it. */
export interface PortTrial extends Listener {
  readonly node: string | undefined
  /** What it means if the port does not answer. */
  readonly onFailure: FaultKind
}

type Reached = Pick<Target, 'url' | 'label' | 'node'> & {
  readonly cluster: Pick<Target['cluster'], 'node' | 'zone'>
}
type Report = Pick<NodeObservations, 'node' | 'zone' | 'url' | 'clientPorts'>

/** Nacos clients add this to the port of their HTTP address. */
const GRPC_PORT_OFFSET = 1_000

export async function probePorts(
  run: ProbeRun,
  targets: readonly Reached[],
  reports: readonly Report[],
): Promise<void> {
  await Promise.all(portTrialsOf(run, targets, reports).map((trial) => tryCalls(run, trial)))
}

/** Returns the ports to call, and records those that cannot be called. */
export function portTrialsOf(
  run: Pick<ProbeRun, 'faults'>,
  targets: readonly Reached[],
  reports: readonly Report[],
): PortTrial[] {
  const trials = new Map<string, PortTrial>()
  // The trial at a node's own address comes first, since only that one can show a risk.
  const ordered = targets.toSorted((a, b) => Number(!a.node) - Number(!b.node))
  for (const at of ordered) {
    const { node, zone } = at.cluster
    const report = reports.find((one) => one.node === node && one.zone === zone)
    if (!report?.clientPorts) {
      const reason = 'the node has not reported its ports, as in releases before 0.9.0'
      run.faults.push({ kind: 'port_unknown', at, reason })
      continue
    }
    const isProbedDirectly = targets.some((one) => one.node === node && one.cluster.zone === zone)
    for (const listener of listenersOf(report)) {
      const trial = trialOf(listener, at)
      if (typeof trial !== 'string') {
        const key = `${trial.kind} ${trial.host} ${trial.port}`
        if (!trials.has(key)) trials.set(key, trial)
      } else if (at.node !== undefined || !isProbedDirectly) {
        const reason = `${listener.kind === 'dns' ? 'DNS' : 'gRPC'} listens on ${addressOf(listener)}`
        run.faults.push({ kind: trial, at, reason })
      }
    }
  }
  return [...trials.values()]
}

function listenersOf({ url, clientPorts = {} }: Report): Listener[] {
  const { dns, nacosGrpc } = clientPorts
  const scheme = url.startsWith('https:') ? 'https' : 'http'
  const listeners: Listener[] = []
  if (dns) {
    const calls: Listener['calls'] = {
      'DNS over UDP': (call) => askOverUdp(call, dns.domain),
      'DNS over TCP': (call) => askOverTcp(call, dns.domain),
    }
    listeners.push({ kind: 'dns', host: dns.host, port: dns.port, calls })
  }
  if (nacosGrpc)
    listeners.push({
      kind: 'grpc',
      ...nacosGrpc,
      calls: { gRPC: (call) => checkGrpc(call, scheme) },
    })
  return listeners
}

/** Returns where a client of `at` calls the port, or why this machine cannot call it. */
function trialOf(listener: Listener, { url, node }: Reached): PortTrial | FaultKind {
  const { hostname, port, protocol } = new URL(url)
  const host = withoutBrackets(hostname)
  if (listener.port === 0) return 'port_unknown'
  // Even a loopback URL may be a tunnel to another machine, so a failure proves nothing.
  if (isLoopback(listener.host))
    return isLoopback(host) ? { ...listener, node, onFailure: 'port_private' } : 'port_private'
  if (node === undefined) {
    const httpPort = Number(port || (protocol === 'https:' ? 443 : 80))
    const forwarded = listener.kind === 'grpc' ? httpPort + GRPC_PORT_OFFSET : listener.port
    if (forwarded > PORT_MAX) return 'port_unknown'
    return { ...listener, host, port: forwarded, node, onFailure: 'port_unforwarded' }
  }
  if (isWildcard(listener.host) || listener.host === host)
    return { ...listener, host, node, onFailure: listener.kind }
  return { ...listener, node, onFailure: 'port_private' }
}

async function tryCalls(run: ProbeRun, trial: PortTrial): Promise<void> {
  const { host, port, node, onFailure } = trial
  const address = addressOf(trial)
  const at: Place = { label: node === undefined ? address : `${node} at ${address}`, node }
  const call = { host, port, clock: run.clock, withinMs: run.stepMs }
  const results = await Promise.all(
    Object.entries(trial.calls).map(async ([name, ask]) => {
      return { name, result: await run.attempt(at, onFailure, () => ask(call)) }
    }),
  )
  // If one transport answers, this machine reaches the port, and the other transport is at fault.
  const isReached = results.some(({ result }) => result?.kind === 'answered')
  const failure = isReached && node !== undefined ? trial.kind : onFailure
  for (const { name, result } of results) {
    if (!result || result.kind === 'answered') continue
    const kinds = {
      refused: 'dns_refused',
      unready: 'unready',
      silent: failure,
      wrong: failure,
    } as const
    run.faults.push({ kind: kinds[result.kind], at, reason: `${name}: ${result.reason}` })
  }
}

function addressOf({ host, port }: Listener): string {
  return `${inBrackets(host)}:${port}`
}
