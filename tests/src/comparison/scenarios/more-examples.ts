/**
 * Valid calls that the route tables of the server lack: gRPC, the formats of Eureka, and the routes
 * that need no right.
 *
 * @module
 */

import {
  DECLARED_CALLS,
  OPEN_ROUTES,
} from '../../../../packages/server/src/testing/routes/every-route.ts'
import type { Example } from './variants.ts'

const SERVICE = { namespace: 'public', groupName: 'DEFAULT_GROUP', serviceName: 'web' }
const INSTANCE = {
  ip: '10.0.0.2',
  port: 82,
  weight: 2,
  healthy: true,
  enabled: true,
  ephemeral: true,
  clusterName: 'DEFAULT',
  metadata: { version: '1' },
}
const PERSISTENT = { ...INSTANCE, ip: '10.0.0.3', ephemeral: false }
const CONFIG = { tenant: '', group: 'g', dataId: 'a' }

const grpc = (type: string, body: object = {}): Example => ({ name: `GRPC ${type}`, body })

export const GRPC_CALLS: readonly Example[] = [
  grpc('ServerCheckRequest'),
  grpc('HealthCheckRequest'),
  grpc('InstanceRequest', { ...SERVICE, type: 'registerInstance', instance: INSTANCE }),
  grpc('PersistentInstanceRequest', { ...SERVICE, type: 'registerInstance', instance: PERSISTENT }),
  grpc('ServiceQueryRequest', { ...SERVICE, cluster: '', healthyOnly: false }),
  grpc('SubscribeServiceRequest', { ...SERVICE, clusters: '', subscribe: true }),
  grpc('ServiceListRequest', { ...SERVICE, pageNo: 1, pageSize: 10 }),
  grpc('InstanceRequest', { ...SERVICE, type: 'deregisterInstance', instance: INSTANCE }),
  grpc('BatchInstanceRequest', {
    ...SERVICE,
    type: 'batchRegisterInstance',
    instances: [INSTANCE],
  }),
  grpc('PersistentInstanceRequest', {
    ...SERVICE,
    type: 'deregisterInstance',
    instance: PERSISTENT,
  }),
  grpc('ConfigPublishRequest', { ...CONFIG, content: 'a=1', additionMap: { type: 'properties' } }),
  grpc('ConfigQueryRequest', CONFIG),
  grpc('ConfigBatchListenRequest', {
    listen: true,
    configListenContexts: [{ ...CONFIG, md5: '' }],
  }),
  grpc('ConfigRemoveRequest', CONFIG),
  { ...grpc('ConfigQueryRequest', CONFIG), outcome: 500 },
  { ...grpc('UnknownRequest'), outcome: 500 },
]

/** Returns the registration of a Eureka client that speaks XML. */
export function eurekaXml(app: string, metadata: Readonly<Record<string, string>>): string {
  const entries = Object.entries(metadata).map(([key, value]) => `<${key}>${value}</${key}>`)
  return `<instance>
    <instanceId>a</instanceId>
    <hostName>10.0.0.5</hostName>
    <app>${app.toUpperCase()}</app>
    <ipAddr>10.0.0.5</ipAddr>
    <vipAddress>${app}</vipAddress>
    <secureVipAddress>${app}</secureVipAddress>
    <status>UP</status>
    <port enabled="true">8080</port>
    <dataCenterInfo><name>MyOwn</name></dataCenterInfo>
    <metadata>${entries.join('')}</metadata>
  </instance>`
}

const OF_EUREKA = { app: 'SHOP', id: 'a', vip: 'shop' }
const EUREKA_READS = ['apps', 'apps/delta', 'apps/{app}', 'apps/{app}/{id}', 'vips/{vip}']

export const EUREKA_FORMAT_CALLS: readonly Example[] = [
  {
    name: 'POST /eureka/apps/{app}',
    path: OF_EUREKA,
    headers: { 'content-type': 'application/xml' },
    body: eurekaXml('shop', { version: '1' }),
  },
  ...['application/json', 'application/xml'].flatMap((accept) =>
    EUREKA_READS.map((at) => ({ name: `GET /eureka/${at}`, path: OF_EUREKA, headers: { accept } })),
  ),
]

const CREDENTIALS = 'username=ann&password=secret'

export const OPEN_CALLS: readonly Example[] = OPEN_ROUTES.filter(
  (name) => !DECLARED_CALLS.some((call) => call.name === name),
).map((name) => ({
  name,
  ...(/login|signin/.test(name) && { query: CREDENTIALS }),
  // Only a browser is sent on to the dashboard.
  ...(name === 'GET /' && { outcome: 404 }),
}))
