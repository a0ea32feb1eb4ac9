/**
 * The rule for calls of this node, with the present addresses of its machine and its cluster.
 *
 * @module
 */

import { networkInterfaces } from 'node:os'
import { isLoopback } from '@rollcall/protocol'
import type { Clock } from '@rollcall/runtime'
import type { Catalog } from '../catalog/index.ts'
import type { Config } from '../config/index.ts'
import type { ClusterView } from '../operations/cluster-view.ts'
import { CallRule, hostOfAddress, type CallSettings } from '../security/index.ts'

export interface CallParts {
  readonly config: Config
  readonly catalog: Pick<Catalog, 'status'>
  readonly cluster: Pick<ClusterView, 'members'>
  readonly machine: string
  readonly clock: Clock
}

const FRESH_MS = 1_000

export function followCallRule(parts: CallParts): () => CallRule {
  let known: { readonly rule: CallRule; readonly atMs: number } | undefined
  return () => {
    const atMs = parts.clock.monotonicMs()
    if (!known || atMs - known.atMs > FRESH_MS) known = { rule: ruleOf(parts), atMs }
    return known.rule
  }
}

function ruleOf(parts: CallParts): CallRule {
  const { config, machine } = parts
  return new CallRule({
    networks: config.callNetworks,
    trustedProxies: config.trustedProxies,
    listensOnlyOnLoopback: isLoopback(config.http.host),
    machine,
    ownAddresses: ownAddresses(),
    registry: listenersOf(parts),
  })
}

function listenersOf({ config, catalog, cluster }: CallParts): CallSettings['registry'] {
  const members = [...cluster.members(), ...(catalog.status().cluster?.members ?? [])]
  const addresses = [
    ...members.map(({ address }) => address),
    ...config.peers,
    ...config.join,
    ...config.etcd.map((url) => url.replace(/^https?:\/\//, '')),
    ...[config.raft, config.dns, config.nacosGrpc].filter((address) => address !== undefined),
  ]
  const listeners = addresses.map((text) => ({
    host: hostOfAddress(text),
    port: Number(/:(\d+)$/.exec(text)?.[1]),
  }))
  return [config.http, ...listeners]
}

/** Some sandboxes forbid the question. Then only loopback counts as this machine. */
function ownAddresses(): readonly string[] {
  try {
    return Object.values(networkInterfaces()).flatMap((list = []) => list.map((one) => one.address))
  } catch {
    return []
  }
}
