/**
 * Harnesses and helpers for tests of the server.
 *
 * @module
 */

export { accessText, as, withLimits } from './security/access.ts'
export { operationsOf, type Operation } from './routes/api-operations.ts'
export { setUpApp, type Answer, type AppHarness, type AppSetUp, type Call } from './app-harness.ts'
export { grantShards } from './catalog/grant-shards.ts'
export { linkSites } from './instances/linked-sites.ts'
export { recordingLog } from './observers/recording-log.ts'
export { soon } from './soon.ts'
export { dial } from './connections/wire.ts'
export {
  openEvents,
  openWatch,
  type WatchEvent,
  type WatchReader,
} from './connections/watch-reader.ts'
export { countHeld } from './observers/count-held.ts'
export { ackOnDemand, toldOthers } from './instances/told-others.ts'
export {
  recount,
  setUpPlane,
  type PlaneHarness,
  type PlaneSetUp,
} from './instances/plane-harness.ts'
export { EtcdProxy } from './etcd/etcd-proxy.ts'
export { startGrpcProxy, type EtcdBalancer } from './etcd/grpc-proxy.ts'
export { askEtcd, EtcdMembers, type EtcdMember } from './etcd/etcd-members.ts'
export { memoryAudit } from './security/memory-audit.ts'
export { newKey, TestIssuer } from './security/issuer.ts'
export { NacosClient } from './protocols/nacos-client.ts'
export { setUpNacosGrpc } from './protocols/nacos-harness.ts'
export { DayFolder } from './protocols/day-folder.ts'
