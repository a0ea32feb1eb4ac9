/**
 * The resolver that a node asks for the host names of instances.
 *
 * It sends DNS queries itself. `lookup` of Node.js would also read `/etc/hosts`, but it runs only two
 * lookups at a time, so one name whose server hangs would delay all others and the health checks.
 *
 * @module
 */

import { Resolver } from 'node:dns/promises'
import { isSystemError, untilAborted, type Actor } from '@rollcall/runtime'
import type { Resolve } from '../bridges/index.ts'
import { NO_RESOLVER } from '../config/index.ts'

/** Each round over all servers doubles the timeout. */
const ATTEMPTS = { timeout: 500, tries: 3 }

export interface NodeResolver extends Actor {
  readonly resolve: Resolve | undefined
}

/** Without `servers`, it asks those of the machine. Its end cancels the open lookups. */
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
