/**
 * The engine for clusters. See `DESIGN.md`.
 *
 * @module
 */

export { EtcdEngine, openEtcdEngine, type EtcdEngineOptions } from './engine.ts'
export type { EtcdAccess } from './etcd-client.ts'
export { AnyMember } from './member/any-member.ts'
export { LeaderLook } from './member/leader-look.ts'
export { markCluster, type ClusterMark } from './member/cluster-mark.ts'
export { Membership, type Admission, type Candidate } from './member/membership.ts'
export { EtcdFailure } from './etcd-failure.ts'
export { findEtcd } from './member/find-etcd.ts'
export { assertMayJoin, assertMayLaunch, launchProblem } from './member/version-check.ts'
export { isUntested } from './member/releases.ts'
export { moveCatalog } from './member/move-catalog.ts'
export {
  OwnMember,
  type OwnMemberOptions,
  type OwnMemberStatus,
  type Prepare,
} from './member/own-member.ts'
export type { MemberStart } from './member/etcd-arguments.ts'
