/**
 * Checks a catalog whose members are nodes of the cluster.
 *
 * @module
 */

import { toRejoin } from '../../engines/etcd/member/member-problems.ts'
import type { EngineMember } from '../../catalog/index.ts'
import type { OwnMemberStatus } from '../../engines/etcd/index.ts'
import { isUntested, NEWEST_TESTED } from '../../engines/etcd/member/releases.ts'
import { REPAIR } from '../../engines/etcd/member/version-step.ts'
import { mebibytes } from '../../bridges/index.ts'

const QUOTA_SHARE = 0.8
/**
 * Go collects garbage only close to its memory limit, so a healthy member may be slightly above the
 * limit.
 */
const MEMORY_TOLERANCE = 1.25

export interface MembersFacts {
  /** All members, as etcd reports them. */
  readonly members: readonly Pick<EngineMember, 'hasVote'>[]
  /** The member of this node; undefined without `--raft`. */
  readonly own:
    | (Pick<OwnMemberStatus, 'state' | 'activity' | 'database' | 'memory'> & {
        readonly problem?: string | undefined
        readonly integrity?: { readonly dispute: string | undefined }
      })
    | undefined
}

export function memberRisks({ members, own }: MembersFacts): string[] {
  const risks: string[] = []
  if (members.filter(({ hasVote }) => hasVote).length === 2) {
    const remedy = members.some(({ hasVote }) => !hasVote)
      ? 'a third member is joining, and "rollcall members" shows its progress'
      : 'start a third node with --raft and --join, or correct what keeps it from joining'
    risks.push(
      `The catalog has two voting members, and stops when either of them fails; ${remedy}.`,
    )
  }
  if (own?.state === 'removed') {
    risks.push(
      `The member of this node was removed from the catalog. To add it again, ${toRejoin('"member"')}.`,
    )
  }
  if (own?.state === 'failed' || own?.activity) {
    risks.push(own.problem ?? 'The etcd of this node is not running; the node will restart it.')
  }
  if (own?.integrity?.dispute !== undefined) risks.push(own.integrity.dispute)
  return [...risks, ...databaseRisks(own?.database), ...memoryRisks(own?.memory)]
}

function memoryRisks(memory: OwnMemberStatus['memory']): string[] {
  if (!memory || memory.bytes <= MEMORY_TOLERANCE * memory.limitBytes) return []
  return [
    `The etcd of this node uses ${mebibytes(memory.bytes)} of memory, and its container or machine has only ${mebibytes(memory.limitBytes)} for it; give the node more memory, or make programs write fewer keys, smaller values, or less often.`,
  ]
}

export interface ReleaseFacts {
  /** The version of the etcd of this node. */
  readonly version: string
  /** Whether its database has an outdated list of members. */
  readonly needsRepair: boolean
}

export function releaseRisks({ version, needsRepair }: ReleaseFacts): string[] {
  const risks: string[] = []
  if (isUntested(version)) {
    risks.push(
      `This version of Rollcall is tested with etcd up to ${NEWEST_TESTED}, and this node runs etcd ${version}; update Rollcall, or try this etcd in a test cluster first.`,
    )
  }
  if (needsRepair) {
    risks.push(
      `The etcd of this node works, but cannot be updated to 3.6, because an early 3.5 has left an outdated list of members; before that update, ${REPAIR}.`,
    )
  }
  return risks
}

function databaseRisks(database: OwnMemberStatus['database']): string[] {
  if (!database) return []
  const { sizeBytes, quotaBytes, alarms } = database
  const risks: string[] = []
  if (alarms.includes('corrupt')) {
    risks.push(
      'etcd has found damaged data on a member; its log names the member. First check that the other members run, and make a backup. Then remove that node with "rollcall members remove", move the folder "member" out of its data folder, and start it again.',
    )
  }
  if (alarms.includes('no_space')) {
    risks.push(
      'The database of the catalog is full, so writes fail; delete keys, and the nodes free the space themselves, or restart the nodes with a greater --etcd-quota-bytes.',
    )
  } else if (sizeBytes > quotaBytes * QUOTA_SHARE) {
    risks.push(
      `The database of the catalog uses ${mebibytes(sizeBytes)} of at most ${mebibytes(quotaBytes)}; delete keys that are no longer needed, or restart the nodes with a greater --etcd-quota-bytes.`,
    )
  }
  return risks
}
