/**
 * The requests of Nacos' client for Java: 1.4.8 over HTTP, and 2.5.1 over gRPC. The headers, fields and
 * their order were captured from clients with default settings.
 *
 * @module
 */

import { filled, type Request } from '../clients/requests.ts'

const SERVICE = 'serviceName=DEFAULT_GROUP%40%40orders-{service}'
/** Longer than any run. */
const TTL_MS = '3600000'

export const LIST = java(
  'GET',
  `/list?app=unknown&healthyOnly=false&namespaceId=public&clientIP=127.0.0.1&${SERVICE}&udpPort=0&clusters=`,
)
/** Only the first heartbeat of an instance has a body. */
export const BEAT = java(
  'PUT',
  `/beat?app=unknown&namespaceId=public&port={port}&clusterName=DEFAULT&ip={ip}&${SERVICE}`,
)

export const GRPC_HEADERS = [
  'content-type: application/grpc',
  'te: trailers',
  'user-agent: grpc-java-netty/1.64.2',
  'grpc-accept-encoding: gzip',
]
export const QUERY_FIELDS = { cluster: '', healthyOnly: false, udpPort: 0 }
export const SET_UP = {
  clientVersion: 'Nacos-Java-Client:v2.5.1',
  labels: { source: 'sdk', module: 'naming', AppName: 'unknown', 'tls.enable': 'false' },
  abilityTable: {},
  module: 'internal',
}

/** `build` is a value in the metadata. */
export function registration(build: string): Request {
  const metadata = encodeURIComponent(
    JSON.stringify({
      ...metadataOf(build),
      'preserved.heart.beat.timeout': TTL_MS,
      'preserved.ip.delete.timeout': TTL_MS,
    }),
  )
  return java(
    'POST',
    `?app=unknown&metadata=${metadata}&ip={ip}&weight=1.0&ephemeral=true&${SERVICE}&groupName=DEFAULT_GROUP&namespaceId=public&port={port}&enable=true&healthy=true&clusterName=DEFAULT`,
  )
}

export function serviceOf(n: number): string {
  return filled('orders-{service}', n)
}

/** The body of a call on gRPC for a service. */
export function naming(serviceName: string, fields: object): object {
  const service = { namespace: 'public', serviceName, groupName: 'DEFAULT_GROUP' }
  return { ...service, ...fields, module: 'naming' }
}

export function instanceFields(ip: string, build: string): object {
  const instance = {
    ip,
    port: 8_080,
    weight: 1,
    healthy: true,
    enabled: true,
    ephemeral: true,
    clusterName: 'DEFAULT',
    metadata: metadataOf(build),
    instanceHeartBeatInterval: 5_000,
    instanceHeartBeatTimeOut: 15_000,
    ipDeleteTimeout: 30_000,
  }
  return { type: 'registerInstance', instance }
}

function metadataOf(build: string): object {
  return { 'preserved.register.source': 'SPRING_CLOUD', build }
}

function java(method: string, end: string): Request {
  const headers: Request['headers'] = [
    ['Accept-Charset', 'UTF-8'],
    ['Accept-Encoding', 'gzip,deflate,sdch'],
    ['Client-Version', '1.4.8'],
    ['Content-Type', 'application/x-www-form-urlencoded;charset=UTF-8'],
    ['Request-Module', 'Naming'],
    ['RequestId', '0f9d0794-6d25-4337-9806-cf{trace}'],
    ['User-Agent', 'Nacos-Java-Client:v1.4.8'],
    ['Host', '127.0.0.1:8848'],
    ['Accept', 'text/html, image/gif, image/jpeg, */*; q=0.2'],
    ['Connection', 'keep-alive'],
  ]
  return { method, path: `/nacos/v1/ns/instance${end}`, headers }
}
