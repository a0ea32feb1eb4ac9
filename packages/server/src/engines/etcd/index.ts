/**
 * The engine for clusters. See `DESIGN.md`.
 *
 * @module
 */

export { EtcdEngine, openEtcdEngine } from './engine.ts'
export type { EtcdEngineOptions } from './engine-options.ts'
export type { EtcdAccess } from './client/etcd-client.ts'
export { announceDamage } from './integrity/announce-damage.ts'
export { compareHashes, type Comparison } from './integrity/compare-hashes.ts'
export type { HashVerdict } from './integrity/hash-verdict.ts'
export { AnyMember } from './member/any-member.ts'
export { MemberLook, type MemberFacts } from './member/member-look.ts'
export { PeerFlagRepair } from './member/changes/peer-flag-repair.ts'
export { isRunningAt } from './member/raft-api.ts'
export { recoverCatalog, moveCatalog } from './member/move-catalog.ts'
export { readChangesSince, type ContentChanges } from './member/content-changes.ts'
export { formatEtcdId } from './member-probes.ts'
export type { EtcdMember } from './client/messages.ts'
export {
  readCluster,
  readHistory,
  type ClusterIdentity,
  type MemberHistory,
} from './member/cluster-identity.ts'
export { hasStableName, Membership, stableName, type Candidate } from './member/membership.ts'
export { EtcdFailure, unlessFailed } from './client/etcd-failure.ts'
export { findEtcd, type EtcdProgram } from './member/find-etcd.ts'
export { hasMemberData } from './member/member-folder.ts'
export {
  askVersions,
  assertMayJoin,
  assertMayLaunch,
  launchProblem,
} from './member/version-check.ts'
export { clusterRelease, stepProblem, type ClusterVersions } from './member/version-step.ts'
export { isUntested, releaseOf } from './member/releases.ts'
export { OwnMember, type OwnMemberOptions, type OwnMemberStatus } from './member/own-member.ts'
export type { MemberStart } from './member/etcd-arguments.ts'
