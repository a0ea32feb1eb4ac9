/**
 * Decides whether an etcd program may run in a cluster. See "Versions" in `DESIGN.md`.
 *
 * @module
 */

import type { EtcdProgram } from './find-etcd.ts'
import { isFrom, OLDEST_RELEASE, releaseOf } from './releases.ts'

/** From this release on, etcd reads the list of members from its database. */
const READS_DATABASE = '3.6'
/** These versions add members to the database, but never update them. */
const FORGETFUL = { from: '3.5.1', before: '3.5.20' }

/**
 * How to repair an outdated member list. It works because each member saves its record in the other
 * members' databases when it starts.
 */
export const REPAIR =
  'run etcd 3.5.32 or a later 3.5 on all nodes, and then restart each node once more'

/** A member, as the database or a running member lists it. */
export interface ListedMember {
  readonly id: number
  /** The member's first peer URL. */
  readonly url: string
  readonly isLearner: boolean
  /** Whether the record was updated after the first start of the member. */
  readonly hasStarted: boolean
}

export interface VersionStep extends ClusterVersions {
  readonly program: EtcdProgram
}

/** What decides which etcd programs may run in a cluster. */
export interface ClusterVersions {
  /**
   * The cluster versions that the database and other members report. A cluster's version only
   * increases.
   */
  readonly clusterVersions: readonly string[]
  /** Whether the program would get an outdated list of members from the database. */
  readonly isListOutdated: boolean
}

/**
 * Returns why the program must not run, together with an upgrade step that works. Returns undefined
 * if the program may run.
 */
export function stepProblem(step: VersionStep): string | undefined {
  const { program, clusterVersions, isListOutdated } = step
  const cluster = clusterRelease(clusterVersions)
  const release = releaseOf(program.version)
  if (cluster === undefined || release === cluster) return undefined
  const facts = `${program.path} is etcd ${program.version}, and the catalog is at etcd ${cluster}`
  const use = (...wanted: readonly string[]): string => adviceFor(step, wanted)
  if (!isFrom(release, cluster)) {
    return `${facts}; etcd cannot return to an earlier release. ${use(cluster)}.`
  }
  const next = nextRelease(cluster)
  if (release !== next) {
    return `${facts}; skipping a release can crash the other members. ${use(cluster, next)}, and go beyond ${next} only when all members have run ${next} together for ten seconds.`
  }
  if (release === READS_DATABASE && isListOutdated) {
    return `${facts}; an early etcd 3.5 has left an outdated list of members, which etcd ${release} would use. First ${REPAIR}.`
  }
  return undefined
}

/** Says how to get one of the wanted releases. It never asks to install the included release. */
function adviceFor(step: VersionStep, wanted: readonly string[]): string {
  const { included } = step.program
  const own = included && releaseOf(included.version)
  const isWanted = included && wanted.some((release) => release === own)
  if (isWanted && stepProblem({ ...step, program: included }) === undefined)
    return `Set --etcd-bin to ${included.path}, the included etcd ${included.version}`
  const others = wanted.filter((release) => release !== own)
  return `Install etcd ${others.join(' or ')}, or set --etcd-bin to it`
}

/**
 * Returns the cluster's release. Returns undefined for a new cluster, which reports `not_decided`
 * or 3.0 at first.
 */
export function clusterRelease(versions: readonly string[]): string | undefined {
  return versions
    .filter((version) => /^\d+\.\d+\./.test(version) && isFrom(version, OLDEST_RELEASE))
    .map(releaseOf)
    .toSorted((left, right) => (isFrom(left, right) ? -1 : 1))[0]
}

/** Whether the database of a member with this version may have an outdated list of members. */
export function isForgetful(version: string): boolean {
  return isFrom(version, FORGETFUL.from) && !isFrom(version, FORGETFUL.before)
}

/**
 * Whether the database lists a voter as a learner, or a member at an earlier address.
 * `current` is empty if no member runs.
 */
export function isOutdated(
  stored: readonly ListedMember[],
  current: readonly ListedMember[],
): boolean {
  const unchanged = stored.filter(({ hasStarted }) => !hasStarted)
  // A single learner beside other members may really be about to start.
  const mayBeNew = unchanged.length === 1 && stored.length > 1
  if (!mayBeNew && unchanged.some(({ isLearner }) => isLearner)) return true
  return stored.some(({ id, url, isLearner, hasStarted }) => {
    const now = current.find((member) => member.id === id)
    return now !== undefined && (now.url !== url || (isLearner && !hasStarted && !now.isLearner))
  })
}

function nextRelease(release: string): string {
  return release.replace(/\d+$/, (minor) => String(Number(minor) + 1))
}
