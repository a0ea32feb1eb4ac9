/**
 * Answers the paths that have no route: features of Consul that Rollcall lacks, and paths with a doubled
 * or missing slash.
 *
 * @module
 */

import { invalidArgument } from '@rollcall/protocol'
import type { FastifyInstance } from 'fastify'
import { startOfPath } from '../../http/callers/audit-refusal.ts'
import { unsupported } from './answers.ts'

/**
 * For each unsupported feature: the start of its path below `/v1`, its name, and what to do
 * instead.
 */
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

/**
 * Rejects the paths that have no route. The status is not 404, since clients take 404 for an empty
 * result.
 */
export function refuseOtherRoutes(api: FastifyInstance): void {
  api.setNotFoundHandler(({ method, url }) => {
    const path = startOfPath(url)
    const [, feature, wayOut] = FEATURES.find(([start]) => start.test(path.slice(4))) ?? []
    throw unsupported(
      feature ?? `${method} ${path}`,
      wayOut ?? 'the page /ui/manual/docs/reference/consul.html lists the routes',
    )
  })
}

const SHOWN_MAX_LENGTH = 600
/**
 * Matches a doubled slash after `/v1`, and a doubled or missing slash in a key path. Other paths
 * are not matched, since service ids may contain any slashes.
 */
const ODD = /^\/v1\/(?:\/|kv(?:\?|$|(?:\/[^?]*)?\/\/))/

export function hasOddSlashes(url: string): boolean {
  return ODD.test(url)
}

/**
 * Redirects reads whose path has a doubled or missing slash. A client builds such a path from a key
 * like `/config/web`, and Consul redirects it to the key without that slash. A write is rejected
 * instead, since most clients would not repeat it after a redirect.
 */
export function redirectOddSlashes(api: FastifyInstance): void {
  api.addHook('onRequest', ({ method, url }, reply, done) => {
    if (!hasOddSlashes(url)) {
      done()
      return
    }
    const [given = ''] = url.split('?', 1)
    const path = given.replaceAll(/\/+/g, '/').replace(/^\/v1\/kv$/, '$&/')
    if (method !== 'GET' && method !== 'HEAD') {
      throw invalidArgument(
        `The path has a doubled or missing slash; use ${path.slice(0, SHOWN_MAX_LENGTH)}. If the slash is part of a key, write it as %2F.`,
      )
    }
    void reply.redirect(path + url.slice(given.length), 301)
  })
}
