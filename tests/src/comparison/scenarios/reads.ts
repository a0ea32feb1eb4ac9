/**
 * Reads one service through every protocol.
 *
 * @module
 */

import { API_BASE, storedName } from '@rollcall/protocol'
import type { Request } from '../nodes/connections.ts'
import type { Subject } from '../recording.ts'

const AS_JSON = { accept: 'application/json' }
const EXPLAIN = 'native explain'

/** Returns the reads of a service, by label. `env` is omitted by the protocols that have none. */
export function readsOf(name: string, env = 'default'): Record<string, Request> {
  const inUrl = encodeURIComponent(name)
  const stored = storedName(name)
  const native = `service=${stored}&env=${env}`
  const nacos = `namespaceId=${env}&serviceName=${inUrl}`
  const domain = `${stored}.service.${env.replace('.', '-')}.env.rollcall`
  return {
    'native service': { line: `GET ${API_BASE}/services/${stored}?env=${env}` },
    'native list': { line: `GET ${API_BASE}/services?env=${env}` },
    'native watch': { line: `GET ${API_BASE}/watch?${native}` },
    [EXPLAIN]: { line: `GET ${API_BASE}/explain?${native}` },
    'Prometheus targets': { line: `GET ${API_BASE}/prometheus/targets?${native}` },
    'bilibili fetch': { line: `GET /discovery/fetch?env=${env}&appid=${inUrl}&status=3` },
    'article fetch': { line: 'POST /api/fetch', body: { env, appid: name } },
    'Eureka app': { line: `GET /eureka/apps/${inUrl}`, headers: AS_JSON },
    'Eureka app as XML': { line: `GET /eureka/apps/${inUrl}` },
    'Eureka vip': { line: `GET /eureka/vips/${inUrl}`, headers: AS_JSON },
    'Consul health': { line: `GET /v1/health/service/${inUrl}` },
    'Consul catalog': { line: `GET /v1/catalog/service/${inUrl}` },
    'Nacos list': { line: `GET /nacos/v1/ns/instance/list?${nacos}` },
    'Nacos list of v3': { line: `GET /nacos/v3/client/ns/instance/list?${nacos}` },
    'Nacos query by gRPC': {
      line: 'GRPC ServiceQueryRequest',
      body: { namespace: env, serviceName: name },
    },
    'DNS A': { line: `DNS A ${domain}` },
    'DNS AAAA': { line: `DNS AAAA ${domain}` },
    'DNS SRV': { line: `DNS SRV ${domain}` },
    'Sentinel machines': { line: `GET /app/${inUrl}/machines.json` },
  }
}

/** Records the answers to all reads, as `STEP > READ`. */
export async function recordReads(
  node: Subject,
  step: string,
  reads: Readonly<Record<string, Request>>,
): Promise<void> {
  const { [EXPLAIN]: explain, ...others } = reads
  await node.recordAll(Object.entries(others).map(([label, read]) => [`${step} > ${label}`, read]))
  // `explain` counts the callers of a service, so its answer depends on the reads before it.
  if (explain) await node.record(`${step} > ${EXPLAIN}`, explain)
}
