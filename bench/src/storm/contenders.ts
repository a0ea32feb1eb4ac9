/**
 * The servers of a storm: our node, the last release, and the peer of a protocol.
 *
 * @module
 */

import { freeNacosPorts, type Core } from '@rollcall/runtime/testing'
import type { Server } from '../clients/contest.ts'
import { realConsul } from '../peers/consul.ts'
import { MEASURED_CORE, type Bench } from '../suite/scenario.ts'
import { commandOf, LAST_RELEASE, type Release } from '../../../scripts/programs/releases.ts'
import { startOurNode } from '../tools/our-node.ts'
import { RNACOS_ADVICE, rnacosName, startRnacos } from '../tools/rnacos.ts'
import type { Aim, Protocol } from './protocols.ts'

/** An empty server. */
interface StormServer extends Server, Omit<Aim, 'protocol'>, AsyncDisposable {
  /** What a load balancer asks it for. */
  readonly probePath: string
}

export interface Contender {
  readonly name: string
  readonly start: () => Promise<StormServer>
}

/** Returns our node first. Consul always runs on the measured core. */
export async function contendersOf(
  bench: Bench,
  protocol: Protocol,
  core: Core = MEASURED_CORE,
): Promise<Contender[]> {
  if (bench.alone) return [ourContender(bench, core)]
  return [
    ourContender(bench, core),
    await releaseContender(bench, core),
    ...(await peersOf(bench, protocol, core)),
  ]
}

export function ourContender(bench: Bench, core: Core = MEASURED_CORE): Contender {
  return { name: 'Rollcall', start: () => startNode(bench, core) }
}

async function releaseContender(bench: Bench, core: Core): Promise<Contender> {
  const { name, command } = await baselineOf(bench)
  return { name, start: () => startNode({ ...bench, command, profile: undefined }, core) }
}

/** Returns the release that a change must not fall behind, or the `--baseline`. */
export async function baselineOf(
  bench: Bench,
  release: Release = LAST_RELEASE,
): Promise<{ name: string; command: string }> {
  if (bench.baseline !== undefined) return { name: 'baseline', command: bench.baseline }
  return { name: release, command: await commandOf(release, bench.note) }
}

async function peersOf(bench: Bench, protocol: Protocol, core: Core): Promise<Contender[]> {
  if (protocol === 'native') return []
  if (protocol === 'consul') {
    const asked = { grpcPort: 0, probePath: '/v1/status/leader', registersInCatalog: true }
    return [{ name: 'Consul', start: async () => ({ ...(await realConsul(bench)), ...asked }) }]
  }
  const name = await rnacosName()
  if (name === undefined) {
    bench.note(RNACOS_ADVICE)
    return []
  }
  const asked = { probePath: '/health' }
  return [{ name, start: async () => ({ ...(await startRnacos(core)), ...asked }) }]
}

async function startNode(bench: Bench, core: Core): Promise<StormServer> {
  const { command, profile } = bench
  const { http, grpc } = await freeNacosPorts()
  const node = await startOurNode({
    core,
    command,
    collects: false,
    http: `127.0.0.1:${http}`,
    args: ['--nacos-grpc', `127.0.0.1:${grpc}`],
    profile,
  })
  const dispose = async (): Promise<void> => {
    await using _ = node
    // Node.js writes the profile when it exits by itself.
    if (profile !== undefined) await node.stop()
  }
  const { url, pid } = node
  return { url, pid, grpcPort: grpc, probePath: '/healthz', [Symbol.asyncDispose]: dispose }
}
