/**
 * Harnesses and helpers for tests of the server.
 *
 * @module
 */

export { accessText, as, withLimits } from './access.ts'
export { operationsOf, type Operation } from './api-operations.ts'
export { setUpApp, type Answer, type AppHarness, type AppSetUp, type Call } from './app-harness.ts'
export { grantShards } from './grant-shards.ts'
export { linkSites } from './linked-sites.ts'
export { recordingLog } from './recording-log.ts'
export { soon } from './soon.ts'
export { dial } from './wire.ts'
export { openEvents, openWatch, type WatchEvent, type WatchReader } from './watch-reader.ts'
export { countHeld } from './count-held.ts'
export { ackOnDemand, toldOthers } from './told-others.ts'
export { recount, setUpPlane, type PlaneHarness, type PlaneSetUp } from './plane-harness.ts'
export { EtcdProxy } from './etcd-proxy.ts'
export { askEtcd, EtcdMembers, etcdProgram, type EtcdMember } from './etcd-members.ts'
export { memoryAudit } from './memory-audit.ts'
export { newKey, TestIssuer } from './issuer.ts'
export { NacosClient } from './nacos-client.ts'
export { setUpNacosGrpc } from './nacos-harness.ts'
export { DayFolder } from './day-folder.ts'
