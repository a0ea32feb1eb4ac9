/**
 * Refuses the routes of Consul that Rollcall lacks. The status is not 404, which clients take for an
 * empty result.
 *
 * @module
 */

import type { FastifyInstance } from 'fastify'
import { startOfPath } from '../../http/callers/audit-refusal.ts'
import { unsupported } from './answers.ts'

/** The start of the path below `/v1`, the feature, and what to do instead. */
const FEATURES: readonly (readonly [RegExp, string, string])[] = [
  [
    /^(?:(?:agent\/|catalog\/|health\/)?connect|config|discovery-chain|health\/ingress|catalog\/gateway-services)\b/,
    "Consul's service mesh",
    'let services call each other directly',
  ],
  [
    /^(?:acl|agent\/token)\b/,
    "the management of Consul's ACLs",
    'use the access file of the nodes',
  ],
  [/^query\b/, 'prepared queries', 'use /v1/health/service/NAME with a filter'],
  [/^event\b/, "Consul's events", 'write a key, and watch it'],
  [/^coordinate\b/, 'network coordinates', 'use zones to prefer near instances'],
  [/^snapshot\b/, "Consul's snapshots", 'use "rollcall backup"'],
  [
    /^(?:namespaces?|partitions?|peerings?)\b/,
    "Consul's namespaces, partitions and peers",
    'use envs and zones',
  ],
  [
    /^(?:operator|agent\/(?:join|leave|force-leave|reload))\b/,
    "the management of Consul's servers",
    'use "rollcall members"',
  ],
]

export function refuseOtherRoutes(api: FastifyInstance): void {
  api.setNotFoundHandler(({ method, url }) => {
    const path = startOfPath(url)
    const [, feature, wayOut] = FEATURES.find(([start]) => start.test(path.slice(4))) ?? []
    throw unsupported(
      feature ?? `${method} ${path}`,
      wayOut ?? 'docs/reference/consul.md lists the routes',
    )
  })
}
