/**
 * What a node needs to reach other machines: the call rule, with the current addresses of its
 * machine and its cluster, and the resolver for the host names of instances.
 *
 * @module
 */

import { Resolver } from 'node:dns/promises'
import { isLoopback } from '@rollcall/protocol'
import { isSystemError, untilAborted, type Clock, type Actor } from '@rollcall/runtime'
import { networkAddresses } from '@rollcall/runtime/system'
import type { Catalog } from '../catalog/index.ts'
import { NO_RESOLVER, type Config } from '../config/index.ts'
import type { ClusterView } from '../operations/cluster-view.ts'
import { CallRule, hostOfAddress, type CallSettings } from '../security/index.ts'
import type { Resolve } from '../bridges/index.ts'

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
    // If a sandbox hides the network addresses, only loopback counts as this machine.
    ownAddresses: networkAddresses().map(({ address }) => address),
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

/** Each round over all servers doubles the timeout. */
const ATTEMPTS = { timeout: 500, tries: 3 }

export interface NodeResolver extends Actor {
  readonly resolve: Resolve | undefined
}

/**
 * Creates the DNS resolver. Without `servers`, it uses the name servers of the machine. Stopping it
 * cancels the open lookups.
 *
 * It sends DNS queries itself. Node's `lookup` would also read `/etc/hosts`, but it runs only two
 * lookups at a time, so one name whose server hangs would delay all other names and the health
 * checks.
 */
export function createResolver(servers: readonly string[]): NodeResolver {
  let resolver: Resolver | undefined
  const resolve: Resolve = async (name, family) => {
    if (!resolver) {
      resolver = new Resolver(ATTEMPTS)
      if (servers.length > 0) resolver.setServers(servers)
    }
    try {
      const records = await (family === 4
        ? resolver.resolve4(name, { ttl: true })
        : resolver.resolve6(name, { ttl: true }))
      const ttlMs = records.length > 0 ? 1_000 * Math.min(...records.map(({ ttl }) => ttl)) : 0
      return { addresses: records.map(({ address }) => address), ttlMs }
    } catch (error) {
      const code = isSystemError(error) ? error.code : undefined
      if (code === 'ENODATA') return { addresses: [], ttlMs: 0 }
      if (code === 'ENOTFOUND' || code === 'ECANCELLED') return { addresses: undefined, ttlMs: 0 }
      throw error
    }
  }
  return {
    resolve: servers.includes(NO_RESOLVER) ? undefined : resolve,
    async run(signal) {
      await untilAborted(signal)
      resolver?.cancel()
    },
  }
}
